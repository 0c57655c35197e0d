package io.ottla.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.Leadership;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadOutcome;
import io.ottla.broker.storage.FaultyLogDirectory;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.fault.StorageFaults;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.wire.replica.UsageMessages;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Broker 1 has two log directories, and writes to the first one block as on a frozen file system. Broker 2 is healthy.
 * The tests run at a level without pushes and at one with them.
 */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("replication")
@ParameterizedClass
@ValueSource(ints = {MetadataLevel.RELEASE_0_4, MetadataLevel.RELEASE_0_5})
class HungDiskTest {
  private static final UUID HUNG = new UUID(2, 1);
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  /** More than there are carriers of virtual threads. */
  private static final int WRITERS = Runtime.getRuntime().availableProcessors() + 1;

  @Parameter
  private int level;
  @TempDir
  private Path root;
  private final MetadataLog log = MetadataLog.withBrokers(2);
  private final NodeFaults faults = NodeFaults.of(true);
  private final MemoryDisk first = new MemoryDisk(HUNG);
  private final MemoryDisk second = new MemoryDisk(new UUID(2, 101));
  private final List<TestHost> hosts = new CopyOnWriteArrayList<>();
  private MetadataImage image = MetadataImage.EMPTY;
  private UUID topic = new UUID(0, 0);

  @BeforeEach
  void start() throws Exception {
    log.setLevel(level);
    log.add(new ConfigRecord(ConfigResource.CLUSTER, TopicConfigs.MIN_INSYNC_REPLICAS, "1"));
    hosts.add(TestHost.withCleaners(root, new InProcessCalls(this::broker),
        List.of(FaultyLogDirectory.over(first, faults), second)));
    hosts.add(new TestHost(root, 2, log.image().broker(2).orElseThrow().brokerEpoch(), new InProcessCalls(this::broker),
        List.of(new MemoryDisk(new UUID(2, 2)))));
  }

  @AfterEach
  void stop() {
    faults.storage(StorageFaults.NONE);
    hosts.forEach(TestHost::close);
    hosts.forEach(host -> assertThat(host.failures).isEmpty());
  }

  private static <T> CompletableFuture<T> onVirtualThread(Supplier<CompletableFuture<T>> request) {
    return CompletableFuture.supplyAsync(request, Thread::startVirtualThread).thenCompose(response -> response);
  }

  private ReplicaManager broker(int id) {
    return hosts.get(id - 1).manager;
  }

  private void createTopic(int leader, Integer... replicas) {
    topic = log.create("t", 2 * WRITERS, replicas);
    for (int partition = 0; partition < 2 * WRITERS; partition++) {
      log.change(topic, partition, List.of(replicas), leader);
    }
    applyMetadata();
  }

  private void applyMetadata() {
    MetadataDelta delta = MetadataDelta.between(image, log.image());
    hosts.forEach(host -> host.manager.metadata().onDelta(delta));
    image = delta.image();
  }

  private List<TopicIdPartition> in(MemoryDisk disk) {
    return IntStream.range(0, 2 * WRITERS).mapToObj(number -> new TopicIdPartition(topic, number)).filter(disk::holds)
        .toList();
  }

  private CompletableFuture<AppendOutcome> append(int broker, TopicIdPartition partition) {
    BatchBuilder batch = new BatchBuilder(1_000);
    batch.add(System.currentTimeMillis(), null, new byte[100], List.of());
    return onVirtualThread(() -> broker(broker).append(partition, batch.build(), -1, 30_000));
  }

  private ReadOutcome read(TopicIdPartition partition) {
    return onVirtualThread(() -> broker(1).read(partition, OffsetSpec.earliest(), Isolation.READ_COMMITTED, 1_000, 1, 0,
        HeldMemory.unlimited()))
        .join();
  }

