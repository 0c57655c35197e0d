package io.ottla.broker.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import java.util.Locale;

/** Registers the metrics of the request memory budget: its usage and the number of denied allocations. */
public final class MemoryMetrics {
  /** A strong reference, because the registry references the objects that it measures only weakly. */
  private final MemoryBudget memory;

  /** Registers the time series for every {@link MemoryUse} immediately. */
  public MemoryMetrics(MeterRegistry registry, MemoryBudget memory) {
    this.memory = memory;
    Gauge.builder("ottla.request.memory.limit.bytes", this, from -> from.memory.limit())
        .description("Size of the memory budget for all requests").register(registry);
    for (MemoryUse use : MemoryUse.values()) {
      String name = use.name().toLowerCase(Locale.ROOT);
      Gauge.builder("ottla.request.memory.bytes", this, from -> from.memory.used(use)).tag("use", name)
          .description("Memory currently held by requests").register(registry);
      FunctionCounter.builder("ottla.request.memory.refused", this, from -> from.memory.refused(use)).tag("use", name)
          .description("Times that the memory budget had no space for a request or for a larger page of "
              + "records")
          .register(registry);
    }
  }
}
