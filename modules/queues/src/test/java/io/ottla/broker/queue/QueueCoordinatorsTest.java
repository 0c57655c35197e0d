package io.ottla.broker.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.coordinator.RetryPolicy;
import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.coordinator.core.RecordWriter;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.broker.heap.HeapLedger;
import io.ottla.broker.heap.HeapPlan;
import io.ottla.broker.heap.HeapShare;
import io.ottla.broker.queue.core.Lease;
import io.ottla.broker.queue.core.Message;
import io.ottla.broker.queue.core.QueueCounts;
import io.ottla.broker.queue.core.QueueMemory;
import io.ottla.broker.queue.core.QueueRecordFormat;
import io.ottla.broker.queue.core.QueueRules;
import io.ottla.broker.queue.core.Settlement;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.record.Record;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests what the coordinators reveal before a commit, and how they load their state. */
class QueueCoordinatorsTest {
  private static final QueueSettings SETTINGS = new QueueSettings(10_000, 3, List.of(0L), SimTopics.DEAD, 100);

  private final SimQueueBroker broker = new SimQueueBroker(new QueueRules());
  private final SimStateLog log = broker.log;
  private final QueueCall.Target queue = broker.create("jobs", SETTINGS);
  private final QueueCall.Target other = broker.create("other", SETTINGS);
  private long holders;

  @BeforeEach
  void start() {
    broker.topics.append(0);
    tick();
  }

  private void tick() {
    broker.round();
    broker.runTasks();
  }

  private void failOver(int lost) {
    broker.failOver(lost, 0, true);
    tick();
  }

  private void commit() {
    do {
      log.commitAll();
      broker.runTasks();
    } while (log.uncommitted() > 0);
  }

  private <A> CompletableFuture<A> send(QueueCall<A> call) {
    CompletableFuture<A> response = broker.call(call);
    broker.runTasks();
    return response;
  }

  private CompletableFuture<QueueCall.Received> receive(QueueCall.Target target) {
    return send(new QueueCall.Receive(target, ++holders, 1, 1_000, 0, 0, 1, List.of()));
  }

  private Lease lease(QueueCall.Target target) {
    CompletableFuture<QueueCall.Received> response = receive(target);
    commit();
    return response.resultNow().messages().getFirst().lease();
  }

  private CompletableFuture<QueueCall.Settled> settle(Lease lease, Settlement.Action action) {
    return send(new QueueCall.Settle(queue, List.of(lease), new Settlement(action, Settlement.DEFAULT, "")));
  }

  private long deadLetters() {
    return broker.topics.offsets(SimTopics.DEAD, 0).end();
  }

  private static ErrorCode errorOf(CompletableFuture<?> response) {
    assertThat(response).isCompletedExceptionally();
    return ((OttlaException) response.exceptionNow()).code();
  }

  /** Checks that a response waits until the last appended record is committed, and returns the response. */
  private <A> A afterCommit(CompletableFuture<A> response) {
    assertThat(log.uncommitted()).isPositive();
    log.commit(log.uncommitted() - 1);
    broker.runTasks();
    assertThat(response).isNotDone();
    commit();
    return response.resultNow();
  }

  @Test
  void aReceiveWaitsForTheCommit() {
    assertThat(afterCommit(receive(queue)).messages()).extracting(Message::deliveryCount).containsExactly(1);
  }

  @Test
  void aReceiveFromTheCacheWaitsForTheCommit() {
    broker.topics.append(0);
    lease(queue);
    assertThat(afterCommit(receive(queue)).messages()).hasSize(1);
  }

  @ParameterizedTest
  @EnumSource
  void aSettlementWaitsForTheCommit(Settlement.Action action) {
    assertThat(afterCommit(settle(lease(queue), action)).results().getFirst()).isNotNegative();
  }

  @Test
  void aRepeatedAcknowledgementWaitsForTheCommitOfTheFirst() {
    Lease lease = lease(queue);
    settle(lease, Settlement.Action.ACK);
    assertThat(afterCommit(settle(lease, Settlement.Action.ACK)).results()).containsExactly(0L);
  }