  /**
   * Hangs the first directory and produces to each of its partitions. Returns when the writes are blocked in the locks
   * of their replicas.
   */
  private List<CompletableFuture<AppendOutcome>> hang(int leader) {
    faults.storage(new StorageFaults(false, 0, 0, false, false, HUNG));
    List<CompletableFuture<AppendOutcome>> writes = in(first).stream().map(one -> append(leader, one)).toList();
    // A leader has a writer for each partition; a follower writes to a directory with one thread.
    long expected = leader == 1 ? writes.size() : 1;
    await().atMost(PATIENCE).until(() -> faults.blockedWrites() > 0
        && broker(1).hosted().stream().filter(replica -> replica.dir().id().equals(HUNG))
            .filter(replica -> !replica.lock().tryRun(() -> {})).count() >= expected);
    return writes;
  }

  private void letTheStallGrowLong() {
    hosts.getFirst().firstDirectoryAheadMs.addAndGet(DirectoryIo.LONG_STALL_MS);
  }

  private void assertAcknowledgedAfterRecovery(List<CompletableFuture<AppendOutcome>> writes) {
    assertThat(writes).isNotEmpty().noneMatch(CompletableFuture::isDone);
    faults.storage(StorageFaults.NONE);
    writes.forEach(write -> assertThat(write.join()).isInstanceOf(AppendOutcome.Ok.class));
  }

  @Test
  void aNewLeaderEndsTheWaitsAndTheCoordinatorsWriteWhileTheDiskIsStillHung() {
    createTopic(1, 1, 2);
    TopicIdPartition id = in(first).getFirst();
    Leadership leadership = Objects.requireNonNull(broker(1).leadership(id));
    CompletableFuture<Boolean> commit = leadership.committed(100);
    hang(1);
    BatchBuilder batch = new BatchBuilder(100);
    batch.add(System.currentTimeMillis(), null, new byte[1], List.of());
    CompletableFuture<Long> write =
        CompletableFuture.supplyAsync(() -> leadership.append(batch.build()), Thread::startVirtualThread);
    letTheStallGrowLong();
    assertThat(commit).isNotDone();

    log.change(topic, id.partition(), List.of(2), 2);
    applyMetadata();

    assertThat(commit.join()).isFalse();
    assertThatThrownBy(write::join).cause().isInstanceOfSatisfying(OttlaException.class,
        failure -> assertThat(failure.code()).isEqualTo(ErrorCode.INDETERMINATE));
    assertThat(leadership.committed(1).join()).isFalse();
    assertThat(leadership.highWatermark()).isZero();
    assertThat(broker(1).leadership(id)).isNull();
    assertThat(broker(1).counts().leaders()).isEqualTo(2 * WRITERS - 1);
    assertThat(broker(1).hungDirectories()).hasSize(1);
  }

  @Test
  void aUsageReportOmitsTheReplicasOfTheHungDirectory() {
    createTopic(1, 1);
    List<CompletableFuture<AppendOutcome>> writes = hang(1);
    letTheStallGrowLong();

    assertThat(UsageReporter
        .report(broker(1), new UsageMessages.UsageRequest("c1", 1, UsageMessages.Detail.REPLICAS, null)).replicas())
        .extracting(replica -> new TopicIdPartition(topic, replica.partition()))
        .containsExactlyInAnyOrderElementsOf(in(second));
    assertAcknowledgedAfterRecovery(writes);
  }

  @Test
  void blockedWritersLeaveTheCarriersToOtherRequests() {
    createTopic(1, 1);
    List<CompletableFuture<AppendOutcome>> writes = hang(1);

    TopicIdPartition healthy = in(second).getFirst();
    assertThat(append(1, healthy).join()).isInstanceOf(AppendOutcome.Ok.class);
    assertThat(read(healthy)).isInstanceOfSatisfying(ReadOutcome.Ok.class,
        found -> assertThat(found.batches().remaining()).isPositive());
    assertThat(onVirtualThread(() -> CompletableFuture.completedFuture(broker(1).counts())).join().leaders())
        .isEqualTo(2 * WRITERS);
    assertAcknowledgedAfterRecovery(writes);
  }

