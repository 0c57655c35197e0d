package io.ottla.broker.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Publishes the topics whose retention or compaction waits for a hold on this broker. */
public final class HoldMetrics {
  /** The maximum number of time series. The other topics, in name order, share one extra series. */
  private static final int MAX_SERIES = 200;

  private final MultiGauge gauge;
  private final Supplier<Map<String, Long>> held;

  /** @param held returns the number of held replicas by topic */
  public HoldMetrics(MeterRegistry registry, Supplier<Map<String, Long>> held) {
    this.held = held;
    this.gauge = MultiGauge.builder("ottla.log.held.partitions")
        .description("Replicas in which retention or compaction waits for a queue's unsettled records")
        .register(registry);
    refresh();
  }

  public void refresh() {
    SortedMap<String, Long> topics = new TreeMap<>(held.get());
    List<Row<Number>> rows = new ArrayList<>();
    topics.entrySet().stream().limit(MAX_SERIES)
        .forEach(topic -> rows.add(Row.of(Tags.of("topic", topic.getKey()), topic.getValue())));
    rows.add(Row.of(Tags.of("topic", "_other"), topics.values().stream().skip(MAX_SERIES).reduce(0L, Long::sum)));
    gauge.register(rows, true);
  }
}
