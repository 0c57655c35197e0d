package io.ottla.broker.transaction.sim;

import io.ottla.broker.catalog.MetadataCatalog;
import io.ottla.broker.lifecycle.BrokerClock;
import io.ottla.broker.lifecycle.BrokerSession;
import io.ottla.broker.lifecycle.DirectoryState;
import io.ottla.broker.lifecycle.Leases;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogStore;
import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.cleaner.Cleaning;
import io.ottla.broker.log.cleaner.Cleaning.CleaningLimits;
import io.ottla.broker.log.epoch.EpochEnd;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.broker.log.producer.ProducerCursor;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.partition.LogDir;
import io.ottla.broker.partition.Partition;
import io.ottla.broker.partition.PartitionContext;
import io.ottla.broker.partition.PartitionObserver;
import io.ottla.broker.partition.Purgatory;
import io.ottla.broker.replica.FetchDecision;
import io.ottla.broker.replica.FollowerFetch;
import io.ottla.broker.replica.FollowerReplica;
import io.ottla.broker.replica.LeaderReplica;
import io.ottla.broker.replica.LeaderResponse;
import io.ottla.broker.replica.PartitionReplica;
import io.ottla.broker.replica.PartitionView;
import io.ottla.broker.replica.ReplicationSettings;
import io.ottla.broker.replica.port.BrokerStates;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.time.TimeInterval;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One process lifetime of a replica: the production log, replication state machine and partition on a memory disk. */
final class SimReplica implements BrokerStates {
  private static final long ABSENCE_MS = 10;

  final int broker;
  final MemoryDisk disk;
  final LogStore store;
  final PartitionLog log;
  final LocalReplica local;
  final Partition partition;

  /** The times until which the replica gets no metadata, and neither fetches nor flushes. */
  long deafUntilMs;
  long stalledUntilMs;

  private final World world;
  private final BrokerSession session;
  private @Nullable PartitionState applied;
  private long fetches;
  /** The log end offset at which the producers without an open transaction last expired. */
  private long expiredAt;

  /** @param wake called when the replica has appended or needs a flush */
  SimReplica(World world, TopicIdPartition id, int broker, MemoryDisk disk, LogConfig config, Runnable wake) {
    this.world = world;
    this.broker = broker;
    this.disk = disk;
    store = new LogStore(disk, config);
    if (store.start().isCorrupt()) {
      world.report(Anomaly.FAILURE, id + " is corrupt after a restart of broker " + broker);
    }
    log = store.log(id)
        .orElseGet(() -> store.create(new PartitionMetadata(id, "topic", new UUID(3, world.random.nextLong()))));
    log.updateConfig(config);
    BrokerClock clock = new BrokerClock(world::nowMs, () -> world.now().epochMs(), List.of());
    session = new BrokerSession(broker, 600_000, clock, () -> world.now().epochMs(), new MetadataCatalog());
    setFenced(false);
    Purgatory purgatory = new Purgatory() {
      @Override
      public Future<?> after(long delayMs, Runnable expire) {
        world.after(delayMs, expire);
        return new CompletableFuture<Void>();
      }
    };
    PartitionContext context = new PartitionContext(clock, session, this, true, purgatory, _ -> wake.run(),
        (_, _) -> {}, (_, e) -> fail(e), SimReplica::fail, new LongAdder(), new PartitionObserver() {});
    PartitionReplica core = new PartitionReplica(broker, log, store.loadHighWatermarks().getOrDefault(id, 0L),
        new ReplicationSettings(true, 600_000), (kind, detail) -> world.report(Anomaly.FAILURE, kind + ": " + detail));
    local = new LocalReplica(id, "topic",
        new LogDir("dir", new UUID(2, broker), store, new DirectoryState(disk), List.of()), log, core, context);
    partition = new Partition(local, context);
  }

  /** Returns this replica, which has restarted on the disk of another. */
  SimReplica succeeding(SimReplica old) {
    expiredAt = old.expiredAt;
    return this;
  }

  /**
   * Returns the offset below which this replica need not recognize the retry of a batch, because its producer has
   * expired. Evictions and deleted records do not count.
   *
   * @param plain whether the batch belongs to no transaction; an open transaction prevents the expiry
   */
  long forgottenBelow(boolean plain) {
    return plain ? expiredAt : 0;
  }

  private static void fail(Throwable cause) {
    throw new IllegalStateException("a replica failed", cause);
  }

