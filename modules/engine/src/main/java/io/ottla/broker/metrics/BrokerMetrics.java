package io.ottla.broker.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.broker.lifecycle.BrokerActivity;
import io.ottla.broker.lifecycle.BrokerState;
import io.ottla.broker.lifecycle.BrokerStatus;
import io.ottla.broker.lifecycle.DirectoryUse;
import io.ottla.broker.lifecycle.HealthSource;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.metadata.PartitionCounter;
import io.ottla.common.metadata.PartitionCounter.Condition;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/** Registers the broker state metrics, which are computed on each scrape. The web server counts requests. */
public final class BrokerMetrics {
  private final MeterRegistry registry;
  private final HealthSource source;
  private final BrokerView view;
  private final PartitionCounter led;

  /** Registers all meters immediately, so that every time series exists from the start of the process. */
  public BrokerMetrics(MeterRegistry registry, HealthSource source, BrokerView view, List<Path> logDirs) {
    this.registry = registry;
    this.source = source;
    this.view = view;
    this.led = new PartitionCounter(partition -> partition.leader() == view.brokerId());
    replicas("leader", BrokerStatus::leaders);
    replicas("follower", now -> now.replicas() - now.leaders());
    replicas("never_in_sync", BrokerStatus::replicasNeverInSync);
    replicas("offline", BrokerStatus::replicasOffline);
    replicas("diverged", _ -> source.divergedReplicas().size());
    led(Condition.UNDER_REPLICATED);
    led(Condition.UNDER_MIN_ISR);
    gauge("ottla.replica.lag.records.max", "Maximum follower lag in records over the partitions that this broker leads",
        HealthSource::followerLag);
    status("ottla.metadata.lag.entries", "Committed metadata entries that this broker has not applied yet",
        now -> Math.max(0, now.metadataCommitIndex() - now.appliedMetadataIndex()));
    status("ottla.metadata.applied.index", "Index of the last applied metadata entry",
        BrokerStatus::appliedMetadataIndex);
    status("ottla.log.dir.online", "1 if all log directories are online", now -> now.allLogDirsOnline() ? 1 : 0);
    status("ottla.log.dirs.offline", "Log directories that have failed since start-up",
        now -> now.logDirs().values().stream().filter(online -> !online).count());
    for (Path dir : logDirs) {
      bytes(dir, "total", DirectoryUse::totalBytes);
      bytes(dir, "free", DirectoryUse::freeBytes);
      bytes(dir, "data", DirectoryUse::dataBytes);
      FunctionCounter
          .builder("ottla.journal.corruptions", source, from -> from.use(dir.toString()).journalCorruptions())
          .tag("dir", dir.toString())
          .description("Corrupt or missing parts of a log directory's journal found at start-up; records may be lost")
          .register(registry);
    }
    status("ottla.broker.fenced", "1 if this broker is fenced", now -> now.fenced() ? 1 : 0);
    gauge("ottla.broker.degraded", "1 if the controller considers this broker much slower than the others",
        from -> from.degradedReason().isPresent() ? 1 : 0);
    gauge("ottla.log.dirs.hung", "Log directories in which a file operation has been running for 5 s",
        from -> from.hungLogDirs().size());
    gauge("ottla.log.dirs.full", "Log directories that lack disk space or inodes, or have reached a quota",
        from -> from.fullLogDirs().size());
    delayed("fetch", BrokerActivity::waitingReads);
    delayed("produce", BrokerActivity::waitingWrites);
    gauge("ottla.clock.offset.seconds", "How far the system clock is ahead of most brokers' clocks or, after it has "
        + "jumped back, of this broker's record timestamps; 0 if no difference is measurable",
        from -> from.activity().clockAheadMs() / 1_000.0);
    gauge("ottla.producers", "Idempotent producers that this broker's replicas hold in memory",
        from -> from.producers().remembered());
    FunctionCounter.builder("ottla.producer.evictions", source, from -> from.producers().evictions())
        .description("Idle producers whose state a replica moved from memory to disk").register(registry);
    FunctionCounter.builder("ottla.producer.delays", source, from -> from.producers().delays())
        .description("Batches that were rejected for a retry because active producers fill the memory limit")
        .register(registry);
    FunctionCounter.builder("ottla.produce.duplicates", source, from -> from.producers().duplicateBatches())
        .description("Duplicate batches that were acknowledged with the offsets of the originals").register(registry);
    idempotency();
    gauge("ottla.transaction.oldest.open.age.seconds",
        "Age of the oldest open transaction in the partitions that this broker leads; 0 if there is none",
        from -> from.oldestTransactionAgeMs() / 1_000.0);
    for (BrokerState state : BrokerState.values()) {
      Gauge.builder("ottla.broker.state", source, from -> from.status().state() == state ? 1 : 0)
          .description("1 for this broker's current state")
          .tag("state", state.name().toLowerCase(Locale.ROOT))
          .register(registry);
    }
  }

