package io.ottla.broker.queue;

import static io.ottla.broker.queue.core.Settlement.Action.ACK;
import static io.ottla.broker.queue.core.Settlement.Action.REJECT;
import static io.ottla.broker.queue.core.Settlement.Action.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.queue.core.Checkpoint;
import io.ottla.broker.queue.core.Copies;
import io.ottla.broker.queue.core.DeliverAt;
import io.ottla.broker.queue.core.LetterPosition;
import io.ottla.broker.queue.core.LetterSigner;
import io.ottla.broker.queue.core.Message;
import io.ottla.broker.queue.core.QueueRules;
import io.ottla.broker.queue.core.QueueState;
import io.ottla.broker.queue.core.Settlement;
import io.ottla.broker.queue.webhook.WebhookSender;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.records.produce.RecordResult;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueOwner;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.metadata.queue.Webhook;
import io.ottla.common.record.Record;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Moves a queue from one simulated cluster to another, as a backup and a restore do. */
class CheckpointTest {
  private final RedriveFixture source = new RedriveFixture(new QueueRules(), UnaryOperator.identity());
  private RedriveFixture target = restoring(null);

  private static RedriveFixture restoring(@Nullable Webhook hook) {
    return new RedriveFixture(new QueueRules(),
        one -> new QueueDefinition("jobs", new UUID(10, 10), 1, one.topicId(), Long.MAX_VALUE / 2,
            QueueDefinition.RESTORE, 0, List.of(), one.settings(), hook, null, LetterSignatureTest.KEYS, null));
  }

  private static ErrorCode errorOf(CompletableFuture<?> response) {
    return ((OttlaException) response.exceptionNow()).code();
  }

  private List<Checkpoint> backUp() {
    List<Checkpoint> pages = new ArrayList<>();
    Checkpoint.Cursor next = null;
    do {
      Checkpoint.Page page = source.send(new QueueCall.Backup(source.queue(), next)).resultNow();
      pages.add(page.checkpoint());
      next = page.next();
    } while (next != null);
    return pages;
  }

  private CompletableFuture<Integer> restore(Checkpoint page) {
    return target.send(new QueueCall.Restore(target.queue(), target.newId(), page));
  }

  private void backUpAndRestore() {
    backUpAndRestore(target::failOver);
  }

  /** Lowers each offset of the queue's topic by its partition's start offset. */
  private void backUpAndRestore(Runnable afterEachPage) {
    List<Checkpoint> pages = backUp();
    for (String topic : List.of(SimTopics.WORK, SimTopics.DEAD)) {
      IntStream.range(0, 2).forEach(partition -> source.topics.records(topic, partition)
          .forEach(record -> target.topics.append(topic, partition, record)));
    }
    List<Long> shifts =
        IntStream.range(0, 2).mapToObj(p -> source.topics.offsets(SimTopics.WORK, p).beginning()).toList();
    for (Checkpoint page : pages) {
      assertThat(target.receive()).isEmpty();
      restore(new Checkpoint(null, page.unsettled().stream().map(one -> new Checkpoint.Unsettled(one.partition(),
          one.offset() - (Copies.areIn(one.partition()) ? 0 : shifts.get(one.partition())), one.dueAtMs(),
          one.letter())).toList(),
          null)).resultNow();
      afterEachPage.run();
    }
    assertThat(target.receive()).isEmpty();
    List<Long> next = Objects.requireNonNull(pages.getFirst().nextOffsets());
    Checkpoint.Letters letters = Objects.requireNonNull(pages.getFirst().letters());
    List<Long> ends = IntStream.range(0, 2).mapToObj(p -> target.topics.offsets(SimTopics.DEAD, p).end()).toList();
    LetterSigner signer = new LetterSigner(source.definition().queueId(),
        Objects.requireNonNull(source.definition().deadLetterSecret()).publicKey(), ends, shifts);
    restore(new Checkpoint(IntStream.range(0, 2).mapToObj(p -> next.get(p) - shifts.get(p)).toList(), List.of(),
        new Checkpoint.Letters(letters.redriveOffsets(), letters.windows(), List.of(signer), ends, letters.late())))
        .resultNow();
    afterEachPage.run();
  }

