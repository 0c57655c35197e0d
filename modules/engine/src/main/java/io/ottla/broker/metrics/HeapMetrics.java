package io.ottla.broker.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.ottla.broker.heap.HeapAccount;
import io.ottla.broker.heap.HeapLedger;
import io.ottla.broker.heap.HeapShare;

/** Registers the usage and the current limit of each share of the heap plan. */
public record HeapMetrics(HeapLedger heap) implements MeterBinder {
  @Override
  public void bindTo(MeterRegistry registry) {
    Gauge.builder("ottla.heap.state.limit.bytes", heap.plan()::state)
        .description("Limit for all shares of the heap plan together").register(registry);
    for (HeapShare share : HeapShare.values()) {
      HeapAccount account = heap.account(share);
      Gauge.builder("ottla.heap.share.used.bytes", account::used).tag("share", share.label())
          .description("Estimated size of the state in a share of the heap plan").register(registry);
      Gauge.builder("ottla.heap.share.limit.bytes", account::limit).tag("share", share.label())
          .description("Current limit of a share, which drops while other shares fill the total").register(registry);
    }
  }
}
