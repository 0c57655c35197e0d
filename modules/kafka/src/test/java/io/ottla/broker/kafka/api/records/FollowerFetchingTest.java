package io.ottla.broker.kafka.api.records;

import static io.ottla.broker.kafka.api.records.TestBroker.NOW;
import static io.ottla.broker.kafka.api.records.TestClient.batch;
import static io.ottla.broker.kafka.api.records.TestClient.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.lifecycle.Leases;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.TransactionalLogs;
import io.ottla.broker.log.epoch.EpochEnd;
import io.ottla.broker.partition.DecompressionLimit;
import io.ottla.broker.partition.DelayedFetch;
import io.ottla.broker.partition.DirectPartition;
import io.ottla.broker.partition.FetchAttempt;
import io.ottla.broker.partition.FetchPosition;
import io.ottla.broker.partition.FetchResult;
import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.partition.OffsetQuery;
import io.ottla.broker.partition.Partition;
import io.ottla.broker.partition.PendingFetchUpdates;
import io.ottla.broker.partition.ReplicaSelector;
import io.ottla.broker.replica.FollowerReplica;
import io.ottla.broker.replica.LeaderResponse;
import io.ottla.broker.storage.StalledOperation;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.BrokerChange;
import io.ottla.common.process.EventLoop;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.RecordBatch;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.TransactionMarker;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.wire.replica.FetchRequest;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchResponse;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The rules of KIP-392. Broker 1 is in rack a, and brokers 2 and 3 are in rack b. Broker 1 leads the topic "led" and
 * follows the topic "followed". Every fetch has a wait time that exceeds the test's timeout, unless the test sets one.
 */
@Timeout(120)
class FollowerFetchingTest {
  private static final String LED = "led";
  private static final String FOLLOWED = "followed";
  private static final int NO_REPLICA = -1;

  private final TestBroker broker = new TestBroker();
  /** Has the leader's log of the topic "followed". */
  private final TestBroker leader = new TestBroker();
  private final TestClient consumer = new TestClient(broker);
  private int version = 12;
  private long requests;

