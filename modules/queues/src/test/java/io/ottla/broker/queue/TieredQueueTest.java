package io.ottla.broker.queue;

import static io.ottla.broker.queue.core.Settlement.Action.ACK;
import static io.ottla.broker.queue.core.Settlement.Action.REJECT;
import static io.ottla.broker.queue.core.Settlement.Action.RELEASE;
import static io.ottla.common.error.ErrorCode.REMOTE_OBJECT_CORRUPT;
import static io.ottla.common.error.ErrorCode.REMOTE_STORAGE_UNAVAILABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.queue.core.Checkpoint;
import io.ottla.broker.queue.core.LateLetter;
import io.ottla.broker.queue.core.LateLetters;
import io.ottla.broker.queue.core.Message;
import io.ottla.broker.queue.core.QueueRules;
import io.ottla.broker.queue.core.RecordAction;
import io.ottla.broker.queue.core.ReplayWindow;
import io.ottla.broker.queue.core.Settlement;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.records.produce.RecordResult;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a queue whose records the bucket does not deliver, on the real coordinator. */
class TieredQueueTest {
  private RedriveFixture queue = queue(RedriveFixture.SETTINGS);

  private static RedriveFixture queue(QueueSettings settings) {
    return new RedriveFixture(new QueueRules(), new SimSignatures(), one -> one.with(settings, null));
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      queue.broker.timeMs += 1_000;
      queue.tick();
    }
  }

  /** Makes offsets of partition 0 unreadable, and lets the cache expire. */
  private void fail(ErrorCode error, LongPredicate offsets) {
    queue.topics.readFault = (topic, partition,
        offset) -> topic.equals(SimTopics.WORK) && partition == 0 && offsets.test(offset) ? error : null;
    pass(2);
  }

  /** Ends the fault, and waits for the longest back-off. */
  private void repair() {
    queue.topics.readFault = SimTopics.ReadFault.NONE;
    pass(11);
  }

  private List<Message> lease(int count, String prefix) {
    IntStream.range(0, count).forEach(i -> queue.produce(0, prefix + i));
    return queue.receive();
  }

  private CompletableFuture<QueueCall.Received> poll() {
    CompletableFuture<QueueCall.Received> response =
        queue.send(new QueueCall.Receive(queue.queue(), queue.newId(), 1_000, 1 << 20, 0, 0, 1, List.of()));
    while (!response.isDone()) {
      pass(1);
    }
    return response;
  }

  /** Acknowledges records until a request gets none, and returns them. */
  private List<Message> work() {
    List<Message> all = new ArrayList<>();
    for (var next = poll(); !next.isCompletedExceptionally() && all.addAll(next.resultNow().messages());) {
      queue.settle(next.resultNow().messages(), ACK, 0);
      next = poll();
    }
    return all;
  }

  private static List<Long> offsets(List<Message> messages) {
    return messages.stream().map(one -> one.record().offset()).toList();
  }

  private void reject(List<Message> messages) {
    var _ = queue.send(new QueueCall.Settle(queue.queue(), messages.stream().map(Message::lease).toList(),
        new Settlement(REJECT, Settlement.DEFAULT, "")));
  }

  private int letters() {
    return queue.topics.records(SimTopics.DEAD, 0).size() + queue.topics.records(SimTopics.DEAD, 1).size();
  }

  private QueueCall.Status status() {
    return queue.send(new QueueCall.Describe(queue.queue())).resultNow();
  }

  private RecordAction.Result cancel(long offset) {
    return queue.send(new QueueCall.ChangeRecord(queue.queue(), RecordAction.CANCEL,
        new QueueCall.RecordPosition(0, offset))).resultNow().result();
  }

  @ParameterizedTest
  @EnumSource(names = {"REMOTE_OBJECT_CORRUPT", "REMOTE_STORAGE_UNAVAILABLE"})
  void anUnreadableRetryHoldsBackNoOtherRecordAndCountsAsNeitherDeliveryNorLoss(ErrorCode error) {
    queue.settle(lease(3, "old"), RELEASE, 0);
    fail(error, offset -> offset == 0);
    queue.produce(0, "new");
    assertThat(offsets(work())).containsExactlyInAnyOrder(1L, 2L, 3L);
    assertThat(poll().exceptionNow()).isInstanceOfSatisfying(OttlaException.class,
        failure -> assertThat(failure.code()).isEqualTo(REMOTE_STORAGE_UNAVAILABLE));
    assertThat(status().readError()).contains("offset 0 of partition 0", "tiered storage");
    assertThat(status().positions()).startsWith(0L);
    assertThat(queue.counts().available()).isOne();

    queue.failOver();
    queue.produce(0, "newer");
    assertThat(offsets(work())).containsExactly(4L);
    repair();
    assertThat(status().readError()).isNull();
    assertThat(work()).extracting(Message::deliveryCount).containsExactly(2);
    assertThat(queue.counts().lost()).isZero();
  }

  @Test
  void manyUnreadableRecordsNeedFewReadsAndAreRetriedWithBackOff() {
    queue.settle(lease(3_000, "old"), RELEASE, 0);
    fail(REMOTE_STORAGE_UNAVAILABLE, offset -> offset < 2_000);
    assertThat(work()).hasSize(1_000);
    assertThat(queue.topics.failedReads).isLessThan(50);
    pass(60);
    queue.topics.failedReads = 0;
    pass(60);
    assertThat(queue.topics.failedReads).isBetween(6, 24);
    repair();
    assertThat(work()).hasSize(2_000);
  }

  @Test
  void readableRecordsBetweenTwoCorruptObjectsAreDelivered() {
    queue.settle(lease(1_000, "old"), RELEASE, 0);
    fail(REMOTE_OBJECT_CORRUPT, offset -> offset != 600 && offset != 601);
    List<Message> delivered = work();
    pass(30);
    delivered.addAll(work());
    assertThat(offsets(delivered)).containsExactly(600L, 601L);
  }

  /** One more unreadable record is due before each read, and its offset is lower than those of the retries. */
  @ParameterizedTest
  @CsvSource({"REMOTE_OBJECT_CORRUPT, true", "REMOTE_OBJECT_CORRUPT, false", "REMOTE_STORAGE_UNAVAILABLE, true",
      "REMOTE_STORAGE_UNAVAILABLE, false"})
  void aStreamOfUnreadableDelayedRecordsDoesNotPostponeReadableRetries(ErrorCode error, boolean ascending) {
    int stream = 200;
    List<Message> all = lease(stream + 3, "old");
    for (int i = 0; i < stream; i++) {
      queue.settle(List.of(all.get(ascending ? i : stream - 1 - i)), RELEASE, 2_000 + 500L * i);
    }
    queue.settle(all.subList(stream, stream + 3), RELEASE, 2_000);
    fail(error, offset -> offset < stream);
    List<Message> delivered = new ArrayList<>();
    int seconds = 0;
    for (; delivered.size() < 3 && seconds < 90; seconds++) {
      queue.broker.timeMs += 500;
      queue.send(new QueueCall.Receive(queue.queue(), queue.newId(), 1, 1 << 20, 0, 0, 1, List.of()))
          .thenAccept(response -> delivered.addAll(response.messages()));
      queue.broker.timeMs += 500;
      queue.tick();
    }
    assertThat(offsets(delivered)).containsExactly(200L, 201L, 202L);
    assertThat(seconds).isLessThanOrEqualTo(4);

    queue.settle(delivered, ACK, 0);
    repair();
    pass(100);
    assertThat(work()).hasSize(stream).allMatch(message -> message.deliveryCount() == 2);
    assertThat(status().readError()).isNull();
  }

  @Test
  void aPartitionWithoutALeaderDoesNotHideAnUnreadableRecord() {
    queue.produce(1, "old");
    queue.settle(lease(1, "old"), RELEASE, 0);
    queue.topics.readFault = (_, partition,
        offset) -> partition == 0 ? ErrorCode.LEADER_NOT_AVAILABLE : offset == 0 ? REMOTE_OBJECT_CORRUPT : null;
    pass(2);
    queue.produce(1, "new");
    assertThat(offsets(work())).containsExactly(1L);
  }

  @Test
  void anOrderedQueueHoldsBackOnlyTheKeyOfAnUnreadableRecord() {
    queue = queue(new QueueSettings(10_000, 3, List.of(0L), SimTopics.DEAD, 100, true, null));
    queue.settle(lease(1, "key"), RELEASE, 0);
    fail(REMOTE_OBJECT_CORRUPT, offset -> offset == 0);
    List.of("key0", "other", "other").forEach(key -> queue.produce(0, key));
    assertThat(offsets(work())).containsExactly(2L, 3L);
    queue.failOver();
    assertThat(work()).isEmpty();
    repair();
    assertThat(offsets(work())).containsExactly(0L, 1L);
  }

  @Test
  void aQueueWaitsForUnreadableNewRecords() {
    fail(REMOTE_OBJECT_CORRUPT, offset -> offset == 0);
    queue.produce(0, "old");
    queue.produce(0, "new");
    assertThat(poll()).isCompletedExceptionally();
    assertThat(status().readError()).contains("offset 0 of partition 0");
    repair();
    assertThat(offsets(work())).containsExactly(0L, 1L);
    assertThat(status().readError()).isNull();
  }

  @Test
  void aReadThatFindsNoNewRecordsEndsTheErrorOfAFailedOne() {
    fail(REMOTE_STORAGE_UNAVAILABLE, offset -> offset == 0);
    assertThat(poll()).isCompletedExceptionally();
    repair();
    assertThat(poll()).isCompletedWithValue(new QueueCall.Received(List.of()));
    assertThat(status().readError()).isNull();
  }

  @Test
  void anUnreadableRedrivenCopyHoldsBackNoOtherCopy() {
    reject(lease(6, "old"));
    queue.trim(SimTopics.WORK);
    assertThat(queue.redrive().redriven()).isEqualTo(6);
    queue.topics.readFault =
        (topic, _, offset) -> topic.equals(SimTopics.DEAD) && offset == 0 ? REMOTE_OBJECT_CORRUPT : null;
    assertThat(work()).hasSize(4);
    assertThat(status().readError()).contains("copy at offset 0");
    repair();
    assertThat(work()).hasSize(2);
  }

  @Test
  void deadRecordsWhoseOnlySourceIsAnUnreadableLetterDelayNoOtherLetter() {
    int old = ReplayWindow.BATCH_SIZE + 1;
    reject(lease(old, "old"));
    assertThat(queue.redrive().redriven()).isEqualTo(old);
    List<Message> all = new ArrayList<>(queue.receive());
    all.addAll(lease(1, "new"));
    queue.topics.trim(SimTopics.WORK, 0, old);
    queue.topics.readFault = (topic, _, _) -> topic.equals(SimTopics.DEAD) ? REMOTE_OBJECT_CORRUPT : null;
    reject(all);
    pass(5);
    assertThat(letters()).isEqualTo(old + 1);
    assertThat(cancel(0)).isEqualTo(RecordAction.Result.DONE);
    repair();
    assertThat(letters()).isEqualTo(2 * old);
    assertThat(queue.counts().lost()).isZero();
  }

  enum WayOut {
    CANCEL,
    SEEK,
    DELETE
  }

  @ParameterizedTest
  @EnumSource
  void anOperatorCanRemoveAnUnreadableRetryAndAnUnreadableDeadRecord(WayOut way) {
    List<Message> old = lease(2, "old");
    queue.settle(old.subList(0, 1), RELEASE, 0);
    fail(REMOTE_OBJECT_CORRUPT, offset -> offset < 2);
    reject(old.subList(1, 2));
    assertThat(work()).isEmpty();
    switch (way) {
      case CANCEL -> assertThat(List.of(cancel(0), cancel(1))).containsOnly(RecordAction.Result.DONE);
      case SEEK -> queue.broker.put(queue.definition().repositioning(List.of(2L)));
      case DELETE -> queue.topics.trim(SimTopics.WORK, 0, 2);
    }
    pass(11);
    assertThat(poll().resultNow().messages()).isEmpty();
    assertThat(status().readError()).isNull();
    assertThat(status().positions()).startsWith(2L);
    assertThat(queue.counts().lost()).isEqualTo(way == WayOut.DELETE ? 2 : 0);
    assertThat(letters()).isZero();
  }

  @ParameterizedTest
  @EnumSource(names = {"REMOTE_OBJECT_CORRUPT", "REMOTE_STORAGE_UNAVAILABLE"})
  void unreadableDeadRecordsDelayNoOtherLetterAndAreCopiedLater(ErrorCode error) {
    int unreadable = 10 * ReplayWindow.BATCH_SIZE + 1;
    List<Message> all = lease(unreadable + 1, "old");
    fail(error, offset -> offset < unreadable);
    reject(all);
    pass(2);
    assertThat(letters()).isEqualTo(1);
    assertThat(queue.counts().dying()).isEqualTo(unreadable);
    assertThat(status().deadLetterError()).contains("offset 0 of partition 0");
    assertThat(poll().resultNow().messages()).isEmpty();

    queue.failOver();
    reject(lease(1, "new"));
    pass(2);
    assertThat(letters()).isEqualTo(2);
    repair();
    assertThat(letters()).isEqualTo(unreadable + 2);
    assertThat(queue.counts().lost()).isZero();
    assertThat(queue.redrive()).isEqualTo(new QueueCall.Redriven(unreadable + 2, 0, false, 0));
    assertThat(queue.drain(ACK)).hasSize(unreadable + 2).doesNotHaveDuplicates();
  }

  @Test
  void anUnreadableDeadRecordTakesNoLeaseFromOtherRecords() {
    queue = queue(new QueueSettings(10_000, 3, List.of(0L), SimTopics.DEAD, 1));
    List<Message> old = lease(1, "old");
    fail(REMOTE_OBJECT_CORRUPT, offset -> offset == 0);
    reject(old);
    queue.produce(0, "new");
    assertThat(offsets(work())).containsExactly(1L);

    queue.broker.put(queue.definition().with(new QueueSettings(10_000, 3, List.of(0L), null, 1), null));
    pass(1);
    assertThat(queue.counts().dying()).isZero();
  }

  /** Rejects an old record, whose letter has an unknown outcome, and then a new one at the next coordinator. */
  private ProduceCommand failOverInDoubt(boolean written) {
    return failOverInDoubt(written, lease(1, "old"));
  }

  private ProduceCommand failOverInDoubt(boolean written, List<Message> old) {
    Function<ProduceCommand, RecordResult> store = queue.topics.producer;
    List<ProduceCommand> attempts = new ArrayList<>();
    queue.topics.producer = command -> {
      attempts.add(command);
      var _ = written ? store.apply(command) : null;
      throw ErrorCode.INDETERMINATE.exception("The response was lost.");
    };
    reject(old);
    queue.topics.producer = store;
    queue.topics.readFault = (topic, partition,
        offset) -> topic.equals(SimTopics.WORK) && partition == 0 && offset == 0 ? REMOTE_OBJECT_CORRUPT : null;
    queue.failOver();
    reject(lease(1, "new"));
    return attempts.getFirst();
  }

  @Test
  void anUnreadableRecordWhoseLetterWasWrittenBeforeAFailoverIsSettled() {
    failOverInDoubt(true);
    pass(2);
    assertThat(queue.counts().dying()).isZero();
    repair();
    assertThat(letters()).isEqualTo(2);
    assertThat(queue.redrive()).isEqualTo(new QueueCall.Redriven(2, 0, false, 0));
  }

  enum Arrival {
    NEVER,
    WHILE_UNREADABLE,
    /** The lookups have not yet found the letter when the queue reads the record. */
    BEFORE_THE_RETRY,
    AFTER_THE_RETRY
  }

  @ParameterizedTest
  @EnumSource
  void aLateWriteLeavesOneLetterThatARedriveAcceptsOnce(Arrival arrival) {
    ProduceCommand attempt = failOverInDoubt(false);
    pass(40);
    rejectOneForEachPartition();
    assertThat(queue.redrive().redriven()).isEqualTo(3);
    queue.drain(ACK);
    arriveIf(arrival == Arrival.WHILE_UNREADABLE, attempt);
    pass(11);
    queue.failOver();
    queue.topics.readFault = SimTopics.ReadFault.NONE;
    arriveIf(arrival == Arrival.BEFORE_THE_RETRY, attempt);
    queue.failOver();
    arriveIf(arrival == Arrival.AFTER_THE_RETRY, attempt);
    assertThat(queue.counts().dying()).isZero();
    assertThat(letters()).isEqualTo(4);

    queue.failOver();
    queue.repeatLetters(0, UnaryOperator.identity());
    assertThat(queue.redrive()).isEqualTo(new QueueCall.Redriven(1, 0, false, 0));
    assertThat(queue.drain(ACK)).containsExactly("old0");
    queue.failOver();
    queue.repeatLetters(0, UnaryOperator.identity());
    assertThat(queue.redrive()).isEqualTo(new QueueCall.Redriven(0, 0, false, 0));
  }

  private void arriveIf(boolean arrives, ProduceCommand attempt) {
    var _ = arrives ? queue.topics.producer.apply(attempt) : null;
  }

  /** Letters without keys go to the partitions in turn, so each replay window gets a later batch. */
  private void rejectOneForEachPartition() {
    for (int i = 0; i < 2; i++) {
      queue.topics.append(0);
      reject(queue.receive());
    }
  }

  @Test
  void aWriteInDoubtDelaysNoLaterLetter() {
    failOverInDoubt(false);
    assertThat(letters()).isOne();
    assertThat(queue.counts().dying()).isOne();
  }

  @Test
  void aLateLetterSettlesItsRecordBeforeTheIdempotencyKeyExpires() {
    ProduceCommand attempt = failOverInDoubt(false);
    pass(40);
    arriveIf(true, attempt);
    pass(11);
    assertThat(queue.counts().dying()).isZero();
    queue.topics.forgetKeys();
    repair();
    assertThat(letters()).isEqualTo(2);
    queue.trim(SimTopics.DEAD);
    assertThat(queue.redrive().removed()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLateLetterReplacesAnOriginalThatIsDeleted(boolean redrivesFirst) {
    ProduceCommand attempt = failOverInDoubt(false);
    pass(40);
    rejectOneForEachPartition();
    arriveIf(true, attempt);
    queue.trim(SimTopics.WORK);
    if (!redrivesFirst) {
      queue.failOver();
    }
    assertThat(queue.redrive()).isEqualTo(new QueueCall.Redriven(4, 0, false, 0));
    assertThat(queue.drain(ACK)).hasSize(4).contains("old0");
    repair();
    assertThat(queue.counts().lost()).isZero();
    assertThat(letters()).isEqualTo(4);
  }

  @Test
  void atTheLimitOfLateLettersLaterLettersWaitForARedrive() {
    queue = new RedriveFixture(new QueueRules(), new SimSignatures(),
        one -> new QueueDefinition("jobs", one.queueId(), 1, one.topicId(), one.createdMs(), QueueDefinition.RESTORE, 0,
            List.of(), one.settings(), null, null, one.deadLetterSecret(), null));
    List<LateLetter> gone =
        IntStream.range(0, LateLetters.MAX_LETTERS).mapToObj(i -> new LateLetter(new UUID(1, 1), i)).toList();
    queue.send(new QueueCall.Restore(queue.queue(), queue.newId(), new Checkpoint(List.of(), List.of(),
        new Checkpoint.Letters(List.of(), List.of(), List.of(), List.of(), gone)))).resultNow();
    failOverInDoubt(false);
    pass(40);
    assertThat(letters()).isZero();
    assertThat(status().deadLetterError()).contains("limit of 4096 late dead letters");

    queue.redrive();
    pass(3);
    assertThat(letters()).isOne();
    repair();
    assertThat(queue.redrive()).isEqualTo(new QueueCall.Redriven(2, 0, false, 0));
  }

  @Test
  void aRetryGoesToThePartitionOfTheLateWrite() {
    queue.topics.append(0);
    ProduceCommand attempt = failOverInDoubt(false, queue.receive());
    pass(40);
    TopicImage dead = queue.broker.image().topic(SimTopics.DEAD).orElseThrow();
    for (int partition = 2; partition < 5; partition++) {
      queue.broker.change(new MetadataRecord.PartitionRecord(dead.id(), partition, dead.partitions().getFirst()));
    }
    repair();
    arriveIf(true, attempt);
    assertThat(IntStream.range(0, 5).map(partition -> queue.topics.records(SimTopics.DEAD, partition).size()).sum())
        .isEqualTo(2);
  }
}
