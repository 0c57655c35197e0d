package io.ottla.broker.queue;

import static io.ottla.broker.queue.core.Settlement.Action.ACK;
import static io.ottla.broker.queue.core.Settlement.Action.REJECT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.coordinator.RetryPolicy;
import io.ottla.broker.queue.QueueCall.Redriven;
import io.ottla.broker.queue.core.Message;
import io.ottla.broker.queue.core.QueueCounts;
import io.ottla.broker.queue.core.QueueRules;
import io.ottla.broker.queue.core.Settlement;
import io.ottla.broker.queue.webhook.WebhookSender;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.broker.records.produce.RecordResult;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.DeadLetterSecret;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.Webhook;
import io.ottla.common.random.RandomSource;
import io.ottla.common.record.Header;
import io.ottla.common.record.Record;
import io.ottla.common.wire.admin.AlterQueueRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which dead letters a redrive delivers, on the real coordinator. */
class RedriveTest {
  private RedriveFixture queue = new RedriveFixture(new QueueRules(), UnaryOperator.identity());

  private static Redriven result(int redriven, int missing, int removed) {
    return new Redriven(redriven, missing, false, removed);
  }

  private List<Record> reject(String... values) {
    List<Record> jobs = List.of(values).stream().map(value -> queue.produce(1, value)).toList();
    assertThat(queue.drain(REJECT)).containsExactly(values);
    return jobs;
  }

  private void compactDeadLetters() {
    queue.broker
        .change(new MetadataRecord.ConfigRecord(ConfigResource.topic(SimTopics.DEAD), "cleanup.policy", "compact"));
  }

  @Test
  void aCopyEqualsItsOriginalAndSurvivesFailoversAndFurtherDeaths() {
    List<Record> jobs = reject("a", "b", "c");
    queue.trim(SimTopics.WORK);
    for (int life = 0; life < 2; life++) {
      assertThat(queue.redrive()).isEqualTo(result(3, 0, 0));
      queue.failOver();
      assertThat(queue.counts()).isEqualTo(new QueueCounts(3, 0, 0, 3 + 3L * life, 0, 0));
      List<Message> copies = queue.receive();
      assertThat(copies).extracting(Message::record).containsExactlyInAnyOrderElementsOf(jobs);
      assertThat(copies).allMatch(copy -> copy.partition() == 1 && copy.deliveryCount() == 1);
      queue.failOver();
      queue.settle(copies, life == 0 ? REJECT : ACK, 0);
    }
    assertThat(queue.redrive()).isEqualTo(result(0, 0, 0));
    assertThat(queue.counts()).isEqualTo(new QueueCounts(0, 0, 0, 6, 0, 0));
    assertThat(queue.topics.offsets(SimTopics.WORK, 1).end()).isEqualTo(3);
  }

  @Test
  void aCopyReplacesAnOriginalThatIsRemovedAfterTheRedrive() {
    reject("leased", "waiting");
    queue.redrive();
    Message leased = queue.send(new QueueCall.Receive(queue.queue(), queue.newId(), 1, 1_000, 0, 0, 1, List.of()))
        .resultNow().messages().getFirst();
    queue.failOver();
    queue.trim(SimTopics.WORK);
    assertThat(queue.drain(ACK)).containsExactly("waiting");

    queue.settle(List.of(leased), REJECT, 0);
    assertThat(queue.redrive()).isEqualTo(result(1, 0, 0));
    assertThat(queue.drain(ACK)).containsExactly("leased");
    assertThat(queue.counts().lost()).isZero();
  }

  @Test
  void aCopyThatIsRemovedBeforeItsDeliveryIsTheOnlyLoss() {
    reject("a");
    queue.trim(SimTopics.WORK);
    queue.redrive();
    queue.repeatLetters(0, UnaryOperator.identity());
    queue.trim(SimTopics.DEAD);
    assertThat(queue.receive()).isEmpty();
    assertThat(queue.counts()).isEqualTo(new QueueCounts(0, 0, 0, 1, 0, 1));
  }