  /** Ends or renews the broker's lease from the controllers. */
  void setFenced(boolean fenced) {
    if (fenced) {
      Leases.revoke(session);
    } else {
      Leases.grant(session);
    }
  }

  boolean knows(PartitionState state) {
    return state.equals(applied);
  }

  void apply(PartitionState state) {
    if (!knows(state)) {
      applied = state;
      local.apply(new PartitionView(state, 2));
    }
  }

  boolean isFlushed() {
    return log.durableOffset() == log.logEndOffset();
  }

  /** Makes the appends durable, in the journal or in the segment. */
  void flush() {
    if (world.chance(30) && store.flushTogether(List.of(log)).isEmpty()) {
      asLeader(LeaderReplica::onFlushed);
    } else {
      local.flusher().flush();
    }
  }

  private void asLeader(Consumer<LeaderReplica> action) {
    LeaderReplica leader = local.core().leader();
    if (leader != null) {
      local.changeLog(_ -> {
        action.accept(leader);
        return true;
      });
    }
  }

  /** Fetches once from a replica, provided that both regard it as the leader. */
  void fetchFrom(SimReplica source, int maxBytes) {
    FollowerReplica.Position at = local.following().positionFor(source.broker);
    if (at == null) {
      return;
    }
    FollowerFetch fetch = new FollowerFetch(broker, 1, ++fetches, at.incarnation(), at.leaderEpoch(), at.fetchOffset(),
        at.lastFetchedEpoch(), at.durableOffset(), at.logStartOffset());
    source.asLeader(leader -> {
      ProducerCursor cursor = at.producers();
      if (cursor != null) {
        if (leader.validateFetch(fetch, this) == null) {
          expiredAt = Math.max(expiredAt, Math.min(source.expiredAt, cursor.startOffset()));
          receive(source, at, null, false, source.log.producers().page(cursor, source.local.highWatermark(), maxBytes));
        }
        return;
      }
      FetchDecision decision = leader.onFetch(fetch, this, world.nowMs());
      boolean trimmed = decision instanceof FetchDecision.Rejected(ErrorCode code, String _)
          && code == ErrorCode.OFFSET_TRIMMED;
      if (decision instanceof FetchDecision.Rejected && !trimmed) {
        return;
      }
      ByteBuffer batches = decision instanceof FetchDecision.Serve(long from) && from < source.log.logEndOffset()
          ? source.log.reader().verified(source.log.reader().read(from, maxBytes, Long.MAX_VALUE))
          : ByteBuffer.allocate(0);
      if (batches.hasRemaining()) {
        // Compaction removes the last batches of the producers that have expired at the source.
        expiredAt = Math.max(expiredAt, Math.min(source.expiredAt, source.log.cleaned().offset()));
      }
      receive(source, at, decision instanceof FetchDecision.Diverged(EpochEnd end) ? end : null, trimmed, batches);
    });
  }

  private void receive(SimReplica source, FollowerReplica.Position at, @Nullable EpochEnd diverged, boolean trimmed,
      ByteBuffer payload) {
    local.following().onFetchResponse(new LeaderResponse(at.leaderEpoch(), at.fetchOffset(), at.lastFetchedEpoch(),
        source.local.highWatermark(), source.log.logStartOffset(), diverged, trimmed, payload,
        source.log.deletion().removalHorizon(), at.producers()));
  }

  /** Compacts the log if its settings allow that. A leader waits only briefly for a replica outside the ISR. */
  void compact() {
    local.advanceRemovalHorizon(ABSENCE_MS);
    Cleaning.begin(log, local.highWatermark(), TimeInterval.exactly(world.now().epochMs()),
        new CleaningLimits(1 << 14, _ -> true)).ifPresent(cleaning -> {
          while (cleaning.hasNext()) {
            cleaning.swap(cleaning.next().orElseThrow());
          }
          cleaning.finish();
        });
  }

  /** Evicts all producers without an open transaction from memory. */
  void evictProducers() {
    world.trace(() -> log + " of broker " + broker + " evicts its producers");
    log.producers().evict(Long.MAX_VALUE);
  }

  /** Forgets all producers without an open transaction, including their markers. */
  void expireProducers() {
    world.trace(() -> log + " of broker " + broker + " expires its producers");
    log.producers().expire(Long.MAX_VALUE);
    expiredAt = Math.max(expiredAt, log.logEndOffset());
  }

  void checkpoint() {
    store.checkpointHighWatermarks(Map.of(log.id(), local.highWatermark()));
    store.checkpointRecoveryPoints();
    log.deletion().removeRetired(world.nowMs());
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
