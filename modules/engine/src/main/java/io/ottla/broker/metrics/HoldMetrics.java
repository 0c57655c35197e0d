package io.ottla.broker.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import java.util.Map;
import java.util.function.Supplier;

/** Publishes the topics whose retention or compaction waits for a hold on this broker. */
public final class HoldMetrics {
  private final TopicGauge gauge;
  private final Supplier<Map<String, Long>> held;

  /** @param held returns the number of held replicas by topic */
  public HoldMetrics(MeterRegistry registry, Supplier<Map<String, Long>> held) {
    this.held = held;
    this.gauge = new TopicGauge(MultiGauge.builder("ottla.log.held.partitions")
        .description("Replicas in which retention or compaction waits for a queue's unsettled records")
        .register(registry));
    refresh();
  }

  public void refresh() {
    gauge.set(held.get());
  }
}
