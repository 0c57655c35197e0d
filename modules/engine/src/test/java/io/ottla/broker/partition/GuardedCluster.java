package io.ottla.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.MetadataCatalog;
import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.heap.HeapAccount;
import io.ottla.broker.lifecycle.BrokerClock;
import io.ottla.broker.lifecycle.BrokerSession;
import io.ottla.broker.lifecycle.DirectoryState;
import io.ottla.broker.lifecycle.Leases;
import io.ottla.broker.log.Batches;
import io.ottla.broker.log.Compaction;
import io.ottla.broker.log.LogBudget;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogConfigs;
import io.ottla.broker.log.LogStore;
import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.cleaner.Cleaning;
import io.ottla.broker.log.cleaner.Cleaning.CleaningLimits;
import io.ottla.broker.log.epoch.EpochEnd;
import io.ottla.broker.log.guard.GuardBudget;
import io.ottla.broker.log.guard.GuardLimits;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.broker.log.producer.ProducerCursor;
import io.ottla.broker.replica.FetchDecision;
import io.ottla.broker.replica.FollowerFetch;
import io.ottla.broker.replica.FollowerReplica;
import io.ottla.broker.replica.LeaderReplica;
import io.ottla.broker.replica.LeaderResponse;
import io.ottla.broker.replica.PartitionReplica;
import io.ottla.broker.replica.PartitionView;
import io.ottla.broker.replica.ReplicationSettings;
import io.ottla.broker.replica.port.BrokerStates;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.RecordBatch;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.TimestampRules;
import io.ottla.common.record.WriteGuard;
import io.ottla.common.time.TimeInterval;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Three replicas of one compacted partition, with real logs on disks in memory. Nothing happens until the test calls a
 * step. All replicas stay in the ISR, so any of them can be elected.
 */
final class GuardedCluster {
  static final long NOW = Batches.NOW;
  static final List<Integer> IDS = List.of(1, 2, 3);
  private static final LogConfig CONFIG = LogConfigs
      .with(new LogConfig(700, 200, new AppendLimits(600, 1_000)), new Compaction(0, 0, 0))
      .withGuardLimits(new GuardLimits(86_400_000, 100_000));

  final MetadataLog metadata = MetadataLog.withBrokers(3);
  final LongAdder replays = new LongAdder();
  /** The clock that measures how long a file operation has been running. */
  final AtomicLong diskClockMs = new AtomicLong();
  final TopicIdPartition id;
  private final Map<Integer, Node> nodes = new TreeMap<>();
  private final List<Runnable> timeouts = new ArrayList<>();
  private final Purgatory purgatory = new Purgatory() {
    @Override
    public java.util.concurrent.Future<?> after(long delayMs, Runnable expire) {
      timeouts.add(expire);
      return new CompletableFuture<Void>();
    }
  };
  private final long keyBytes;
  private long sequence;
  private int leader = 1;

  GuardedCluster() {
    this(HeapAccount.unlimited().maximum());
  }

  /** @param keyBytes each broker's memory for idempotency keys */
  GuardedCluster(long keyBytes) {
    this.keyBytes = keyBytes;
    id = new TopicIdPartition(metadata.create("orders", 2, 1, 2, 3), 0);
    IDS.forEach(broker -> nodes.put(broker, new Node(broker, new MemoryDisk())));
    nodes.values().forEach(Node::applyMetadata);
  }

  Node node(int broker) {
    return Objects.requireNonNull(nodes.get(broker));
  }

  Node leader() {
    return node(leader);
  }

  /** Starts a new leader epoch, of which only the new leader learns immediately. */
  void elect(int broker) {
    leader = broker;
    metadata.change(id.topicId(), 0, IDS, broker);
    leader().applyMetadata();
  }

  /** Cuts a broker's power, restarts it and elects a leader. */
  void restart(int broker, Random random) {
    Node old = node(broker);
    old.replica.close();
    old.disk.losePower(random);
    nodes.put(broker, new Node(broker, old.disk));
    elect(1 + random.nextInt(3));
  }

  /** Restarts the leader with a checkpointed high watermark, and elects it again. */
  void restartLeader(long highWatermark) {
    Node old = leader();
    old.replica.close();
    nodes.put(leader, new Node(leader, old.disk, highWatermark));
    elect(leader);
  }

  /** Gives a follower an empty disk, and lets it copy the leader's log. */
  void replaceDisk(int follower) {
    node(follower).replica.close();
    nodes.put(follower, new Node(follower, new MemoryDisk()));
    elect(leader);
    replicate();
  }

  /** Commits the leader's whole log, and lets the followers learn that. */
  void replicate() {
    nodes.values().forEach(Node::applyMetadata);
    leader().replica.flusher().flush();
    long end = leader().log.logEndOffset();
    for (int round = 0; round < 3 || nodes.values().stream().anyMatch(node -> node.replica.highWatermark() < end);
        round++) {
      assertThat(round).as("rounds of replication").isLessThan(1_000);
      nodes.values().forEach(node -> node.fetch(1 << 20));
    }
  }

  void expireWaits() {
    List<Runnable> due = List.copyOf(timeouts);
    timeouts.clear();
    due.forEach(Runnable::run);
  }

  static GuardedOutcome withoutWindow(GuardedOutcome outcome) {
    return outcome instanceof GuardedOutcome.WithWindow windowed ? windowed.outcome() : outcome;
  }

  /** Builds a guarded batch of records that are given as {@code key=value}. */
  static ByteBuffer batch(WriteGuard guard, List<String> records) {
    BatchBuilder builder = new BatchBuilder(0);
    builder.guard(guard);
    builder.leaderGivesTimes();
    for (String record : records) {
      byte[] bytes = record.getBytes(StandardCharsets.UTF_8);
      builder.add(TimestampRules.NONE, Arrays.copyOf(bytes, record.indexOf('=')), bytes, List.of());
    }
    return builder.build();
  }

