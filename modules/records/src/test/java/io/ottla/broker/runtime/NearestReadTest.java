package io.ottla.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.catalog.MetadataLogView;
import io.ottla.broker.lifecycle.Leases;
import io.ottla.broker.log.Batches;
import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadOutcome;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.partition.ReplicaChoice;
import io.ottla.broker.records.ClusterRecordGateway;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.broker.records.fetch.ReadCommand;
import io.ottla.broker.records.fetch.ReadResult;
import io.ottla.broker.records.fetch.TopicReadCommand;
import io.ottla.broker.records.routing.GatewayLimits;
import io.ottla.broker.storage.StalledOperation;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.process.EventLoop;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.common.wire.replica.Report;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads with {@code replica=nearest} on broker 1, which leads partition 0 and follows broker 2 in partition 1. */
@Timeout(120)
class NearestReadTest {
  private static final int LONG_WAIT_MS = 600_000;

  @TempDir
  private Path root;
  private final MetadataLog log = MetadataLog.withBrokers(2);
  private final UUID topic = log.create("t", 2, 1, 2);
  private final List<TestHost> hosts = new ArrayList<>();
  private final AtomicInteger remoteCalls = new AtomicInteger();
  private final AtomicBoolean reportedReaders = new AtomicBoolean();
  private final ClusterRecordGateway gateway = new ClusterRecordGateway(new MetadataLogView(1, log), () -> broker(1),
      (_, _) -> {
        remoteCalls.incrementAndGet();
        return broker(2);
      }, MonotonicClock.system(), new GatewayLimits(2, 100_000, 60_000), OptionalLong::empty, _ -> {}, EventLoop.NONE);
  private final RecordGateway nearest = gateway.readingFrom(ReplicaChoice.NEAREST);
  private MetadataImage applied = MetadataImage.EMPTY;

  @BeforeEach
  void start() throws Exception {
    log.setLevel(MetadataLevel.RELEASE_0_5);
    log.add(new MetadataRecord.ConfigRecord(ConfigResource.CLUSTER, "min.insync.replicas", "1"));
    log.change(topic, 1, List.of(1, 2), 2);
    for (int id = 1; id <= 2; id++) {
      hosts.add(new TestHost(root, id, log.image().broker(id).orElseThrow().brokerEpoch(),
          leaders(), List.of(new MemoryDisk(new UUID(2, id)))));
      Leases.grant(hosts.getLast().session);
    }
    applyMetadata();
    append(1, "a");
    until(() -> broker(1).status(false).replicas().getLast().highWatermark() == 1);
  }

  @AfterEach
  void stop() {
    hosts.forEach(TestHost::close);
    hosts.forEach(host -> assertThat(host.failures).isEmpty());
  }

  private ReplicaManager broker(int id) {
    return hosts.get(id - 1).manager;
  }

  private LeaderFetchCalls leaders() {
    return new InProcessCalls(this::broker) {
      @Override
      public CompletableFuture<Reply> fetch(Endpoint leader, FetchRequest request, Duration timeout) {
        if (request.partitions().stream().anyMatch(FetchRequest.Partition::hasReaders)) {
          reportedReaders.set(true);
        }
        return super.fetch(leader, request, timeout);
      }

      @Override
      public void report(Endpoint leader, int fetcher, Report report) {
        if (report.partitions().stream().anyMatch(Report.Partition::hasReaders)) {
          reportedReaders.set(true);
        }
        super.report(leader, fetcher, report);
      }
    };
  }

  private void applyMetadata() {
    hosts.reversed().forEach(host -> host.manager.metadata().onDelta(MetadataDelta.between(applied, log.image())));
    applied = log.image();
  }

  private void append(int partition, String value) {
    assertThat(
        broker(partition + 1).append(new TopicIdPartition(topic, partition), Batches.of(value), -1, 60_000).join())
        .isInstanceOf(AppendOutcome.Ok.class);
  }

  private static void until(Callable<Boolean> condition) {
    await().pollInterval(Duration.ofMillis(2)).atMost(Duration.ofSeconds(60)).until(condition);
  }

  private static ReadResult read(RecordGateway records, OffsetSpec from, int timeoutMs) {
    return records.read(new ReadCommand("t", 1, from, 1_000, 1, 10, timeoutMs, null), HeldMemory.unlimited());
  }

  private static TopicReadCommand atOffset(long offset) {
    return new TopicReadCommand("t", List.of(new ReadPosition(1, new OffsetSpec.At(offset))), OffsetSpec.earliest(),
        1_000, 1, 10, 0, null);
  }