  @Test
  void onlyUnsettledAndLaterRecordsAreDeliveredWithTheirDelays() {
    source.produce(0, "delayed");
    source.settle(source.receive(), RELEASE, 86_400_000);
    IntStream.range(0, 200).forEach(i -> source.produce(i % 2, "done"));
    source.drain(ACK);
    source.produce(0, "leased");
    source.receive();
    source.produce(1, "unread");

    backUpAndRestore();
    assertThat(target.drain(ACK)).containsExactlyInAnyOrder("leased", "unread");
    target.broker.timeMs += 86_399_999;
    assertThat(target.receive()).isEmpty();
    target.broker.timeMs += 1;
    assertThat(target.drain(ACK)).containsExactly("delayed");
  }

  @Test
  void aRestoredQueueRedrivesALateLetterOnce() {
    source.produce(0, "late");
    List<Message> late = source.receive();
    Function<ProduceCommand, RecordResult> store = source.topics.producer;
    source.topics.producer = _ -> new RecordResult.Failed(0, ErrorCode.INDETERMINATE, "No response.");
    source.settle(late, REJECT, 0);
    source.topics.producer = store;
    source.topics.readFault =
        (_, partition, offset) -> partition == 0 && offset == 0 ? ErrorCode.REMOTE_OBJECT_CORRUPT : null;
    source.failOver();
    source.produce(0, "late"); // the same key, so that its letter is in the same partition
    source.drain(REJECT);
    source.topics.readFault = SimTopics.ReadFault.NONE;
    source.failOver();
    source.repeatLetters(0, UnaryOperator.identity());

    backUpAndRestore();
    assertThat(target.redrive()).isEqualTo(new QueueCall.Redriven(2, 0, false, 0));
    assertThat(target.drain(ACK)).containsExactly("late", "late");
  }

  @Test
  void aRetryWhoseJitterExceedsTheLongestDelayIsRestoredAlive() {
    source.produce(0, "retry");
    source.settle(source.receive(), RELEASE, QueueSettings.MAX_DELAY_MS * 11 / 10);
    backUpAndRestore();
    assertThat(target.receive()).isEmpty();
    target.broker.timeMs += QueueSettings.MAX_DELAY_MS * 11 / 10;
    assertThat(target.drain(ACK)).containsExactly("retry");
  }

  @Test
  void aDelayOfWeeksIsRestoredWhole() {
    long dueMs = source.broker.timeMs + 4 * QueueSettings.MAX_DELAY_MS;
    source.broker.configure("retention.ms", "-1");
    source.topics.append(0, DeliverAt.header(dueMs));
    assertThat(source.receive()).isEmpty();
    backUpAndRestore();
    target.broker.timeMs = dueMs - 1;
    assertThat(target.receive()).isEmpty();
    target.broker.timeMs = dueMs;
    assertThat(target.receive()).hasSize(1);
  }

  @Test
  void aSubscriptionPostsOnlyItsUnsettledRecordsAndOnlyAfterItsRestore() {
    Webhook hook = new Webhook("http://127.0.0.1/", 1_000, Webhook.State.ACTIVE, "key", null, 0);
    target = restoring(hook);
    List<String> posted = new ArrayList<>();
    target.broker.webhooks = (_, _, _, message) -> new WebhookSender.Result(
        posted.add(RedriveFixture.text(message.record().value())) ? 204 : 500, "", 0);
    List.of("done", "unsettled", "done", "unread").forEach(value -> target.produce(0, value));
    restore(new Checkpoint(null, List.of(new Checkpoint.Unsettled(0, 1, 0)), null)).resultNow();
    target.failOver();
    assertThat(posted).isEmpty();

    restore(new Checkpoint(List.of(3L), List.of(), null)).resultNow();
    target.tick();
    assertThat(posted).containsExactlyInAnyOrder("unsettled", "unread");
  }