  /** One life of a broker. */
  final class Node implements BrokerStates {
    final PartitionLog log;
    final LocalReplica replica;
    final Partition partition;
    final GuardedPartition guarded;
    final BrokerSession session;
    /** The broker's monotonic clock, on which its lease expires. */
    long uptimeMs;
    private final int broker;
    final MemoryDisk disk;
    private MetadataImage image = MetadataImage.EMPTY;

    private Node(int broker, MemoryDisk disk) {
      this(broker, disk, 0);
    }

    private Node(int broker, MemoryDisk disk, long highWatermark) {
      this.broker = broker;
      this.disk = disk;
      LogStore store = new LogStore(disk, CONFIG.within(LogBudget.UNLIMITED
          .withGuards(new GuardBudget(HeapAccount.fixed(keyBytes), 60_000, () -> uptimeMs, () -> NOW + uptimeMs))));
      store.start();
      log = store.log(id).orElseGet(() -> store.create(new PartitionMetadata(id, "orders", new UUID(3, ++sequence))));
      log.updateConfig(CONFIG);
      BrokerClock clock = new BrokerClock(() -> uptimeMs, () -> NOW + uptimeMs, List.of());
      session = new BrokerSession(broker, 600_000, clock, () -> NOW + uptimeMs, new MetadataCatalog());
      Leases.grant(session);
      PartitionContext context = new PartitionContext(clock, session, this, true, purgatory, _ -> {}, (_, _) -> {},
          (_, e) -> fail(e), GuardedCluster::fail, new LongAdder(), new PartitionObserver() {});
      replica = new LocalReplica(id, "orders",
          new LogDir("dir", new UUID(2, broker), store, new DirectoryState(disk), List.of(),
              new DirectoryIo("dir", diskClockMs::get), "disk"),
          log,
          new PartitionReplica(broker, log, highWatermark, new ReplicationSettings(true, 10_000), (_, _) -> {}),
          context);
      partition = new Partition(replica, context);
      guarded = new GuardedPartition(partition, new GuardedPartition.Services(() -> image, replays));
    }

    void applyMetadata() {
      image = metadata.image();
      PartitionView view = PartitionView.of(image, image.topic(id.topicId()).orElseThrow(), 0,
          image.partition(id.topicId(), 0).orElseThrow());
      replica.apply(new PartitionView(view.state(), 2, view.remote(), view.remoteVerified(), view.downloading(),
          view.awaitsAdoption(), view.quorumRecovered(), view.uncleanEpoch(), view.writer()));
    }

    /** Fetches once from the leader that this broker knows, and flushes. */
    void fetch(int maxBytes) {
      FollowerReplica follower = replica.core().follower();
      Node from = follower == null ? null : node(follower.leader());
      LeaderReplica source = from == null ? null : from.replica.core().leader();
      if (follower == null || from == null || source == null) {
        return;
      }
      FollowerReplica.Position at = follower.position();
      ProducerCursor cursor = at.producers();
      if (cursor != null) {
        long committed = from.replica.highWatermark();
        replica.following()
            .onFetchResponse(new LeaderResponse(at.leaderEpoch(), at.fetchOffset(), at.lastFetchedEpoch(), committed,
                from.log.logStartOffset(), null, false, from.log.producers().page(cursor, committed, maxBytes), 0,
                cursor));
        return;
      }
      FetchDecision decision = source.onFetch(new FollowerFetch(broker, 1, ++sequence, at.incarnation(),
          at.leaderEpoch(), at.fetchOffset(), at.lastFetchedEpoch(), at.durableOffset(), at.logStartOffset()), this, 0);
      from.replica.lock().run(from.replica::settle);
      boolean trimmed =
          decision instanceof FetchDecision.Rejected(ErrorCode code, String _) && code == ErrorCode.OFFSET_TRIMMED;
      if (trimmed || !(decision instanceof FetchDecision.Rejected)) {
        EpochEnd diverged = decision instanceof FetchDecision.Diverged(EpochEnd end) ? end : null;
        replica.following()
            .onFetchResponse(new LeaderResponse(at.leaderEpoch(), at.fetchOffset(), at.lastFetchedEpoch(),
                from.replica.highWatermark(), from.log.logStartOffset(), diverged, trimmed, trimmed || diverged != null
                    ? ByteBuffer.allocate(0)
                    : from.log.reader().verified(from.log.reader().read(at.fetchOffset(), maxBytes, Long.MAX_VALUE))));
        replica.flusher().flush();
      }
    }

    void compact() {
      Cleaning.begin(log, replica.highWatermark(), TimeInterval.exactly(NOW), new CleaningLimits(1 << 20, _ -> true))
          .ifPresent(cleaning -> {
            while (cleaning.hasNext()) {
              cleaning.swap(cleaning.next().orElseThrow());
            }
            cleaning.finish();
          });
    }

    /** Returns the stored batches from an offset on. */
    List<RecordBatch> batches(long from) {
      List<RecordBatch> batches = new ArrayList<>();
      for (long offset = from; offset < log.logEndOffset(); offset = batches.getLast().nextOffset()) {
        batches
            .addAll(RecordBatches.verified(log.reader().verified(log.reader().read(offset, 1 << 20, Long.MAX_VALUE))));
      }
      return batches;
    }

    @Override
    public long brokerEpoch(int brokerId) {
      return 1;
    }

    @Override
    public boolean active(int brokerId) {
      return true;
    }
  }

  private static void fail(Throwable cause) {
    throw new IllegalStateException("a replica failed", cause);
  }
}