  @Test
  void aNewCoordinatorWaitsForTheCommitOfTheRecordsThatItHasLoaded() {
    Lease lease = lease(queue);
    CompletableFuture<?> first = settle(lease, Settlement.Action.ACK);
    failOver(0);
    assertThat(errorOf(first)).isEqualTo(ErrorCode.INDETERMINATE);
    assertThat(afterCommit(settle(lease, Settlement.Action.ACK)).results()).containsExactly(0L);
  }

  @Test
  void aCancellationWaitsForTheCommit() {
    assertThat(afterCommit(send(new QueueCall.Cancel(queue, List.of(lease(queue).holder()))))).isTrue();
  }

  @Test
  void aDeadLetterIsCopiedOnlyAfterTheDeathIsCommitted() {
    settle(lease(queue), Settlement.Action.REJECT);
    log.commit(log.uncommitted() - 1);
    tick();
    assertThat(deadLetters()).isZero();
    commit();
    assertThat(deadLetters()).isEqualTo(1);
  }

  @Test
  void aRejectionWaitsAtMostTwoSecondsForItsDeadLetter() {
    CompletableFuture<?> response = settle(lease(queue), Settlement.Action.REJECT);
    log.commitAll();
    assertThat(response).isNotDone();
    broker.timeMs += 2_000;
    broker.runTask(_ -> 0); // the timer, which was scheduled before the copy
    assertThat(response).isCompleted();
    assertThat(deadLetters()).isZero();
  }

  @Test
  void aRedriveAndItsRetrySucceedOnlyAfterTheCommit() {
    settle(lease(queue), Settlement.Action.REJECT);
    commit();
    log.onWait = log::failWaits;
    QueueCall.Redrive redrive = new QueueCall.Redrive(queue, 7, 10);
    assertThat(errorOf(send(redrive))).isEqualTo(ErrorCode.INDETERMINATE);
    assertThat(errorOf(send(redrive))).isEqualTo(ErrorCode.NOT_COORDINATOR);
    commit();
    assertThat(send(redrive)).isCompletedWithValue(new QueueCall.Redriven(1, 0, false, 0));
  }

  @Test
  void aDescriptionShowsOnlyCommittedState() {
    receive(queue);
    log.onWait = log::failWaits;
    assertThat(errorOf(send(new QueueCall.Describe(queue)))).isEqualTo(ErrorCode.NOT_COORDINATOR);
  }

  @Test
  void aFailedAppendMakesThePartitionLoadAgain() {
    Lease lease = lease(queue);
    log.failsNextAppend = true;
    assertThat(errorOf(settle(lease, Settlement.Action.ACK))).isEqualTo(ErrorCode.INDETERMINATE);
    assertThat(errorOf(receive(other))).isEqualTo(ErrorCode.NOT_COORDINATOR);
    broker.timeMs += 1_000;
    tick();
    assertThat(broker.counts()).containsExactly(QueueCounts.ZERO, new QueueCounts(1, 0, 0, 0, 0));
  }

  @Test
  void aRequestDuringTheLoadIsRejectedWithAnErrorThatBrokersRetry() {
    lease(queue);
    List<ErrorCode> errors = new ArrayList<>();
    log.onReplay = () -> errors.add(errorOf(broker.call(new QueueCall.Describe(queue))));
    failOver(0);
    assertThat(errors).containsExactly(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS)
        .allMatch(RetryPolicy.DEFAULT.retriable());
  }

  private void store(byte[] key, byte[] value) {
    log.records.add(new Record(log.records.size(), 0, key, value, List.of()));
  }

  @Test
  void anUnreadableRecordDisablesOnlyItsQueue() {
    store(new RecordWriter(99).id(queue.queueId()).bytes(), new byte[] {1});
    failOver(0);
    assertThat(errorOf(receive(queue))).isEqualTo(ErrorCode.ILLEGAL_GROUP_STATE);
    assertThat(lease(other).offset()).isZero();
  }