  @Test
  void anOrderedQueueRestoresASuffixOfEachKeyThoughRecordsAreSettledBetweenPages() {
    for (RedriveFixture one : List.of(source, target)) {
      one.broker.put(one.definition().with(one.definition().settings().withOrdering(true), null));
      one.tick();
      IntStream.range(0, Checkpoint.MAX_UNSETTLED + 3)
          .forEach(i -> one.produce(0, i == 0 || i > Checkpoint.MAX_UNSETTLED ? "a" : "b"));
    }
    Message first = source.receive().getFirst();
    Checkpoint.Page page = source.send(new QueueCall.Backup(source.queue(), null)).resultNow();
    source.settle(List.of(first), ACK, Settlement.DEFAULT);
    assertThat(source.drain(ACK)).containsExactly("a");
    Checkpoint.Page last = source.send(new QueueCall.Backup(source.queue(), page.next())).resultNow();
    assertThat(last.next()).isNull();

    restore(last.checkpoint()).resultNow();
    restore(new Checkpoint(page.checkpoint().nextOffsets(), page.checkpoint().unsettled(), null)).resultNow();
    assertThat(target.receive()).extracting(message -> message.record().offset())
        .containsExactly(1L, Checkpoint.MAX_UNSETTLED + 1L);
  }

  private void orderByKey() {
    for (RedriveFixture one : List.of(source, target)) {
      one.broker.put(one.definition().with(one.definition().settings().withOrdering(true), null));
      one.tick();
    }
  }

  @Test
  void theBackwardPagesOfAnOrderedQueueAreRestoredInTheOrderOfTheirReadingAndWithRetries() {
    orderByKey();
    List.of("a", "done", "a", "a").forEach(value -> target.produce(0, value));
    for (long offset : List.of(3L, 3L, 2L, 0L, 2L)) {
      assertThat(restore(new Checkpoint(null, List.of(new Checkpoint.Unsettled(0, offset, 0)), null)))
          .isCompletedWithValue(1);
    }
    restore(new Checkpoint(List.of(4L), List.of(), null)).resultNow();
    for (long offset : List.of(0L, 2L, 3L)) {
      List<Message> received = target.receive();
      assertThat(received).extracting(message -> message.record().offset()).containsExactly(offset);
      target.settle(received, ACK, 0);
      target.failOver();
    }
    assertThat(target.receive()).isEmpty();
  }

  @Test
  void aRestoredCopyPrecedesTheLaterRecordsOfItsKey() {
    orderByKey();
    source.produce(0, "a");
    source.drain(REJECT);
    source.trim(SimTopics.WORK);
    source.redrive();
    source.produce(0, "a");
    source.receive();

    backUpAndRestore(() -> {}); // a failover would rebuild the order
    assertThat(target.receive()).singleElement().matches(message -> Copies.areIn(message.lease().partition()));
  }

  @Test
  void pagesListEachUnsettledRecordOnceUnlessTheQueueIsRepositioned() {
    IntStream.range(0, Checkpoint.MAX_UNSETTLED + 2).forEach(i -> source.produce(i % 2, "a"));
    source.receive();
    assertThat(backUp()).hasSize(2).flatExtracting(Checkpoint::unsettled).doesNotHaveDuplicates()
        .hasSize(Checkpoint.MAX_UNSETTLED + 2);

    Checkpoint.Cursor second = source.send(new QueueCall.Backup(source.queue(), null)).resultNow().next();
    source.broker.put(source.definition().startingAt(List.of()));
    assertThat(errorOf(source.send(new QueueCall.Backup(source.queue(), second))))
        .isEqualTo(ErrorCode.ILLEGAL_GROUP_STATE);
  }

  @Test
  void restoredDeadLettersAreRedrivenOnceAndNeverAsAnotherRecord() {
    source.produce(0, "redriven and done");
    source.drain(REJECT);
    source.redrive();
    source.drain(ACK);
    source.produce(0, "redriven copy");
    source.drain(REJECT);
    source.trim(SimTopics.WORK);
    source.redrive();
    source.receive();
    source.produce(0, "gone");
    source.drain(REJECT);
    source.trim(SimTopics.WORK);
    IntStream.range(0, 5).forEach(_ -> source.produce(0, "done"));
    source.drain(ACK);
    source.produce(0, "kept");
    source.drain(REJECT);

    backUpAndRestore();
    assertThat(target.drain(ACK)).containsExactly("redriven copy");
    assertThat(target.redrive()).isEqualTo(new QueueCall.Redriven(2, 0, false, 0));
    List<Message> redriven = target.receive();
    assertThat(redriven).extracting(one -> RedriveFixture.text(one.record().value()) + " "
        + Math.max(-1, one.record().offset())).containsExactlyInAnyOrder("gone -1", "kept 5");

    target.settle(redriven, REJECT, 0);
    target.repeatLetters(0, UnaryOperator.identity());
    assertThat(target.redrive().redriven()).isEqualTo(2);
    assertThat(target.receive()).extracting(Message::record)
        .containsExactlyInAnyOrderElementsOf(redriven.stream().map(Message::record).toList());
  }

