package io.ottla.broker.transaction;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.broker.transaction.TransactionCoordinators.Stats;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** Registers the metrics of this broker's transactions, which are computed on each scrape. */
public final class TransactionMetrics {
  private final MeterRegistry registry;
  private final Supplier<Stats> stats;
  private final Supplier<HangingTransactionResolver.Stats> hanging;

  /** Meters hold only a weak reference to this object, so the caller must keep it. */
  public TransactionMetrics(MeterRegistry registry, Supplier<Stats> stats,
      Supplier<HangingTransactionResolver.Stats> hanging, int maxTimeoutMs) {
    this.registry = registry;
    this.stats = stats;
    this.hanging = hanging;
    gauge("ottla.transactions.open", "Open transactions that this broker coordinates", Stats::open);
    gauge("ottla.transaction.ids",
        "Transactional ids that this broker coordinates, including the idempotency keys of atomic writes", Stats::ids);
    gauge("ottla.transaction.memory.used.bytes", "Estimated heap size of the transactional ids on this broker",
        Stats::memoryBytes);
    gauge("ottla.transaction.max.timeout.seconds", "This broker's transaction.max.timeout.ms, for alert thresholds",
        _ -> maxTimeoutMs / 1_000.0);
    String ended = "Transactions that this broker has ended as their coordinator";
    counter("ottla.transactions.ended", ended, Stats::committed, "result", "committed");
    counter("ottla.transactions.ended", ended, Stats::aborted, "result", "aborted");
    counter("ottla.transaction.timeouts",
        "Transactions that were aborted because they timed out, or because the broker of an atomic write failed",
        Stats::timedOut);
    counter("ottla.transaction.evictions",
        "Idle transactional ids and keys of atomic writes that the memory limit evicted before they expired",
        Stats::evicted);
    counter("ottla.transaction.key.rejections",
        "Atomic writes that were rejected with 429 because their idempotency key did not fit into memory",
        Stats::rejectedKeys);
    gauge("ottla.transaction.oldest.key.age.seconds",
        "Age of the oldest idempotency key of an atomic write on this broker; 0 if there is none",
        from -> from.oldestKeyAgeMs() / 1_000.0);
    hangingCounter("committed", HangingTransactionResolver.Stats::committed);
    hangingCounter("aborted", HangingTransactionResolver.Stats::aborted);
  }

  private void hangingCounter(String result, ToDoubleFunction<HangingTransactionResolver.Stats> value) {
    FunctionCounter.builder("ottla.transactions.hanging.ended", this, from -> value.applyAsDouble(from.hanging.get()))
        .description("Hanging transactions that this broker has ended as a partition's leader").tag("result", result)
        .register(registry);
  }

  private void gauge(String name, String description, ToDoubleFunction<Stats> value) {
    Gauge.builder(name, this, from -> value.applyAsDouble(from.stats.get())).description(description)
        .register(registry);
  }

  private void counter(String name, String description, ToDoubleFunction<Stats> value, String... tags) {
    FunctionCounter.builder(name, this, from -> value.applyAsDouble(from.stats.get())).description(description)
        .tags(tags).register(registry);
  }
}
