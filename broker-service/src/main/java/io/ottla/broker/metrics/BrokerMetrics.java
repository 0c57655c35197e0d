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

/**
 * Registers what a broker knows of itself; values are read when they are asked for. Counts of requests come from the
 * web server.
 */
public final class BrokerMetrics {
  private final MeterRegistry registry;
  private final HealthSource source;
  private final BrokerView view;
  private final PartitionCounter led;

  /** Registers everything at once, so that no series begins later than the process. */
  public BrokerMetrics(MeterRegistry registry, HealthSource source, BrokerView view, List<Path> logDirs) {
    this.registry = registry;
    this.source = source;
    this.view = view;
    this.led = new PartitionCounter(partition -> partition.leader() == view.brokerId());
    replicas("leader", BrokerStatus::leaders);
    replicas("follower", now -> now.replicas() - now.leaders());
    replicas("never_in_sync", BrokerStatus::replicasNeverInSync);
    replicas("offline", BrokerStatus::replicasOffline);
    led(Condition.UNDER_REPLICATED);
    led(Condition.UNDER_MIN_ISR);
    gauge("ottla.replica.lag.records.max", "Records that the last follower of a partition led here has yet to get",
        HealthSource::followerLag);
    status("ottla.metadata.lag.entries", "Metadata entries known to be committed but not applied here",
        now -> Math.max(0, now.metadataCommitIndex() - now.appliedMetadataIndex()));
    status("ottla.metadata.applied.index", "Last metadata entry applied", BrokerStatus::appliedMetadataIndex);
    status("ottla.log.dir.online", "1 while all log directories can be used", now -> now.allLogDirsOnline() ? 1 : 0);
    status("ottla.log.dirs.offline", "Log directories that failed since the start",
        now -> now.logDirs().values().stream().filter(online -> !online).count());
    for (Path dir : logDirs) {
      bytes(dir, "total", DirectoryUse::totalBytes);
      bytes(dir, "free", DirectoryUse::freeBytes);
      bytes(dir, "data", DirectoryUse::dataBytes);
      FunctionCounter
          .builder("ottla.journal.corruptions", source, from -> from.use(dir.toString()).journalCorruptions())
          .tag("dir", dir.toString())
          .description("Corrupt or missing parts of a log directory's journal found at the start; records may be lost")
          .register(registry);
    }
    status("ottla.broker.fenced", "1 while the controllers hold this broker fenced", now -> now.fenced() ? 1 : 0);
    parked("fetch", BrokerActivity::waitingReads);
    parked("produce", BrokerActivity::waitingWrites);
    FunctionCounter.builder("ottla.group.rebalances", source, from -> from.activity().rebalances())
        .description("How often a member of a group came, went, or got other partitions, on its coordinator")
        .register(registry);
    gauge("ottla.clock.offset.seconds", "How far this broker's clock is ahead of most brokers'; 0 while they may agree",
        from -> from.activity().clockAheadMs() / 1_000.0);
    gauge("ottla.producers", "Idempotent producers remembered by the replicas hosted here",
        from -> from.producers().remembered());
    FunctionCounter.builder("ottla.produce.duplicates", source, from -> from.producers().duplicatesAnswered())
        .description("Repeated batches answered with the offsets of the originals").register(registry);
    for (BrokerState state : BrokerState.values()) {
      Gauge.builder("ottla.broker.state", source, from -> from.status().state() == state ? 1 : 0)
          .description("1 for the state this broker is in")
          .tag("state", state.name().toLowerCase(Locale.ROOT))
          .register(registry);
    }
  }

  private void replicas(String state, ToDoubleFunction<BrokerStatus> value) {
    Gauge.builder("ottla.replicas", source, from -> value.applyAsDouble(from.status())).tag("state", state)
        .description("Replicas hosted here").register(registry);
  }

  /** As this broker, the leader, sees it in the metadata. */
  private void led(Condition condition) {
    Gauge.builder("ottla.replicas", this, from -> from.led.count(from.view.image(), condition))
        .tag("state", condition.name().toLowerCase(Locale.ROOT)).description("Replicas hosted here").register(registry);
  }

  private void parked(String operation, ToDoubleFunction<BrokerActivity> value) {
    Gauge.builder("ottla.parked", source, from -> value.applyAsDouble(from.activity())).tag("operation", operation)
        .description("Reads and polls that wait at the leader for records, and batches that wait for replicas")
        .register(registry);
  }

  private void bytes(Path dir, String kind, ToDoubleFunction<DirectoryUse> value) {
    Gauge.builder("ottla.log.dir.bytes", source, from -> value.applyAsDouble(from.use(dir.toString())))
        .tag("dir", dir.toString()).tag("kind", kind)
        .description("Size of a log directory's disk, what of it is free, and what the logs take").register(registry);
  }

  private void status(String name, String description, ToDoubleFunction<BrokerStatus> value) {
    gauge(name, description, from -> value.applyAsDouble(from.status()));
  }

  private void gauge(String name, String description, ToDoubleFunction<HealthSource> value) {
    Gauge.builder(name, source, value).description(description).register(registry);
  }
}