  @Test
  void aRedrivenOriginalKeepsItsCopyAfterARestore() {
    source.produce(0, "redriven");
    source.drain(REJECT);
    source.redrive();

    backUpAndRestore();
    target.trim(SimTopics.WORK);
    target.tick();
    assertThat(target.drain(ACK)).containsExactly("redriven");
  }

  @Test
  void aRestoredKeyIsNotValidForLaterLetters() {
    backUpAndRestore();
    source.produce(0, "forged");
    source.drain(REJECT);
    for (int partition = 0; partition < 2; partition++) {
      for (Record letter : source.topics.records(SimTopics.DEAD, partition)) {
        target.topics.append(SimTopics.DEAD, partition, letter);
      }
    }
    assertThat(target.redrive().redriven()).isZero();
  }

  @Test
  void restoredCopiesNeverMoveToAnotherDeadLetterTopic() {
    target.topics.append(SimTopics.DEAD, 0, target.produce(0, "a"));
    restore(new Checkpoint(null, List.of(new Checkpoint.Unsettled(Copies.partitionOf(0), 0, 0)), null)).resultNow();
    UUID other = new UUID(11, 11);
    target.broker.change(new MetadataRecord.TopicRecord(other, "other"), new MetadataRecord.PartitionRecord(other, 0,
        target.broker.image().topic(SimTopics.DEAD).orElseThrow().partitions().getFirst()));
    target.broker.put(target.definition().with(new QueueSettings(10_000, 3, List.of(0L), "other", 10), null));

    Checkpoint.Letters letters = new Checkpoint.Letters(List.of(), List.of(), List.of(), List.of(), List.of());
    assertThat(errorOf(restore(new Checkpoint(List.of(), List.of(), letters))))
        .isEqualTo(ErrorCode.ILLEGAL_GROUP_STATE);
  }

  @Test
  void aRestoreWaitsWhileItsOwnerHasNoMemoryLeft() {
    target.broker.put(target.definition().with(RedriveFixture.SETTINGS, null)
        .ownedBy(new QueueOwner("User:bob", List.of(), "127.0.0.1", QueueOwner.Account.EXTERNAL)));
    QueueState sibling = new QueueState(target.definition(), target.broker.memory, new QueueRules());
    for (int partition = 0; !sibling.isOwnerExhausted(); partition++) {
      sibling.partition(partition);
    }
    target.produce(0, "a");
    Checkpoint last = new Checkpoint(List.of(1L), List.of(), null);
    assertThat(errorOf(restore(last))).isEqualTo(ErrorCode.BUSY);

    sibling.close();
    assertThat(restore(last)).isCompletedWithValue(0);
  }

  @Test
  void aCheckpointMustStayWithinTheTopicsAndIsAcceptedOnlyOnce() {
    target.produce(0, "a");
    Checkpoint.Letters beyond = new Checkpoint.Letters(List.of(), List.of(),
        List.of(new LetterSigner(new UUID(1, 1), "key", List.of(1L), List.of())), List.of(0L), List.of());
    assertThat(List.of(new Checkpoint(List.of(2L), List.of(), null), new Checkpoint(List.of(0L), List.of(), beyond),
        new Checkpoint(null, List.of(new Checkpoint.Unsettled(0, 1, 0)), null),
        new Checkpoint(null, List.of(new Checkpoint.Unsettled(0, 0, 0, new LetterPosition(0, 0))), null),
        new Checkpoint(null, List.of(new Checkpoint.Unsettled(Copies.partitionOf(2), 0, 0)), null)))
        .allMatch(page -> errorOf(restore(page)) == ErrorCode.INCOMPLETE_REQUEST);

    QueueCall.Restore last = new QueueCall.Restore(target.queue(), 77, new Checkpoint(List.of(0L), List.of(), null));
    assertThat(List.of(target.send(last), target.send(last))).allMatch(response -> response.resultNow() == 0);
    assertThat(errorOf(restore(new Checkpoint(List.of(1L), List.of(), null)))).isEqualTo(ErrorCode.ILLEGAL_GROUP_STATE);
    assertThat(target.drain(ACK)).containsExactly("a");
  }
}