  @Test
  void theCopiesOfADeletedTopicAreLostAndItsLettersCannotBeReplayedInItsSuccessor() {
    reject("a");
    queue.trim(SimTopics.WORK);
    queue.redrive();
    TopicImage dead = queue.broker.image().topic(SimTopics.DEAD).orElseThrow();
    queue.broker.change(new MetadataRecord.RemoveTopic(dead.id()));
    assertThat(queue.receive()).isEmpty();
    assertThat(queue.counts().lost()).isEqualTo(1);

    UUID id = new UUID(8, 9); // the simulated topic keeps its records, as if a producer had written them again
    queue.broker.change(new MetadataRecord.TopicRecord(id, SimTopics.DEAD),
        new MetadataRecord.PartitionRecord(id, 0, dead.partitions().getFirst()),
        new MetadataRecord.PartitionRecord(id, 1, dead.partitions().getFirst()));
    assertThat(queue.redrive()).isEqualTo(result(0, 0, 0));
  }

  @Test
  void aReplayedLetterIsIgnoredBeforeAndAfterItsRedrive() {
    String[] values = IntStream.range(0, 70).mapToObj(Integer::toString).toArray(String[]::new);
    reject(values);
    queue.repeatLetters(0, UnaryOperator.identity());
    assertThat(queue.redrive()).isEqualTo(result(70, 0, 0));
    assertThat(queue.drain(ACK)).containsExactly(values);

    queue.failOver();
    queue.repeatLetters(0, UnaryOperator.identity());
    assertThat(queue.redrive()).isEqualTo(result(0, 0, 0));
    queue.repeatLetters(1, UnaryOperator.identity());
    assertThat(queue.redrive().redriven()).isZero();
    assertThat(queue.receive()).isEmpty();
  }

  @Test
  void anAlteredOrUnsignedLetterDeliversNeitherItselfNorItsOriginal() {
    reject("a");
    int partition = queue.topics.records(SimTopics.DEAD, 0).isEmpty() ? 1 : 0;
    Record letter = queue.topics.records(SimTopics.DEAD, partition).getFirst();
    queue.trim(SimTopics.DEAD); // so that no forgery is rejected as a replay
    List<Record> forged = new ArrayList<>(List.of(RedriveFixture.withValue(letter, "x"),
        RedriveFixture.withoutSignature(letter),
        new Record(0, letter.timestamp(), null, letter.value(), letter.headers())));
    for (int i = 0; i < letter.headers().size(); i++) {
      byte[] value = letter.headers().get(i).value();
      for (int at = 0; at < (value == null ? 1 : value.length); at++) {
        byte[] changed = value == null ? new byte[0] : value.clone();
        if (value != null) {
          changed[at] ^= 1;
        }
        List<Header> headers = new ArrayList<>(letter.headers());
        headers.set(i, new Header(headers.get(i).key(), changed));
        forged.add(new Record(0, letter.timestamp(), letter.key(), letter.value(), headers));
      }
    }
    forged.forEach(record -> queue.topics.append(SimTopics.DEAD, partition, record));
    assertThat(queue.redrive().redriven()).isZero();
    assertThat(queue.receive()).isEmpty();

    queue.topics.append(SimTopics.DEAD, partition, letter);
    assertThat(queue.redrive().redriven()).as("the unchanged letter").isEqualTo(1);
  }

  @Test
  void aQueueIgnoresTheLettersOfAnotherQueueAndOfItsPredecessor() {
    reject("a");
    queue.broker.change(new MetadataRecord.RemoveQueue("jobs"));
    queue.broker.create("jobs", RedriveFixture.SETTINGS); // with a clock by which the letter is not older
    QueueCall.Target other = queue.broker.create("other", RedriveFixture.SETTINGS);
    queue.drain(ACK);

    assertThat(queue.redrive()).isEqualTo(result(0, 1, 0));
    assertThat(queue.send(new QueueCall.Redrive(other, 1, 10)).resultNow()).isEqualTo(result(0, 0, 0));
  }

