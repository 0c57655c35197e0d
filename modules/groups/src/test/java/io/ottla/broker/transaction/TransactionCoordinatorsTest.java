package io.ottla.broker.transaction;

import static io.ottla.common.error.ErrorCode.CONCURRENT_TRANSACTIONS;
import static io.ottla.common.error.ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
import static io.ottla.common.error.ErrorCode.INDETERMINATE;
import static io.ottla.common.error.ErrorCode.LEADER_NOT_AVAILABLE;
import static io.ottla.common.error.ErrorCode.NOT_COORDINATOR;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.FixedView;
import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.coordinator.ManualLeadership;
import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.coordinator.StateTopic;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.Participants;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.broker.coordinator.core.TransactionalIds;
import io.ottla.broker.heap.HeapAccount;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.transaction.core.AtomicWrite;
import io.ottla.broker.transaction.core.IdRetention;
import io.ottla.broker.transaction.core.TransactionDescription;
import io.ottla.broker.transaction.core.TransactionMemory;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.record.Record;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs the production runtime, shard and marker writer on one thread, with a log that the test commits. */
@NullUnmarked
class TransactionCoordinatorsTest {
  private static final String ID = "payments";
  private static final String KEY = TransactionalIds.ATOMIC_WRITE_PREFIX + "key";
  private static final int TIMEOUT_MS = 60_000;
  private static final long LIMIT = 10_000;

  private record Task(long atMs, Runnable action) {}

  private record Sent(List<TopicIdPartition> partitions, CompletableFuture<MarkerCalls.Written> response) {
    void succeed() {
      response.complete(new MarkerCalls.Written(partitions));
    }
  }

  private final MetadataLog metadata = MetadataLog.withBrokers(2);
  private final TopicIdPartition first = new TopicIdPartition(metadata.create("first", 1, 1, 2), 0);
  private final TopicIdPartition second = new TopicIdPartition(metadata.create("second", 1, 2, 1), 0);
  private final Participants one = Participants.of(List.of(first), List.of());
  private final Queue<Task> tasks = new PriorityQueue<>(Comparator.comparingLong(Task::atMs));
  private final List<Sent> sent = new ArrayList<>();
  private final TransactionMemory memory =
      new TransactionMemory(HeapAccount.fixed(LIMIT), HeapAccount.fixed(LIMIT), IdRetention.DEFAULT);
  private ManualLeadership leadership = new ManualLeadership(1, new ArrayList<>());
  private long nowMs = 1_000_000;
  private long producerIds;
  private TransactionCoordinators coordinators;

  @BeforeEach
  void start() {
    BrokerView view = new FixedView(1, 1, MetadataImage.EMPTY) {
      @Override
      public MetadataImage image() {
        return metadata.image();
      }
    };
    MarkerCalls leaders = (_, _, partitions, _) -> {
      sent.add(new Sent(partitions, new CompletableFuture<>()));
      return sent.getLast().response();
    };
    MarkerWriter markers = new MarkerWriter(view, leaders, _ -> leaders, _ -> new CompletableFuture<>(), () -> nowMs);
    coordinators = new TransactionCoordinators(new OnePartition(),
        new TransactionServices(view, markers, () -> OptionalLong.of(producerIds++), memory, TIMEOUT_MS,
            () -> new Now(nowMs, nowMs), (delayMs, task) -> tasks.add(new Task(nowMs + delayMs, task))));
    pass(0);
  }

  private final class OnePartition implements StateTopic {
    @Override
    public String name() {
      return "transactions";
    }

    @Override
    public int partitions() {
      return 1;
    }

    @Override
    public boolean isAssigned(int partition) {
      return true;
    }

    @Override
    public StatePartition lead(int partition) {
      return new StatePartition(new TopicIdPartition(new UUID(0, 1), 0), 1, 1, leadership);
    }
  }