  @Test
  void aKeyWithoutAQueueIdDisablesNoQueueAndIsNotDeleted() {
    Lease lease = lease(queue);
    store(new byte[] {99, 1}, new byte[] {1});
    store(new byte[0], new byte[] {1});
    failOver(0);
    assertThat(log.records).noneMatch(record -> record.value() == null);
    assertThat(afterCommit(settle(lease, Settlement.Action.EXTEND)).results().getFirst()).isPositive();
  }

  @Test
  void theStateOfADeletedQueueIsDeletedAlsoAfterAFailover() {
    lease(queue);
    List<byte[]> keys = log.records.stream().map(Record::key)
        .filter(key -> QueueRecordFormat.queueId(key).equals(queue.queueId())).toList();
    broker.change(new MetadataRecord.RemoveQueue(queue.name()));
    for (int coordinator = 0; coordinator < 2; coordinator++) {
      tick();
      assertThat(log.records).filteredOn(record -> record.value() == null).extracting(Record::key).containsAll(keys);
      assertThat(broker.memory.used()).isZero();
      broker.failOver(log.uncommitted(), 0, true);
    }
  }

  @Test
  void theStateOfAnUnknownQueueStaysDuringAQuorumRecovery() {
    store(new RecordWriter(1).id(new UUID(404, 404)).bytes(), new byte[] {1});
    broker.change(QuorumRecovery.recordsOfStart(1).toArray(MetadataRecord[]::new));
    failOver(0);
    assertThat(log.records).noneMatch(record -> record.value() == null);
    broker.change(QuorumRecovery.recordOfFinish());
    failOver(0);
    assertThat(log.records).anyMatch(record -> record.value() == null);
  }

  @Test
  void aDeletedQueueThatAQuorumRecoveryRevivesIsHeldButAnIdleQueueIsNot() {
    settle(lease(queue), Settlement.Action.ACK);
    List<QueueDefinition> copy = List.copyOf(broker.image().queues().values());
    broker.change(new MetadataRecord.RemoveQueue(queue.name()));
    tick();
    commit();
    copy.forEach(one -> broker.change(new MetadataRecord.QueueRecord(one.skippingGenerationsTo(1_000))));
    failOver(0);
    CompletableFuture<QueueCall.Received> received = receive(queue);
    commit();
    assertThat(received.resultNow().messages()).isEmpty();
    assertThat(send(new QueueCall.Describe(queue)).resultNow().held()).isTrue();
    assertThat(lease(other).offset()).isZero();
  }

  private QueueShard replay() {
    QueueShard shard =
        broker.coordinators()
            .create(new StatePartition(new TopicIdPartition(SimQueueBroker.STATE, 0), 1, 1, log.lead()));
    log.records.forEach(record -> shard.replay(new StateRecord(Objects.requireNonNull(record.key()), record.value())));
    return shard;
  }

  @Test
  void aLoadIsChargedToTheMemoryUntilItIsAbortedOrUnloaded() {
    lease(queue);
    long bytes = broker.memory.used();
    broker.coordinators().close();

    QueueShard aborted = replay();
    assertThat(broker.memory.used()).isPositive();
    aborted.unload();
    assertThat(broker.memory.used()).isZero();

    QueueShard loaded = replay();
    loaded.open();
    assertThat(broker.memory.used()).isEqualTo(bytes).isEqualTo(loaded.bytes());
    assertThat(loaded.unload()).isTrue();
    assertThat(broker.memory.used()).isZero();
    assertThat(loaded.bytes()).isEqualTo(bytes);
  }

  @Test
  void stateStaysLoadedUntilItTakesThreeQuartersOfTheHeap() {
    long heap = 1L << 30;
    QueueMemory memory = new QueueMemory(new HeapLedger(new HeapPlan(heap)).account(HeapShare.QUEUES));
    memory.account().add(heap / 4 * 3);
    assertThat(memory.account().canKeepLoaded(0)).isTrue();
    assertThat(memory.account().canKeepLoaded(1)).isFalse();
  }
}