  private void idempotency() {
    gauge("ottla.idempotency.keys", "Idempotency keys stored by this broker's replicas",
        from -> from.producers().idempotency().keys());
    gauge("ottla.idempotency.sessions", "Producer sessions stored by this broker's replicas",
        from -> from.producers().idempotency().sessions());
    gauge("ottla.idempotency.oldest.key.age.seconds", "Age of the oldest idempotency key on this broker; 0 if there "
        + "is none", from -> from.producers().idempotency().oldestKeyAgeMs() / 1_000.0);
    FunctionCounter.builder("ottla.idempotency.replays", source, from -> from.producers().idempotency().replays())
        .description("Retried batches and lookups for which this leader found the original").register(registry);
    FunctionCounter.builder("ottla.idempotency.evictions", source, from -> from.producers().idempotency().evictions())
        .description("Idempotency keys and producer sessions that a size limit evicted before they expired")
        .register(registry);
    FunctionCounter.builder("ottla.idempotency.rejections", source, from -> from.producers().idempotency().rejections())
        .description("Batches that this leader rejected because their idempotency key or producer session did not fit "
            + "into memory")
        .register(registry);
  }

  private void replicas(String state, ToDoubleFunction<BrokerStatus> value) {
    Gauge.builder("ottla.replicas", source, from -> value.applyAsDouble(from.status())).tag("state", state)
        .description("Replicas on this broker, by state").register(registry);
  }

  /** Registers a gauge that counts this broker's leader partitions that its metadata shows in the condition. */
  private void led(Condition condition) {
    Gauge.builder("ottla.replicas", this, from -> from.led.count(from.view.image(), condition))
        .tag("state", condition.name().toLowerCase(Locale.ROOT)).description("Replicas on this broker, by "
            + "state")
        .register(registry);
  }

  private void delayed(String operation, ToDoubleFunction<BrokerActivity> value) {
    Gauge.builder("ottla.parked", source, from -> value.applyAsDouble(from.activity())).tag("operation", operation)
        .description("Delayed operations in the purgatory: reads and polls waiting for records, and batches waiting "
            + "for acks")
        .register(registry);
  }

  private void bytes(Path dir, String kind, ToDoubleFunction<DirectoryUse> value) {
    Gauge.builder("ottla.log.dir.bytes", source, from -> value.applyAsDouble(from.use(dir.toString())))
        .tag("dir", dir.toString()).tag("kind", kind)
        .description("Total and free space of a log directory's disk, and the size of its logs").register(registry);
  }

  private void status(String name, String description, ToDoubleFunction<BrokerStatus> value) {
    gauge(name, description, from -> value.applyAsDouble(from.status()));
  }

  private void gauge(String name, String description, ToDoubleFunction<HealthSource> value) {
    Gauge.builder(name, source, value).description(description).register(registry);
  }
}
