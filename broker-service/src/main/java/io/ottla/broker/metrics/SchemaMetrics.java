package io.ottla.broker.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ObjIntConsumer;

/** Counts the records that are rejected because of a topic's schema, with a bounded number of time series. */
public final class SchemaMetrics implements ObjIntConsumer<String> {
  private final MeterRegistry registry;
  private final Map<String, Counter> topics = new HashMap<>();
  private final Counter others;

  public SchemaMetrics(MeterRegistry registry) {
    this.registry = registry;
    this.others = counter("_other");
  }

  @Override
  public synchronized void accept(String topic, int records) {
    (topics.size() < PartitionMetrics.MAX_TOPICS ? topics.computeIfAbsent(topic, this::counter)
        : topics.getOrDefault(topic, others)).increment(records);
  }

  private Counter counter(String topic) {
    return Counter.builder("ottla.schema.rejected.records").tag("topic", topic)
        .description("Records that were not written because a value did not match the topic's schema")
        .register(registry);
  }
}