  @Test
  void theUnsignedLettersOfAnUpgradedQueueRedriveOnlyTheirOriginals() {
    queue = new RedriveFixture(new QueueRules(), signed -> new QueueDefinition(signed.name(), signed.queueId(), 1,
        signed.topicId(), 0, "earliest", 0, List.of(), signed.settings(), null));
    queue.broker.admin = _ -> {
      throw ErrorCode.REQUEST_TIMED_OUT.exception("The controller did not respond.");
    };
    reject("gone", "old");
    assertThat(queue.topics.records(SimTopics.DEAD, 0)).hasSize(2).allMatch(one -> LetterSignature.of(one) == null);

    queue.broker.timeMs += 60_000;
    queue.broker.admin = request -> queue.broker.put(((AlterQueueRequest) request).definition());
    String[] later = {"a", "b", "c", "d"}; // in both partitions
    reject(later);
    queue.topics.trim(SimTopics.WORK, 1, 1);
    assertThat(queue.redrive()).isEqualTo(result(5, 1, 0));
    assertThat(queue.drain(ACK)).contains("old").contains(later);

    queue.repeatLetters(0, RedriveFixture::withoutSignature);
    assertThat(queue.redrive()).isEqualTo(result(0, 6, 0));
  }

  /** Removes the secret from the metadata, as a quorum recovery from before the secret was added does. */
  private void loseSecret() {
    QueueDefinition signed = queue.definition();
    queue.broker.put(new QueueDefinition(signed.name(), signed.queueId(), signed.revision() + 1, signed.topicId(), 0,
        "earliest", 0, List.of(), signed.settings(), null));
    queue.broker.admin = request -> queue.broker.put(((AlterQueueRequest) request).definition());
    queue.failOver();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theLettersOfALostSecretRedriveTheirOriginalsOrCountAsMissing(boolean newSecret) {
    reject("a", "b", "c", "d"); // in both partitions
    queue.redrive();
    queue.drain(ACK);
    reject("gone", "old");
    loseSecret();
    if (newSecret) {
      reject("new");
    }
    assertThat(queue.definition().deadLetterSecret() != null).isEqualTo(newSecret);
    queue.topics.trim(SimTopics.WORK, 1, 5);

    assertThat(queue.redrive()).isEqualTo(result(newSecret ? 2 : 1, 1, 0));
    assertThat(queue.drain(ACK)).isEqualTo(newSecret ? List.of("old", "new") : List.of("old"));
    assertThat(queue.redrive()).isEqualTo(result(0, 0, 0));
  }

  @Test
  void aRedrivenCopyWhoseSecretIsLostCountsAsLost() {
    reject("a");
    queue.trim(SimTopics.WORK);
    queue.redrive();
    loseSecret();
    assertThat(queue.receive()).isEmpty();
    assertThat(queue.counts()).isEqualTo(new QueueCounts(0, 0, 0, 1, 0, 1));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theLettersOfAnEarlierQueueCountAsMissingIfARecoveryMayHaveLostIt(boolean recovered) {
    reject("a");
    queue.broker.change(new MetadataRecord.RemoveQueue("jobs"));
    queue.broker.timeMs += 60_000;
    if (recovered) {
      queue.broker.change(QuorumRecovery.recordsOfStart(queue.broker.timeMs / 1_000).getFirst());
    }
    QueueDefinition next = queue.broker.define("jobs", RedriveFixture.SETTINGS, null);
    queue.broker.put(new QueueDefinition("jobs", next.queueId(), 1, next.topicId(), queue.broker.timeMs, "earliest", 0,
        List.of(), next.settings(), null));
    queue.tick();
    assertThat(queue.redrive()).isEqualTo(result(0, recovered ? 1 : 0, 0));
  }

  @Test
  void aLetterWithoutItsContentRedrivesOnlyItsOriginal() {
    Function<ProduceCommand, RecordResult> store = queue.topics.producer;
    queue.topics.producer = command -> command.records().getFirst().key() == null ? store.apply(command)
        : new RecordResult.Failed(0, ErrorCode.RECORD_TOO_LARGE, "Too large.");
    reject("gone", "kept");
    queue.topics.trim(SimTopics.WORK, 1, 1);
    assertThat(queue.redrive()).isEqualTo(result(1, 1, 0));
    assertThat(queue.drain(ACK)).containsExactly("kept");
  }

  @Test
  void aReasonThatIsTooLargeForTheTopicDoesNotBlockLaterLetters() {
    Function<ProduceCommand, RecordResult> store = queue.topics.producer;
    queue.topics.producer = command -> command.records().getFirst().headers().stream()
        .allMatch(header -> header.value() == null || header.value().length < 1_000) ? store.apply(command)
            : new RecordResult.Failed(0, ErrorCode.RECORD_TOO_LARGE, "Too large.");
    queue.produce(0, "verbose");
    queue.send(new QueueCall.Settle(queue.queue(), List.of(queue.receive().getFirst().lease()),
        new Settlement(REJECT, Settlement.DEFAULT, "x".repeat(1_000))));
    reject("later");
    assertThat(queue.redrive()).isEqualTo(result(2, 0, 0));
    assertThat(queue.drain(ACK)).containsExactlyInAnyOrder("verbose", "later");
  }

  @Test
  void anUnissuedSerialNumberDoesNotTurnLaterLettersIntoReplays() {
    reject("a");
    queue.redrive();
    queue.drain(ACK);
    Record letter = RedriveFixture.withoutSignature(Stream.of(0, 1)
        .flatMap(partition -> queue.topics.records(SimTopics.DEAD, partition).stream()).findFirst().orElseThrow());
    SignatureScheme.Signer secret =
        new Ed25519().signer(Objects.requireNonNull(queue.definition().deadLetterSecret()).secret());
    for (int partition = 0; partition < 2; partition++) {
      ProducerRecord forged =
          new LetterSignature(queue.definition().queueId(), Long.MAX_VALUE, 0, LetterSignature.Content.COMPLETE).sign(
              secret, SimTopics.DEAD, new ProducerRecord(partition, null, null, null, letter.headers()));
      queue.topics.append(SimTopics.DEAD, partition, new Record(0, letter.timestamp(), null, null, forged.headers()));
    }
    reject("b");
    assertThat(queue.redrive()).isEqualTo(result(1, 2, 0));
    assertThat(queue.drain(ACK)).containsExactly("b");
  }

  @Test
  void slowVerificationsEndARedriveBeforeItsTimeoutAndSkipNoLetter() {
    SimSignatures fast = new SimSignatures();
    int[] parsed = {0};
    queue = new RedriveFixture(new QueueRules(), new SignatureScheme() {
      @Override
      public DeadLetterSecret newKeys(RandomSource random, boolean addedLater) {
        return fast.newKeys(random, addedLater);
      }

      @Override
      public Signer signer(String privateKey) {
        return fast.signer(privateKey);
      }

      @Override
      public Verifier verifier(String publicKey) {
        parsed[0]++;
        return (digest, signature) -> {
          queue.broker.timeMs += 2;
          return fast.verifier(publicKey).verify(digest, signature);
        };
      }
    }, UnaryOperator.identity());
    for (int round = 0; round < 10; round++) {
      IntStream.range(0, 1_000).forEach(i -> queue.produce(i % 2, "job" + i));
      assertThat(queue.drain(REJECT)).hasSize(1_000);
    }

    List<Redriven> responses = new ArrayList<>();
    while (responses.size() < 10 && (responses.isEmpty() || responses.getLast().more())) {
      long startMs = queue.broker.timeMs;
      responses.add(queue.redrive());
      assertThat(queue.broker.timeMs - startMs).isLessThan(RetryPolicy.DEFAULT.attemptMs());
    }
    assertThat(responses.stream().mapToInt(Redriven::redriven).sum()).isEqualTo(10_000);
    assertThat(responses).hasSize(parsed[0]).allMatch(one -> one.missing() == 0 && one.removed() == 0);
  }

  @Test
  void aCopyLacksTheKeyThatACompactedTopicHasRequired() {
    compactDeadLetters();
    Record job = queue.topics.append(SimTopics.WORK, 0, new Record(0, 7, null, "a".getBytes(UTF_8), List.of()));
    queue.drain(REJECT);
    queue.trim(SimTopics.WORK);
    queue.redrive();
    assertThat(queue.receive()).extracting(Message::record).containsExactly(job);
  }

  @Test
  void lettersThatWereRemovedBeforeARedriveAreReportedOnce() {
    reject("a", "a", "a");
    IntStream.range(0, 2).forEach(partition -> queue.topics.trim(SimTopics.DEAD, partition,
        Math.max(0, queue.topics.offsets(SimTopics.DEAD, partition).end() - 1)));
    QueueCall.Redrive request = new QueueCall.Redrive(queue.queue(), 77, 10);
    assertThat(queue.send(request).resultNow()).isEqualTo(result(1, 0, 2));
    queue.failOver();
    assertThat(queue.send(request).resultNow()).as("a retry").isEqualTo(result(1, 0, 2));
    assertThat(queue.redrive()).isEqualTo(result(0, 0, 0));
  }

  /** Returns the lowest offset that retention and compaction must keep in any partition of the dead-letter topic. */
  private long heldLetter() {
    UUID id = queue.broker.image().topic(SimTopics.DEAD).orElseThrow().id();
    List<TopicIdPartition> partitions = List.of(new TopicIdPartition(id, 0), new TopicIdPartition(id, 1));
    QueueHolds.Pending pending = queue.broker.holds((_, response) -> response).start(partitions);
    queue.runAll();
    return partitions.stream().filter(one -> queue.topics.offsets(SimTopics.DEAD, one.partition()).end() > 0)
        .mapToLong(one -> pending.holds().apply(one).offset()).min().orElseThrow();
  }

  @Test
  void retentionWaitsForUnsettledCopiesAndCompactionAlsoForARedrive() {
    reject("a", "a", "a");
    assertThat(heldLetter()).isGreaterThanOrEqualTo(3);
    compactDeadLetters();
    assertThat(heldLetter()).isZero();

    queue.topics.trim(SimTopics.WORK, 1, 1);
    assertThat(queue.redrive()).isEqualTo(result(3, 0, 0));
    assertThat(heldLetter()).as("the copy").isZero();
    queue.drain(ACK);
    assertThat(heldLetter()).isEqualTo(3);
  }

  @Test
  void aSubscriptionPostsACopyWithThePositionOfItsOriginal() {
    Webhook hook = new Webhook("http://127.0.0.1/", 1_000, Webhook.State.ACTIVE, "secret", null, 0);
    queue = new RedriveFixture(new QueueRules(), one -> one.with(one.settings(), hook));
    queue.broker.webhooks = (_, _, _, _) -> new WebhookSender.Result(500, "", 0);
    List<Record> jobs = List.of(queue.produce(1, "a"));
    for (int second = 0; second < 30; second++) {
      queue.broker.timeMs += 1_000;
      queue.tick();
    }
    assertThat(queue.counts().dead()).isOne();
    queue.trim(SimTopics.WORK);
    List<Message> posted = new ArrayList<>();
    queue.broker.webhooks = (_, _, _, message) -> new WebhookSender.Result(posted.add(message) ? 204 : 500, "", 0);
    queue.redrive();
    queue.tick();
    assertThat(posted).extracting(Message::record).isEqualTo(jobs);
    assertThat(queue.counts()).isEqualTo(new QueueCounts(0, 0, 0, 1, 0, 0));
  }
}