  private void runDueTasks() {
    while (!tasks.isEmpty() && tasks.peek().atMs() <= nowMs) {
      tasks.remove().action().run();
    }
  }

  private void pass(long ms) {
    nowMs += ms;
    coordinators.runtime().round();
    runDueTasks();
  }

  private void commit() {
    leadership.commit(leadership.log.size());
    runDueTasks();
  }

  private void elect() {
    leadership.failWaits();
    leadership = new ManualLeadership(leadership.epoch() + 1, leadership.log);
  }

  private <A> CompletableFuture<A> send(TransactionCall<A> call) {
    return coordinators.call(call, 0);
  }

  private <A> CompletableFuture<A> committed(TransactionCall<A> call) {
    CompletableFuture<A> response = send(call);
    commit();
    return response;
  }

  private static void assertFailed(ErrorCode expected, CompletableFuture<?> response) {
    assertThat(response.exceptionNow()).isInstanceOfSatisfying(OttlaException.class,
        e -> assertThat(e.code()).isEqualTo(expected));
  }

  private Producer ongoing(Participants participants) {
    Producer producer = committed(new TransactionCall.Init(ID, "", TIMEOUT_MS, null)).resultNow();
    committed(new TransactionCall.Join(ID, producer, participants, true)).resultNow();
    return producer;
  }

  private Producer decided(Participants participants) {
    return committed(new TransactionCall.End(ID, ongoing(participants), true, false)).resultNow();
  }

  private CompletableFuture<Boolean> decidedWrite() {
    AtomicWrite write = new AtomicWrite(true, 1, 1, 1);
    Producer producer =
        committed(new TransactionCall.BeginWrite(KEY, "", write, TIMEOUT_MS, one)).resultNow().producer();
    return committed(new TransactionCall.EndWrite(KEY, producer, "result", false));
  }

  private CompletableFuture<TransactionCall.Stamps> pause(long owner) {
    return committed(new TransactionCall.PauseCommits(List.of(0), owner, Integer.MAX_VALUE));
  }

  private TransactionCall.Stamps resume(long owner) {
    return committed(new TransactionCall.ResumeCommits(List.of(0), owner)).resultNow();
  }

  @Test
  void aPauseDelaysACommitUntilItsOwnerEndsIt() {
    Producer producer = ongoing(one);
    TransactionCall.Stamps before = pause(1).resultNow();
    CompletableFuture<Producer> commit = committed(new TransactionCall.End(ID, producer, true, false));
    assertThat(pause(2).resultNow()).isEqualTo(before);
    assertThat(resume(2)).isEqualTo(before);
    assertThat(commit).isNotDone();
    assertThat(resume(1)).isEqualTo(before);
    assertThat(commit).isCompleted();
  }

  @Test
  void aPauseDelaysNeitherTheStartNorTheAbortOfATransaction() {
    TransactionCall.Stamps before = pause(1).resultNow();
    assertThat(committed(new TransactionCall.End(ID, ongoing(one), false, false))).isCompleted();
    assertThat(resume(1)).isEqualTo(before);
  }

  @Test
  void aPauseWaitsForTheMarkersOfEarlierCommits() {
    decided(one);
    CompletableFuture<TransactionCall.Stamps> paused = pause(1);
    assertThat(paused).isNotDone();
    sent.getFirst().succeed();
    commit();
    assertThat(paused).isCompleted();
  }

  @Test
  void aPauseFailsIfAMarkerIsNotWrittenInTime() {
    decided(one);
    CompletableFuture<TransactionCall.Stamps> paused = pause(1);
    pass(1_000);
    assertFailed(ErrorCode.BUSY, paused);
  }