  @Test
  void aLeaderWithAHungDirectoryStillReplicatesItsOtherDirectory() {
    createTopic(1, 1, 2);
    List<CompletableFuture<AppendOutcome>> writes = hang(1);
    // A new leader epoch on the follower's side makes it name the blocked partitions in its next request.
    MetadataImage before = image;
    in(first).forEach(one -> log.change(topic, one.partition(), List.of(1, 2), 1));
    broker(2).metadata().onDelta(MetadataDelta.between(before, log.image()));

    for (int round = 0; round < 3; round++) {
      assertThat(append(1, in(second).getFirst()).join()).isInstanceOf(AppendOutcome.Ok.class);
    }
    assertThat(writes).noneMatch(CompletableFuture::isDone);
  }

  @Test
  void aFollowerWithAHungDirectoryStillReplicatesToItsOtherDirectory() {
    createTopic(2, 2, 1);
    List<CompletableFuture<AppendOutcome>> writes = hang(2);

    for (int round = 0; round < 3; round++) {
      assertThat(append(2, in(second).getFirst()).join()).isInstanceOf(AppendOutcome.Ok.class);
    }
    assertAcknowledgedAfterRecovery(writes);
  }

  @Test
  void requestsToABlockedPartitionAreRejectedInsteadOfPilingUp() {
    createTopic(1, 1);
    hang(1);
    letTheStallGrowLong();

    TopicIdPartition blocked = in(first).getFirst();
    assertThat(append(1, blocked).join()).isInstanceOfSatisfying(AppendOutcome.Failed.class, failed -> {
      assertThat(failed.code()).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE);
      assertThat(failed.message()).contains("dir0");
    });
    assertThat(broker(1).status(false).replicas()).hasSize(2 * WRITERS);
  }

  @Test
  void metadataIsAppliedDuringTheHangAndReachesTheHungDirectoryAfterwards() {
    createTopic(1, 1);
    List<TopicIdPartition> blocked = in(first);
    hang(1);
    letTheStallGrowLong();

    log.change(topic, blocked.getFirst().partition(), List.of(1), 1);
    UUID created = log.create("new", 2, 1);
    applyMetadata();
    log.delete("t");
    applyMetadata();

    for (int number = 0; number < 2; number++) {
      assertThat(second.holds(new TopicIdPartition(created, number))).isTrue();
    }
    assertThat(in(second)).isEmpty();
    assertThat(in(first)).isEqualTo(blocked);
    faults.storage(StorageFaults.NONE);
    await().atMost(PATIENCE).until(() -> in(first).isEmpty());
  }

  /**
   * Hangs the idle first directory and applies the metadata, so that the metadata change is the first to block there.
   */
  private void applyMetadataIntoAHang() {
    faults.storage(new StorageFaults(false, 0, 0, false, false, HUNG));
    CompletableFuture<Void> applied = CompletableFuture.runAsync(this::applyMetadata,
        task -> Thread.ofPlatform().daemon().start(task));
    // The checkpoint thread may block too, so the stall grows only when the change waits for the directory.
    await().atMost(PATIENCE).until(() -> faults.blockedWrites() > 0 && Thread.getAllStackTraces().values().stream()
        .flatMap(Arrays::stream).anyMatch(frame -> frame.getClassName().equals(DirectoryTasks.class.getName())
            && frame.getMethodName().equals("await")));
    await().atMost(PATIENCE).until(() -> {
      letTheStallGrowLong();
      return applied.isDone();
    });
    applied.join();
  }

  private void awaitWritable(TopicIdPartition partition) {
    await().atMost(PATIENCE).until(() -> append(1, partition).join() instanceof AppendOutcome.Ok);
  }

  @Test
  void replicasWhoseCreationHangsAreCreatedOnceAndServeAfterTheRecovery() {
    applyMetadata();
    topic = log.create("t", 2 * WRITERS, 1);
    applyMetadataIntoAHang();
    assertThat(append(1, in(second).getFirst()).join()).isInstanceOf(AppendOutcome.Ok.class);
    broker(1).metadata().retryDeferred();

    faults.storage(StorageFaults.NONE);
    IntStream.range(0, 2 * WRITERS).forEach(number -> awaitWritable(new TopicIdPartition(topic, number)));
    assertThat(in(first)).hasSize(WRITERS).doesNotContainAnyElementsOf(in(second));
  }

  @Test
  void aDeletionDoesNotOvertakeACreationThatHangs() {
    applyMetadata();
    topic = log.create("t", 2 * WRITERS, 1);
    applyMetadataIntoAHang();
    log.delete("t");
    applyMetadata();
    assertThat(in(second)).isEmpty();

    faults.storage(StorageFaults.NONE);
    broker(1).metadata().drain();
    await().atMost(PATIENCE).until(() -> in(first).isEmpty() && broker(1).hosted().isEmpty());
    assertThat(hosts.getFirst().dirs.getFirst().manifest().replicas()).isEmpty();
  }

  @Test
  void aDeletionThatHangsDoesNotDelayLaterMetadata() {
    createTopic(1, 1);
    log.delete("t");
    applyMetadataIntoAHang();
    assertThat(in(second)).isEmpty();
    UUID created = log.create("new", 1, 1);
    applyMetadata();
    assertThat(append(1, new TopicIdPartition(created, 0)).join()).isInstanceOf(AppendOutcome.Ok.class);

    faults.storage(StorageFaults.NONE);
    await().atMost(PATIENCE).until(() -> in(first).isEmpty());
  }

  @Test
  void aLeadershipWhoseStartHangsIsNotServedAfterItHasMoved() {
    createTopic(2, 2, 1);
    TopicIdPartition blocked = in(first).getFirst();
    TopicIdPartition healthy = in(second).getFirst();
    log.change(topic, blocked.partition(), List.of(1, 2), 1);
    log.change(topic, healthy.partition(), List.of(1, 2), 1);
    applyMetadataIntoAHang();
    assertThat(append(1, healthy).join()).isInstanceOf(AppendOutcome.Ok.class);
    log.change(topic, blocked.partition(), List.of(1, 2), 2);
    applyMetadata();

    synchronized (broker(1).metadata()) { // keeps the periodic retry from applying the newer epoch
      faults.storage(StorageFaults.NONE);
      broker(1).metadata().drain();
      assertThat(broker(1).leadership(blocked)).isNull();
      assertThat(append(1, blocked).join()).isInstanceOfSatisfying(AppendOutcome.Failed.class,
          failed -> assertThat(failed.code()).isEqualTo(ErrorCode.NOT_LEADER));
    }
    // The acknowledgement needs broker 1 as a follower.
    assertThat(append(2, blocked).join()).isInstanceOf(AppendOutcome.Ok.class);
  }

  @Test
  void aCleanerThatHangsDoesNotStopCompactionInTheOtherDirectory() {
    createTopic(1, 1);
    TopicIdPartition blocked = in(first).getFirst();
    TopicIdPartition healthy = in(second).getFirst();
    log.add(new ConfigRecord(ConfigResource.topic("t"), TopicConfigs.SEGMENT_BYTES, "1024"));
    applyMetadata();
    appendOneKeyRepeatedly(blocked);
    faults.storage(new StorageFaults(false, 0, 0, false, false, HUNG));
    log.add(new ConfigRecord(ConfigResource.topic("t"), TopicConfigs.CLEANUP_POLICY, "compact"));
    applyMetadata();
    await().atMost(PATIENCE).until(() -> Thread.getAllStackTraces().entrySet().stream()
        .anyMatch(thread -> thread.getKey().getName().equals("ottla-cleaner") && Arrays.stream(thread.getValue())
            .anyMatch(frame -> frame.getMethodName().equals("clean"))));

    appendOneKeyRepeatedly(healthy);
    await().atMost(PATIENCE).until(() -> read(healthy) instanceof ReadOutcome.Ok found
        && found.batches().remaining() > 0 && found.batches().remaining() < 500);
  }

  /**
   * Appends two batches of about 1,100 bytes. The second seals the segment of the first, of which compaction keeps one
   * record.
   */
  private void appendOneKeyRepeatedly(TopicIdPartition partition) {
    for (int segment = 0; segment < 2; segment++) {
      BatchBuilder batch = new BatchBuilder(2_000);
      for (int i = 0; i < 10; i++) {
        batch.add(System.currentTimeMillis(), new byte[1], new byte[100], List.of());
      }
      assertThat(broker(1).append(partition, batch.build(), -1, 30_000).join()).isInstanceOf(AppendOutcome.Ok.class);
    }
  }
}