  FollowerFetchingTest() {
    broker.metadata.add(new MetadataRecord.FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_4));
    register(1, "a", "KAFKA");
    register(2, "b", "KAFKA");
    register(3, "b", "KAFKA_OTHER");
    broker.metadata.create(LED, 1, 1, 3, 2);
    broker.host(LED);
    broker.metadata.create(FOLLOWED, 1, 2, 1);
    broker.host(FOLLOWED);
    leader.create(FOLLOWED, 1);
  }

  @AfterEach
  void stop() {
    consumer.closed.complete(null);
    broker.close();
    leader.close();
  }

  private void register(int id, String rack, String listener) {
    MetadataLog log = broker.metadata;
    log.add(new MetadataRecord.RegisterBroker(id, new UUID(1, log.end() + 1), List.of(new UUID(2, id)),
        List.of(new Endpoint(listener, "127.0.0.1", 9_000 + id)), rack, new TreeMap<>()));
    log.add(BrokerChange.unfence(id, log.end()));
  }

  private void selectLeaders() {
    broker.metadata.add(new MetadataRecord.ConfigRecord(ConfigResource.CLUSTER, "replica.selector", "leader"));
  }

  private static FetchRequestData from(String topic, long offset, String rack) {
    FetchPartition partition = new FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(1 << 20);
    return new FetchRequestData().setMinBytes(1).setMaxWaitMs(600_000).setRackId(rack)
        .setTopics(List.of(new FetchTopic().setTopic(topic).setPartitions(List.of(partition))));
  }

  private static FetchRequestData withEpochs(FetchRequestData request, int current, int lastFetched) {
    request.topics().getFirst().partitions().getFirst().setCurrentLeaderEpoch(current).setLastFetchedEpoch(lastFetched);
    return request;
  }

  private PartitionData fetch(FetchRequestData request) {
    return consumer.send(request, version, FetchResponse.class).join().data().responses().getFirst().partitions()
        .getFirst();
  }

  private CompletableFuture<PartitionData> waiting(FetchRequestData request) {
    CompletableFuture<PartitionData> response =
        CompletableFuture.supplyAsync(() -> fetch(request), Thread::startVirtualThread);
    await().pollInterval(Duration.ofMillis(2)).atMost(Duration.ofSeconds(60))
        .until(() -> broker.purgatory.waitingReads() == 1);
    return response;
  }

  /** Returns the base offsets of the batches. */
  private static List<Long> batches(PartitionData partition) {
    assertThat(error(partition)).isEqualTo(Errors.NONE);
    return RecordBatches.verified(((MemoryRecords) FetchResponse.recordsOrFail(partition)).buffer()).stream()
        .map(RecordBatch::baseOffset).toList();
  }

  private static Errors error(PartitionData partition) {
    return Errors.forCode(partition.errorCode());
  }

  // ---- the leader

  private FetchRequest.Partition position(long logStart, long end) {
    return new FetchRequest.Partition(broker.id(LED, 0).topicId(), 0, new UUID(2, 2), 0, end, 0, end,
        broker.partition(broker.id(LED, 0)).replica().highWatermark(), logStart, 1_000);
  }

  private PendingFetchUpdates report(int follower, FetchRequest.Partition position) {
    PendingFetchUpdates updates = new PendingFetchUpdates(EventLoop.NONE);
    broker.partition(broker.id(LED, 0)).followers().fetch(new FetchRequest(MetadataLog.CLUSTER, follower,
        broker.brokerEpoch(follower), ++requests, 0, 1, 1_000, List.of(position)),
        new DelayedFetch(follower, position, updates), null);
    return updates;
  }

  private void appendAsLeader(int count) {
    IntStream.range(0, count).forEach(_ -> new TestClient(broker).produce(request(LED, batch("a")).setAcks((short) 1)));
  }

  private void commitAsLeader(int count) {
    appendAsLeader(count);
    report(2, position(0, count));
    report(3, position(0, count));
  }

  @Test
  void aLeaderInAnotherRackRedirectsImmediatelyToTheFollowerThatHasTheListener() {
    commitAsLeader(2);
    for (long offset : List.of(0L, 2L)) {
      PartitionData partition = fetch(from(LED, offset, "b"));
      assertThat(partition.preferredReadReplica()).isEqualTo(2);
      assertThat(batches(partition)).isEmpty();
      assertThat(partition.highWatermark()).isEqualTo(2);
    }
    assertThat(broker.redirects).hasValue(2);
  }

  @Test
  void theLeaderServesConsumersInItsRackInAnUnknownRackAndWithoutARack() {
    commitAsLeader(1);
    for (String rack : List.of("a", "z", "")) {
      PartitionData partition = fetch(from(LED, 0, rack));
      assertThat(partition.preferredReadReplica()).isEqualTo(NO_REPLICA);
      assertThat(batches(partition)).containsExactly(0L);
    }
    assertThat(broker.followerBytes).hasValue(0);
  }

  enum Ineligible {
    OUTSIDE_ISR,
    LAGGING,
    SHUTTING_DOWN,
    DISCONNECTED,
    LATER_LOG_START,
    NO_LEASE,
    SELECTOR_LEADER
  }

  @ParameterizedTest
  @EnumSource
  void theLeaderKeepsTheConsumerIfTheFollowerCannotServeIt(Ineligible reason) {
    commitAsLeader(2);
    switch (reason) {
      case OUTSIDE_ISR -> broker.change(LED, List.of(1, 3), null, 1);
      case LAGGING -> {
        appendAsLeader(1);
        broker.nowMs.addAndGet(10_001);
      }
      case SHUTTING_DOWN -> broker.metadata.add(BrokerChange.shuttingDown(2, broker.brokerEpoch(2)));
      case DISCONNECTED -> broker.connected = false;
      case LATER_LOG_START -> report(2, position(1, 2));
      case NO_LEASE -> Leases.revoke(broker.session);
      case SELECTOR_LEADER -> selectLeaders();
    }
    PartitionData partition = fetch(from(LED, 0, "b"));
    assertThat(partition.preferredReadReplica()).isEqualTo(NO_REPLICA);
    assertThat(batches(partition)).containsExactly(0L, 1L);
  }

  @Test
  void theLeaderRedirectsOnlyToAFollowerThatHasReportedTheOffset() {
    appendAsLeader(2);
    assertThat(fetch(from(LED, 0, "b").setMaxWaitMs(0)).preferredReadReplica()).isEqualTo(NO_REPLICA);
    report(2, position(0, 1));
    assertThat(fetch(from(LED, 2, "b").setMaxWaitMs(0)).preferredReadReplica()).isEqualTo(NO_REPLICA);
    assertThat(fetch(from(LED, 1, "b")).preferredReadReplica()).isEqualTo(2);
  }

  @Test
  void theLeaderReportsAnOffsetOutOfRangeInsteadOfRedirecting() {
    commitAsLeader(1);
    assertThat(error(fetch(from(LED, 2, "b")))).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
    assertThat(error(fetch(from(LED, -1, "b")))).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
  }

  @Test
  void aFollowerWithReadersLearnsTheHighWatermarkImmediately() {
    appendAsLeader(1);
    long never = System.nanoTime() + TimeUnit.HOURS.toNanos(1);
    PendingFetchUpdates waitsForTheOtherFollower = report(2, position(0, 1).withReaders());
    PendingFetchUpdates commits = report(3, position(0, 1).withReaders());
    assertThat(waitsForTheOtherFollower.dueBy(never)).isDone();
    assertThat(commits.dueBy(never)).isDone();
  }

  /** The assertion is a lower bound on the time, so a slow machine cannot fail it. */
  @Test
  void theHighWatermarkStillWaitsForRecordsIfAFollowerHasNoReaders() {
    appendAsLeader(1);
    PendingFetchUpdates withoutReaders = report(2, position(0, 1));
    long startNanos = System.nanoTime();
    report(3, position(0, 1).withReaders());
    withoutReaders.dueBy(startNanos + TimeUnit.HOURS.toNanos(1)).join();
    assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThanOrEqualTo(Duration.ofMillis(50));
  }

  // ---- the follower

  private LocalReplica follower() {
    return broker.partition(broker.id(FOLLOWED, 0)).replica();
  }

  private void write(int count) {
    IntStream.range(0, count).forEach(_ -> new TestClient(leader).produce(FOLLOWED, batch("a")));
  }

  private void respond(long highWatermark, long logStart, @Nullable EpochEnd diverged, ByteBuffer batches) {
    FollowerReplica.Position at = Objects.requireNonNull(follower().following().positionFor(2));
    follower().following().onFetchResponse(new LeaderResponse(at.leaderEpoch(), at.fetchOffset(), at.lastFetchedEpoch(),
        highWatermark, logStart, diverged, false, batches));
  }

  /** Copies the leader's whole log to the follower, and reports these offsets. */
  private void replicate(long highWatermark, long logStart) {
    PartitionLog source = leader.log(FOLLOWED);
    do {
      respond(highWatermark, logStart, null,
          source.reader().verified(source.reader().read(follower().log().logEndOffset(), 1, Long.MAX_VALUE)));
    } while (follower().log().logEndOffset() < source.logEndOffset());
  }

  @Test
  void aFollowerServesRecordsBelowItsOwnHighWatermark() {
    write(3);
    replicate(2, 0);
    version = 11;
    PartitionData partition = fetch(from(FOLLOWED, 0, "a"));
    assertThat(batches(partition)).containsExactly(0L, 1L);
    assertThat(partition.highWatermark()).isEqualTo(2);
    assertThat(partition.preferredReadReplica()).isEqualTo(NO_REPLICA);
    assertThat(broker.followerBytes).hasValue(2 * batch("a").remaining());
  }

  @Test
  void aFollowerSendsOtherConsumersAndOffsetLookupsToTheLeader() {
    write(1);
    replicate(1, 0);
    assertThat(error(fetch(from(FOLLOWED, 0, "")))).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    assertThat(error(fetch(from(FOLLOWED, 0, "b")))).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    version = 10;
    assertThat(error(fetch(from(FOLLOWED, 0, "a")))).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    DirectPartition direct = broker.partition(broker.id(FOLLOWED, 0)).direct();
    assertThatThrownBy(() -> direct.lookUp(new OffsetQuery.Latest(), -1, false, DecompressionLimit.rejecting()))
        .isInstanceOfSatisfying(OttlaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_LEADER));
  }

  @Test
  void beyondItsHighWatermarkAFollowerWaitsUntilTheOffsetIsCommitted() {
    write(2);
    replicate(0, 0);
    assertThat(batches(fetch(from(FOLLOWED, 1, "a").setMaxWaitMs(0)))).isEmpty();
    CompletableFuture<PartitionData> response = waiting(withEpochs(from(FOLLOWED, 2, "a"), 0, 0));
    write(1);
    replicate(3, 0);
    assertThat(batches(response.join())).containsExactly(2L);
  }

  /** After a topic is re-created, a consumer that waited at its old offset would skip the new topic's first records. */
  @Test
  void beyondItsLogEndAFollowerSendsTheConsumerToTheLeader() {
    write(1);
    replicate(1, 0);
    assertSentToTheLeader(fetch(from(FOLLOWED, 2, "a").setMaxWaitMs(0)));
  }

  private static void assertSentToTheLeader(PartitionData partition) {
    assertThat(error(partition)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    assertThat(partition.preferredReadReplica()).isEqualTo(2);
  }

  @Test
  void onlyConsumersThatMayHaveBeenRedirectedAreGivenTheLeader() {
    broker.metadata.create("elsewhere", 1, 2);
    assertSentToTheLeader(fetch(from("elsewhere", 0, "a")));
    for (String rack : List.of("", "b")) {
      assertThat(fetch(from("elsewhere", 0, rack)).preferredReadReplica()).isEqualTo(NO_REPLICA);
    }
    broker.pause();
    PartitionData outdated = fetch(from(LED, 0, "a"));
    assertThat(error(outdated)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    assertThat(outdated.preferredReadReplica()).as("a broker never names itself").isEqualTo(NO_REPLICA);
  }

  @Test
  void belowItsLogStartAFollowerSendsTheConsumerToTheLeader() {
    write(3);
    replicate(3, 2);
    assertSentToTheLeader(fetch(from(FOLLOWED, 1, "a")));
    assertThat(error(fetch(from(FOLLOWED, -1, "a")))).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    assertThat(batches(fetch(from(FOLLOWED, 2, "a")))).containsExactly(2L);
  }

  @Test
  void aLogStartThatAdvancesDuringTheReadIsNoOffsetOutOfRange() {
    write(3);
    replicate(3, 0);
    FetchAttempt attempt = new FetchAttempt(1, ReplicaSelector.of(broker.image(), 1, "a", "KAFKA"));
    attempt.add(broker.partition(broker.id(FOLLOWED, 0)).direct(),
        new FetchPosition(FOLLOWED, 0, 0, 1_000, -1, -1, Isolation.READ_UNCOMMITTED));
    replicate(3, 2);
    assertThat(attempt.read(1_000, consumer.memory)).containsExactly(new FetchResult.Failed(ErrorCode.NOT_LEADER));
  }

  enum Ending {
    LEFT_ISR,
    REMOVED,
    NO_LEASE,
    PAUSED,
    DISCONNECTED,
    SELECTOR_LEADER
  }

  @ParameterizedTest
  @EnumSource
  void aFollowerThatMayNoLongerServeSendsTheConsumerToTheLeader(Ending reason) {
    write(1);
    replicate(1, 0);
    switch (reason) {
      case LEFT_ISR -> broker.change(FOLLOWED, List.of(2), null, 1);
      case REMOVED -> follower().close();
      case NO_LEASE -> Leases.revoke(broker.session);
      case PAUSED -> broker.pause();
      case DISCONNECTED -> broker.connected = false;
      case SELECTOR_LEADER -> selectLeaders();
    }
    assertSentToTheLeader(fetch(from(FOLLOWED, 0, "a")));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFollowerWithAHungDiskSendsTheConsumerToTheLeaderUntilItRecovers(boolean holdsLock) {
    write(1);
    replicate(1, 0);
    try (var _ = new StalledOperation(broker.io, holdsLock ? follower().lock()::tryRun : Runnable::run)) {
      broker.diskMs.addAndGet(DirectoryIo.LONG_STALL_MS);
      assertSentToTheLeader(fetch(from(FOLLOWED, 0, "a")));
    }
    assertThat(batches(fetch(from(FOLLOWED, 0, "a")))).containsExactly(0L);
  }

  @Test
  void aReadThatIsBlockedOnAHungDiskIsAbandoned() {
    write(1);
    replicate(1, 0);
    FetchAttempt attempt = new FetchAttempt(1, ReplicaSelector.of(broker.image(), 1, "a", "KAFKA"));
    attempt.add(broker.partition(broker.id(FOLLOWED, 0)).direct(),
        new FetchPosition(FOLLOWED, 0, 0, 1_000, -1, -1, Isolation.READ_UNCOMMITTED));
    MemoryBudget budget = MemoryBudget.unlimited();
    List<FetchResult> results;
    try (var _ = new StalledOperation(broker.io, blockingAllFiles(broker))) {
      broker.diskMs.addAndGet(DirectoryIo.LONG_STALL_MS);
      try (HeldMemory memory = budget.open(MemoryUse.READ)) {
        memory.hold(1);
        results = CompletableFuture.supplyAsync(() -> attempt.read(1_000, memory), Thread::startVirtualThread).join();
      }
      assertThat(budget.used(MemoryUse.READ)).as("the abandoned read stays charged").isPositive();
    }
    await().pollInterval(Duration.ofMillis(2)).until(() -> budget.used(MemoryUse.READ) == 0);
    assertThat(results).containsExactly(new FetchResult.Failed(ErrorCode.NOT_LEADER));
  }

  private static StalledOperation.Section blockingAllFiles(TestBroker broker) {
    return operation -> {
      synchronized (broker.disk) {
        operation.run();
      }
    };
  }

  @Test
  void aFollowerChecksTheAclsAndTheLeaderEpoch() {
    write(1);
    replicate(1, 0);
    broker.change(FOLLOWED, List.of(2, 1), 2, 1);
    assertThat(
        IntStream.rangeClosed(0, 2).mapToObj(epoch -> error(fetch(withEpochs(from(FOLLOWED, 0, "a"), epoch, -1)))))
        .containsExactly(Errors.FENCED_LEADER_EPOCH, Errors.NONE, Errors.UNKNOWN_LEADER_EPOCH);
    broker.acls(TestBroker.acl(Permission.ALLOW, AclOperation.WRITE, PatternType.LITERAL, FOLLOWED));
    assertThat(error(fetch(from(FOLLOWED, 0, "a")))).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
  }

  @Test
  void aConsumerNeverSeesTheRecordsThatTheFollowerTruncatesWhileItWaits() {
    write(3);
    replicate(1, 0);
    CompletableFuture<PartitionData> response = waiting(from(FOLLOWED, 1, "a"));
    broker.change(FOLLOWED, List.of(2, 1), 2, 1);
    respond(3, 0, new EpochEnd(0, 1), ByteBuffer.allocate(0));
    ByteBuffer replacement = batch("b").putLong(0, 1).putInt(BatchFormat.PARTITION_LEADER_EPOCH, 1);
    respond(2, 0, null, replacement.duplicate());
    assertThat(((MemoryRecords) FetchResponse.recordsOrFail(response.join())).buffer()).isEqualTo(replacement);
    assertThat(error(fetch(withEpochs(from(FOLLOWED, 2, "a"), 1, 0)))).as("a consumer with a diverging record")
        .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
  }

  @Test
  void aFollowerServesUpToItsOwnLastStableOffsetWithItsOwnAbortedTransactions() {
    Partition source = leader.partition(leader.id(FOLLOWED, 0));
    source.append(TransactionalLogs.batch(7, 0, 0, "k=v"), -1, 60_000).join();
    TransactionMarker abort = new TransactionMarker(7, (short) 0, 0, 1, false);
    var _ = source.direct().appendMarker(abort, source.direct().beginVerification(abort), 60_000);
    write(1);
    replicate(1, 0);
    PartitionData open = fetch(from(FOLLOWED, 0, "a").setIsolationLevel((byte) 1).setMaxWaitMs(0));
    assertThat(batches(open)).isEmpty();
    assertThat(List.of(open.lastStableOffset(), open.highWatermark())).containsExactly(0L, 1L);
    CompletableFuture<PartitionData> response = waiting(from(FOLLOWED, 0, "a").setIsolationLevel((byte) 1));
    replicate(3, 0);
    assertThat(batches(response.join())).containsExactly(0L, 1L, 2L);
    assertThat(response.join().abortedTransactions())
        .containsExactly(new AbortedTransaction().setProducerId(7).setFirstOffset(0));
  }

  @Test
  void aFollowerSkipsTheBatchesThatItsOwnCompactionHasEmptied() {
    broker.configure(FOLLOWED, 3 * batch(NOW, "k", "v").remaining(),
        new AppendLimits(1_000, AppendLimits.DEFAULT.times(), true), null);
    for (String key : "kkkxkykzzz".split("")) {
      new TestClient(leader).produce(FOLLOWED, batch(NOW, key, "v"));
    }
    replicate(10, 0);
    broker.compact(FOLLOWED);
    assertThat(batches(fetch(from(FOLLOWED, 0, "a")))).startsWith(3L, 5L).doesNotContain(4L);
  }

  @Test
  void aFollowerReportsReadersOnlyForAWhileAfterARead() {
    assertThat(follower().following().hasReaders()).isFalse();
    fetch(from(FOLLOWED, 0, "a").setMaxWaitMs(0));
    assertThat(follower().following().hasReaders()).isTrue();
    broker.nowMs.addAndGet(10_000);
    assertThat(follower().following().hasReaders()).isFalse();
  }
}
