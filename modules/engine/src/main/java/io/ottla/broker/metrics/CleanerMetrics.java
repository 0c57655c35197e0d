package io.ottla.broker.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.broker.maintenance.CleanerStats;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** Registers the metrics of the log cleaner, which are computed on each scrape. */
public final class CleanerMetrics {
  private final MeterRegistry registry;
  private final Supplier<CleanerStats> stats;

  /** Meters hold only a weak reference to this object, so the caller must keep it. */
  public CleanerMetrics(MeterRegistry registry, Supplier<CleanerStats> stats) {
    this.registry = registry;
    this.stats = stats;
    gauge("ottla.log.cleaner.uncompacted.bytes", "Size of the segments that can be compacted and have new records",
        CleanerStats::uncompactedBytes);
    gauge("ottla.log.cleaner.max.compaction.delay.seconds",
        "Longest time by which an uncompacted record has exceeded max.compaction.lag.ms",
        now -> now.maxDelayMs() / 1_000.0);
    gauge("ottla.log.cleaner.time.since.last.run.seconds",
        "Longest time since the cleaner of a log directory checked all of its logs",
        now -> now.sinceCheckMs() / 1_000.0);
    gauge("ottla.log.cleaner.uncleanable.partitions", "Replicas whose last compaction pass failed",
        CleanerStats::uncleanable);
    gauge("ottla.log.cleaner.partitions.awaiting.replicas",
        "Partitions led by this broker that keep expired tombstones or transaction markers for another replica",
        CleanerStats::awaitingReplicas);
    counter("ottla.log.cleaner.passes", "Completed compaction passes", CleanerStats::passes);
    counter("ottla.log.cleaner.partial.passes", "Compaction passes that ended early because their key map was full",
        CleanerStats::partialPasses);
    counter("ottla.log.cleaner.io.bytes", "Bytes that count towards log.cleaner.io.max.bytes.per.second",
        CleanerStats::ioBytes);
  }

  private void gauge(String name, String description, ToDoubleFunction<CleanerStats> value) {
    Gauge.builder(name, this, from -> value.applyAsDouble(from.stats.get())).description(description)
        .register(registry);
  }

  private void counter(String name, String description, ToDoubleFunction<CleanerStats> value) {
    FunctionCounter.builder(name, this, from -> value.applyAsDouble(from.stats.get())).description(description)
        .register(registry);
  }
}
