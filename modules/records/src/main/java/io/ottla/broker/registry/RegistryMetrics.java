package io.ottla.broker.registry;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.broker.runtime.BrokerView;

/** The metrics of the schema registry. */
public final class RegistryMetrics {
  private final Counter parses;
  private final Counter conflicts;

  public RegistryMetrics(MeterRegistry meters, BrokerView view) {
    Gauge.builder("ottla.registry.schemas", () -> view.image().registry().schemas().size())
        .description("Schema ids in the schema registry").register(meters);
    Gauge.builder("ottla.registry.size", () -> view.image().registry().bytes()).baseUnit("bytes")
        .description("Size of the schema registry, which schema.registry.max.bytes limits").register(meters);
    parses = Counter.builder("ottla.registry.cache.misses")
        .description("Registered schemas that this broker parsed because they were not in its cache").register(meters);
    conflicts = Counter.builder("ottla.registry.conflicts")
        .description("Registrations that this broker checked again because of a concurrent change").register(meters);
  }

  void cacheMiss() {
    parses.increment();
  }

  void conflict() {
    conflicts.increment();
  }
}
