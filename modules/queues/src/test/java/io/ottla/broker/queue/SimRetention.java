package io.ottla.broker.queue;

import io.ottla.broker.log.Batches;
import io.ottla.broker.log.Compaction;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogConfigs;
import io.ottla.broker.log.MemoryLog;
import io.ottla.broker.log.Retention;
import io.ottla.broker.log.cleaner.Hold;
import io.ottla.broker.log.cleaner.RetentionPlan;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.Compression;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Runs the production retention, compaction and hold on real logs that mirror a simulated queue's topic, and removes
 * from that topic what they remove. The seed selects the cleanup policy and the grace period.
 */
public final class SimRetention {
  private static final long RETENTION_MS = 500;
  private static final List<String> POLICIES = List.of("delete", "compact", "compact,delete");
  /** A run lasts about 20 s, so no record outlives the last of these grace periods. */
  private static final List<Long> GRACE_MS = List.of(4_000L, 10_000L, 60_000L);

  private final SimQueueBroker broker;
  private final Random random;
  private final QueueHolds holds;
  private final long graceMs;
  private final List<MemoryLog> logs = new ArrayList<>();
  /** By partition, the timestamp of each offset that has not been removed. */
  private final List<NavigableMap<Long, Long>> timestamps = new ArrayList<>();
  private TopicIdPartition queried = new TopicIdPartition(SimQueueBroker.WORK, 0);
  private QueueHolds.@Nullable Pending pending;

  /** @param expired whether the record's grace period had ended */
  public record Removal(int partition, long offset, boolean expired) {}

  /** @param unknownReleases an injected bug: a coordinator that rejects the query counts as needing nothing */
  public SimRetention(SimQueueBroker broker, long seed, boolean unknownReleases) {
    this.broker = broker;
    this.random = new Random(~seed);
    this.holds = broker.holds((_, response) -> unknownReleases && response.isCompletedExceptionally()
        ? CompletableFuture.completedFuture(new QueueCall.Lowest(List.of(List.of(QueueCall.Position.NONE))))
        : response);
    String policy = POLICIES.get(Math.floorMod(seed, 3));
    this.graceMs = GRACE_MS.get(Math.floorMod(seed / 3, 3));
    broker.configure(TopicConfigs.CLEANUP_POLICY, policy);
    broker.setGraceMs(graceMs);
    LogConfig config = LogConfigs.with(new LogConfig(600, 100, new AppendLimits(2_000, 1_000_000)),
        new Retention(policy.contains("delete") ? RETENTION_MS : -1, -1, 0));
    for (int partition = 0; partition < SimQueueBroker.PARTITIONS; partition++) {
      logs.add(new MemoryLog(LogConfigs.with(config, policy.contains("compact") ? new Compaction(0, 0, 0) : null)));
      timestamps.add(new TreeMap<>());
    }
  }

  /** Mirrors the next offset of a partition. An offset without a visible record gets a key of its own. */
  public void appended(int partition, long offset, boolean visible) {
    String key = visible ? "key" + random.nextInt(10) : "hidden" + offset;
    logs.get(partition).log.appender().appendAsLeader(Batches.keyed(Compression.NONE, broker.timeMs, key + "=1"), 1,
        broker.timeMs);
    timestamps.get(partition).put(offset, broker.timeMs);
  }

  /** Sometimes starts a query for a hold, or ends it with the responses so far and removes what the hold permits. */
  public List<Removal> step() {
    QueueHolds.Pending query = pending;
    if (random.nextInt(15) > 0) {
      return List.of();
    }
    if (query == null) {
      queried = new TopicIdPartition(SimQueueBroker.WORK, random.nextInt(SimQueueBroker.PARTITIONS));
      pending = holds.start(List.of(queried));
      return List.of();
    }
    pending = null;
    return remove(queried.partition(), query.holds().apply(queried));
  }

  private List<Removal> remove(int partition, Hold hold) {
    MemoryLog log = logs.get(partition);
    long end = log.log.logEndOffset();
    long start = RetentionPlan.of(log.log, end, broker.timeMs, hold).apply(log.log, end);
    log.compact(hold, broker.timeMs);
    broker.topics.trim(SimTopics.WORK, partition, start);
    Set<Long> left = log.offsets();
    List<Removal> removals = new ArrayList<>();
    timestamps.get(partition).forEach((offset, timestamp) -> {
      if (!left.contains(offset)) {
        broker.topics.remove(partition, offset);
        removals.add(
            new Removal(partition, offset, broker.timeMs - timestamp > graceMs + (offset < start ? RETENTION_MS : 0)));
      }
    });
    timestamps.get(partition).keySet().retainAll(left);
    return removals;
  }
}