  @Test
  void repeatedRequestsNeitherExtendAPauseNorStartTheNextOneAtOnce() {
    Producer producer = ongoing(one);
    TransactionCall.Stamps before = pause(1).resultNow();
    CompletableFuture<Producer> commit = send(new TransactionCall.End(ID, producer, true, false));
    pass(800);
    assertThat(pause(1)).isCompleted();
    pass(200);
    commit();
    assertThat(commit).isCompleted();
    assertThat(resume(1)).isNotEqualTo(before);
    sent.getFirst().succeed();
    pass(2_900);
    assertFailed(ErrorCode.BUSY, pause(2));
    pass(100);
    assertThat(pause(2)).isCompleted();
  }

  @Test
  void aPauseDoesNotMakeTheCommitThatItDelaysTimeOut() {
    Producer producer = ongoing(one);
    pass(TIMEOUT_MS - 1);
    assertThat(pause(1)).isCompleted();
    CompletableFuture<Producer> commit = send(new TransactionCall.End(ID, producer, true, false));
    pass(1_000);
    commit();
    assertThat(commit).isCompleted();
  }

  @Test
  void aNewCoordinatorHasNoPauseAndAnotherStamp() {
    Producer producer = ongoing(one);
    TransactionCall.Stamps before = pause(1).resultNow();
    elect();
    pass(0);
    pass(0);
    assertThat(resume(1)).isNotEqualTo(before);
    assertThat(committed(new TransactionCall.End(ID, producer, true, false))).isCompleted();
  }

  @Test
  void aDecisionIsRevealedToTheClientAndThePartitionsOnlyAfterItsCommit() {
    Producer producer = ongoing(one);
    CompletableFuture<Producer> response = send(new TransactionCall.End(ID, producer, true, false));
    pass(500);
    assertThat(response).isNotDone();
    assertThat(sent).isEmpty();

    commit();
    assertThat(response).isCompletedWithValue(producer);
    assertThat(sent).hasSize(1);
  }

  @Test
  void theMarkersOfADecisionWithAnUnknownOutcomeAreSentOnceItCommits() {
    CompletableFuture<Producer> response = send(new TransactionCall.End(ID, ongoing(one), true, false));
    leadership.failWaits();
    pass(50);
    assertFailed(INDETERMINATE, response);
    assertThat(sent).isEmpty();

    commit();
    assertThat(sent).hasSize(1);
  }

  /** Its successor may have raised the epoch, created the id or added the participant. */
  @Test
  void aReplacedCoordinatorWithAValidLeaseSendsNoFatalErrorToAProducer() {
    Producer producer = committed(new TransactionCall.Init(ID, "", TIMEOUT_MS, null)).resultNow();
    Producer next = new Producer(producer.id(), (short) (producer.epoch() + 1));

    Map.of(ErrorCode.PRODUCER_FENCED, new TransactionCall.Join(ID, next, one, true),
        ErrorCode.INVALID_PRODUCER_ID_MAPPING, new TransactionCall.Join("new", producer, one, true),
        ErrorCode.INVALID_TXN_STATE, new TransactionCall.Join(ID, producer, one, false)).forEach((fatal, call) -> {
          assertFailed(fatal, committed(call));

          CompletableFuture<Long> response = send(call);
          leadership.failWaits();
          assertFailed(INDETERMINATE, response);
        });
  }

  @Test
  void aReplacedCoordinatorDoesNotFenceAnEpochThatItsSuccessorMayHaveAssigned() {
    Producer producer = committed(new TransactionCall.Init(ID, "", TIMEOUT_MS, null)).resultNow();
    TransactionCall.Init bump =
        new TransactionCall.Init(ID, "", TIMEOUT_MS, new Producer(producer.id(), (short) (producer.epoch() + 1)));
    assertFailed(ErrorCode.PRODUCER_FENCED, committed(bump));

    CompletableFuture<Producer> response = send(bump);
    leadership.failWaits();

    assertFailed(INDETERMINATE, response);
  }