  @Test
  void onlyReadsThatOptInUseTheLocalFollower() {
    append(0, "b");
    for (OffsetSpec from : List.of(new OffsetSpec.At(0), OffsetSpec.earliest(), new OffsetSpec.BeforeEnd(1),
        new OffsetSpec.AtTime(0))) {
      assertThat(read(nearest, from, 0).records()).hasSize(1);
    }
    assertThat(nearest.readTopic(atOffset(0), HeldMemory.unlimited()).records()).extracting(PartitionRecords::partition)
        .containsExactlyInAnyOrder(0, 1);
    assertThat(remoteCalls).hasValue(0);
    assertThat(read(gateway, OffsetSpec.earliest(), 0).records()).hasSize(1);
    assertThat(nearest.offsets("t", 1).end()).isEqualTo(1);
    assertThat(nearest.ranges("t", List.of(1), HeldMemory.unlimited())).hasSize(1);
    assertThat(remoteCalls).hasValue(3);
  }

  @Test
  void theFollowerReportsItsReadersAndWakesThemWithTheHighWatermark() {
    assertThat(reportedReaders).isFalse();
    assertThat(read(nearest, new OffsetSpec.At(1), 0).records()).isEmpty();
    CompletableFuture<ReadOutcome> waiting = waitAtFollower();
    append(1, "b");
    assertThat(reportedReaders).isTrue();
    assertThat(waiting.join()).isInstanceOfSatisfying(ReadOutcome.Ok.class,
        found -> assertThat(found.nextOffset()).isEqualTo(2));
  }

  /** Unlike the gateway's reads, this one has no periodic check that could hide a missing wake-up. */
  private CompletableFuture<ReadOutcome> waitAtFollower() {
    TopicIdPartition id = new TopicIdPartition(topic, 1);
    OffsetSpec end = new OffsetSpec.At(1);
    CompletableFuture<ReadOutcome> waiting = Objects.requireNonNull(broker(1).nearest(id, end))
        .read(id, end, Isolation.READ_COMMITTED, 1_000, 1, LONG_WAIT_MS, HeldMemory.unlimited());
    assertThat(waiting).isNotDone();
    return waiting;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void waitingReadsContinueAtTheLeaderIfTheFollowerLeavesTheIsrOrIsReassigned(boolean reassigned) {
    CompletableFuture<ReadOutcome> direct = waitAtFollower();
    CompletableFuture<ReadResult> routed = CompletableFuture
        .supplyAsync(() -> read(nearest, new OffsetSpec.At(1), LONG_WAIT_MS), Thread::startVirtualThread);
    CompletableFuture<Object> tail = nearest.awaitRecords(atOffset(1), LONG_WAIT_MS);
    until(() -> broker(1).waitingReads() == 3);
    if (reassigned) {
      log.move(topic, 1, List.of(2), List.of(2), 2);
    } else {
      log.change(topic, 1, List.of(2), null);
    }
    applyMetadata();
    assertThat(direct.join()).isInstanceOfSatisfying(ReadOutcome.Failed.class,
        failed -> assertThat(failed.code()).isEqualTo(ErrorCode.NOT_LEADER));
    tail.join();
    append(1, "b");
    assertThat(routed.join().nextOffset()).isEqualTo(2);
  }

  @Test
  void theLeaderServesTheReadIfTheFollowerHasNoLease() {
    Leases.revoke(hosts.getFirst().session);
    assertThat(read(nearest, OffsetSpec.earliest(), 0).records()).hasSize(1);
    assertThat(remoteCalls).hasValue(1);
  }

  @Test
  void theLeaderDoesNotRedirectToAFollowerThatHasLostItsLease() {
    until(() -> broker(2).isFetching(1));
    Leases.revoke(hosts.getFirst().session);
    until(() -> !broker(2).isFetching(1));
    append(1, "b"); // the follower still replicates
    assertThat(broker(2).isFetching(1)).isFalse();
    Leases.grant(hosts.getFirst().session);
    until(() -> broker(2).isFetching(1));
  }

  @Test
  void theLeaderKeepsTheReadsOfAFollowerWithAHungDisk() {
    try (var _ = new StalledOperation(hosts.getFirst().dirs.getFirst().io())) {
      hosts.getFirst().firstDirectoryAheadMs.addAndGet(DirectoryIo.LONG_STALL_MS);
      assertThat(read(nearest, OffsetSpec.earliest(), 0).records()).hasSize(1);
      assertThat(remoteCalls).hasValue(1);
      until(() -> !broker(2).isFetching(1));
    }
    until(() -> broker(2).isFetching(1));
  }

  @Test
  void theLeaderDecidesThatAnOffsetIsOutOfRange() {
    broker(2).deleteRecords(new TopicIdPartition(topic, 1), 1);
    assertThat(Stream.of(0, 5)
        .map(offset -> catchThrowableOfType(OttlaException.class, () -> read(nearest, new OffsetSpec.At(offset), 0))
            .code()))
        .containsExactly(ErrorCode.OFFSET_TRIMMED, ErrorCode.OFFSET_OUT_OF_RANGE);
    assertThat(remoteCalls).hasValue(2);
  }
}
