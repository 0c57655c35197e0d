package io.ottla.broker.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.broker.runtime.ThrottleStats;
import java.util.function.Function;
import java.util.function.Supplier;

/** Publishes the traffic and the effective limits of the replication throttle. */
public final class ThrottleMetrics {
  private final Supplier<ThrottleStats> stats;

  public ThrottleMetrics(MeterRegistry registry, Supplier<ThrottleStats> stats) {
    this.stats = stats;
    register(registry, "sent", ThrottleStats::sent);
    register(registry, "received", ThrottleStats::received);
  }

  private void register(MeterRegistry registry, String name, Function<ThrottleStats, ThrottleStats.Direction> side) {
    FunctionCounter.builder("ottla.replica.recovery.bytes", this, from -> side.apply(from.stats.get()).bytes())
        .tag("direction", name)
        .description("Bytes of replicas being added or rebuilt that have passed the replication throttle")
        .register(registry);
    Gauge.builder("ottla.replica.recovery.limit.bytes", () -> side.apply(stats.get()).maxBytesPerSecond())
        .tag("direction", name)
        .description("Effective limit of this broker's replication throttle per second; -1 for no limit")
        .register(registry);
  }
}