  @Test
  void theNextTransactionStartsAsSoonAsTheMarkersAreWritten() {
    CompletableFuture<Long> serial = committed(new TransactionCall.Join(ID, decided(one), one, true));
    assertThat(serial).isNotDone();

    sent.getFirst().succeed();
    assertThat(coordinators.stats().committed()).as("completions on the thread of the response").isZero();
    runDueTasks();
    commit();
    assertThat(serial).isCompletedWithValue(2L);
    assertThat(coordinators.stats().committed()).isEqualTo(1);
  }

  @Test
  void theNextTransactionWaitsForTheMarkersForOneSecond() {
    CompletableFuture<Long> serial = committed(new TransactionCall.Join(ID, decided(one), one, true));
    pass(999);
    assertThat(serial).isNotDone();
    pass(1);
    assertFailed(CONCURRENT_TRANSACTIONS, serial);
  }

  @Test
  void anAtomicWriteWaitsForItsMarkers() {
    CompletableFuture<Boolean> response = decidedWrite();
    assertThat(response).isNotDone();
    sent.getFirst().succeed();
    runDueTasks();
    assertThat(response).isCompletedWithValue(true);
  }

  @Test
  void anAtomicWriteSucceedsIfItsMarkersAreLate() {
    CompletableFuture<Boolean> response = decidedWrite();
    pass(1_000);
    assertThat(response).isCompletedWithValue(true);
  }

  @Test
  void anAtomicWriteSucceedsIfItsCoordinatorMovesBeforeTheMarkersAreWritten() {
    CompletableFuture<Boolean> response = decidedWrite();
    elect();
    pass(0);
    assertThat(response).isCompletedWithValue(true);
    assertThat(sent).as("the markers of both coordinators").hasSize(2);
  }

  @Test
  void aMarkerIsRetriedOnlyForThePartitionsThatLackIt() {
    decided(Participants.of(List.of(first, second), List.of()));
    sent.get(0).succeed();
    sent.get(1).response().completeExceptionally(INDETERMINATE.exception("lost"));
    pass(0);
    assertThat(sent).hasSize(2);
    pass(5);
    assertThat(sent).extracting(Sent::partitions).containsExactly(List.of(first), List.of(second), List.of(second));

    coordinators.close();
    sent.getLast().response().completeExceptionally(INDETERMINATE.exception("lost"));
    pass(0);
    pass(1_000);
    assertThat(sent).hasSize(3);
    assertThat(tasks).isEmpty();
  }

  @Test
  void aLeaderThatDoesNotRespondDelaysAMarkerUntilItIsReplacedOrTimesOut() {
    decided(one);
    pass(100);
    assertThat(sent).hasSize(1);
    metadata.change(first.topicId(), 0, List.of(2), 2);
    pass(100);
    assertThat(sent).hasSize(2);

    pass(5_000);
    pass(500);
    assertThat(sent).hasSize(3);
  }

  @Test
  void aDeletedTopicNeedsNoMarker() {
    Producer producer = ongoing(one);
    metadata.delete("first");
    committed(new TransactionCall.End(ID, producer, true, false)).resultNow();
    assertThat(sent).isEmpty();
    assertThat(coordinators.stats().committed()).isEqualTo(1);
  }

  @Test
  void aLoadingCoordinatorRejectsRequestsWithARetriableError() {
    List<CompletableFuture<?>> responses = new ArrayList<>();
    elect();
    leadership.beforeReplay = () -> responses.addAll(
        List.of(send(new TransactionCall.Describe(ID)), send(new TransactionCall.ListAll(List.of(0), true, false))));
    pass(0);
    assertFailed(COORDINATOR_LOAD_IN_PROGRESS, responses.get(0));
    assertFailed(COORDINATOR_LOAD_IN_PROGRESS, responses.get(1));
  }

