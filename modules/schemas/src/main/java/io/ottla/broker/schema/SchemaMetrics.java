package io.ottla.broker.schema;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.broker.metrics.PartitionMetrics;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;

/** Counts the records that are rejected because of a topic's schema, with a bounded number of time series. */
public final class SchemaMetrics implements ObjIntConsumer<String> {
  private final MeterRegistry registry;
  private final Predicate<String> exists;
  private final Map<String, Counter> topics = new HashMap<>();
  private final Counter others;

  /** @param exists whether a topic still exists; a deleted topic gives up its series when another topic needs one */
  public SchemaMetrics(MeterRegistry registry, Predicate<String> exists) {
    this.exists = exists;
    this.registry = registry;
    this.others = counter("_other");
  }

  @Override
  public synchronized void accept(String topic, int records) {
    if (!topics.containsKey(topic)) {
      topics.keySet().stream().filter(exists.negate()).toList()
          .forEach(deleted -> registry.remove(Objects.requireNonNull(topics.remove(deleted))));
    }
    (topics.size() < PartitionMetrics.MAX_TOPICS ? topics.computeIfAbsent(topic, this::counter)
        : topics.getOrDefault(topic, others)).increment(records);
  }

  private Counter counter(String topic) {
    return Counter.builder("ottla.schema.rejected.records").tag("topic", topic)
        .description("Records that were not written because a value did not match the topic's schema")
        .register(registry);
  }
}