  @Test
  void aLoadIsChargedToTheMemoryUntilItEnds() {
    ongoing(one);
    long used = memory.used();
    TransactionShard loading = coordinators.create(new OnePartition().lead(0));
    Record last = leadership.log.getLast();
    loading.replay(new StateRecord(last.key(), last.value()));
    assertThat(memory.used()).isGreaterThan(used);
    assertThat(loading.unload()).isTrue();
    assertThat(memory.used()).isEqualTo(used);

    elect();
    pass(0);
    assertThat(memory.used()).isEqualTo(used);
    coordinators.close();
    assertThat(memory.used()).isZero();
  }

  @Test
  void anOpenCoordinatorIsNeverUnloaded() {
    TransactionShard shard = coordinators.create(new OnePartition().lead(0));
    shard.open();
    assertThat(shard.unload()).isFalse();
    assertThat(shard.isClosed()).isFalse();
  }

  /** Replaces the latest record with a value of an unknown type, loads it, and returns its key. */
  private byte[] makeUnreadable() {
    Record last = leadership.log.getLast();
    leadership.log.add(new Record(leadership.log.size(), nowMs, last.key(), new byte[] {99}, List.of()));
    elect();
    pass(0);
    return last.key();
  }

  @Test
  void anUnreadableValueDisablesOnlyItsIdAndIsNeverReplaced() {
    Producer producer = ongoing(one);
    byte[] key = makeUnreadable();
    int stored = leadership.log.size();

    for (TransactionCall<?> call : List.of(new TransactionCall.Init(ID, "", TIMEOUT_MS, null),
        new TransactionCall.Join(ID, producer, one, true), new TransactionCall.Join(ID, producer, one, false),
        new TransactionCall.End(ID, producer, false, true), new TransactionCall.Abort(ID),
        new TransactionCall.Describe(ID, true))) {
      assertFailed(LEADER_NOT_AVAILABLE, committed(call));
    }
    for (int i = 0; i < 100; i++) {
      committed(new TransactionCall.Init("other-" + i, "", TIMEOUT_MS, null)).resultNow();
    }
    pass(Duration.ofDays(30).toMillis());

    assertThat(coordinators.stats().evicted()).isPositive();
    assertThat(coordinators.stats().ids()).isZero();
    assertThat(leadership.log.subList(stored, leadership.log.size()))
        .noneMatch(record -> Arrays.equals(record.key(), key));
    assertThat(sent).isEmpty();
  }

  @Test
  void anUnreadableAtomicWriteIsNeitherRepeatedNorReportedAsAborted() {
    decidedWrite();
    makeUnreadable();
    assertFailed(LEADER_NOT_AVAILABLE,
        committed(new TransactionCall.BeginWrite(KEY, "", new AtomicWrite(true, 1, 2, 1), TIMEOUT_MS, one)));
    assertFailed(LEADER_NOT_AVAILABLE,
        committed(new TransactionCall.EndWrite(KEY, new Producer(0, (short) 0), null, false)));
  }

  @Test
  void aListingFailsIfItsCallerCouldTakeAnUnreadableIdAsEnded() {
    committed(new TransactionCall.Init("other", "", TIMEOUT_MS, null)).resultNow();
    ongoing(one);
    makeUnreadable();
    TransactionCall.ListAll open = new TransactionCall.ListAll(List.of(0), true, false);

    assertThat(committed(new TransactionCall.ListAll(List.of(0), false, false)).resultNow().transactions())
        .extracting(TransactionDescription::id).containsExactly("other");
    assertThat(committed(open).resultNow().transactions()).isEmpty();
    assertFailed(LEADER_NOT_AVAILABLE, committed(new TransactionCall.ListAll(List.of(0), true, true)));
  }

  @Test
  void anUnreadableKeyDisablesThePartitionBecauseItMayBelongToAnyId() {
    ongoing(one);
    leadership.log.add(new Record(leadership.log.size(), nowMs, new byte[] {99}, new byte[] {1}, List.of()));
    elect();
    pass(0);
    assertFailed(NOT_COORDINATOR, send(new TransactionCall.Describe(ID)));
    assertThat(memory.used()).isZero();
  }
}
