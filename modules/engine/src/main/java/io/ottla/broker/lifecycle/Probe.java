package io.ottla.broker.lifecycle;

import io.ottla.common.time.MonotonicClock;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Repeats one operation, never concurrently, and keeps its latency. Thread-safe. */
final class Probe {
  private static final long INTERVAL_MS = 1_000;
  /** A slow operation is repeated sooner, so that a verdict needs many slow samples in a row. */
  private static final long SLOW_INTERVAL_MS = 100;
  private static final long NONE = Long.MAX_VALUE;

  private final Supplier<CompletableFuture<?>> operation;
  private final MonotonicClock clock;
  private long dueMs = Long.MIN_VALUE;
  /** The start of the first attempt since the last success. */
  private long waitingSinceMs = NONE;
  private long lastMs;

  /** @param operation must not block */
  Probe(Supplier<CompletableFuture<?>> operation, MonotonicClock clock) {
    this.operation = operation;
    this.clock = clock;
  }

  void startIfDue(long thresholdMs) {
    long startMs = clock.millis();
    synchronized (this) {
      if (startMs < dueMs) {
        return;
      }
      dueMs = NONE;
      waitingSinceMs = Math.min(waitingSinceMs, startMs);
    }
    // An operation that throws counts as failed.
    var _ = CompletableFuture.completedFuture(true).thenCompose(_ -> operation.get())
        .whenComplete((_, failure) -> complete(startMs, failure == null, thresholdMs));
  }

  private synchronized void complete(long startMs, boolean succeeded, long thresholdMs) {
    long nowMs = clock.millis();
    if (succeeded) {
      lastMs = nowMs - startMs;
      waitingSinceMs = NONE;
    }
    dueMs = nowMs + (succeeded && lastMs > thresholdMs ? SLOW_INTERVAL_MS : INTERVAL_MS);
  }

  /** Returns the last latency, or the time without a success if that is longer. */
  synchronized long latencyMs() {
    return waitingSinceMs == NONE ? lastMs : Math.max(lastMs, clock.millis() - waitingSinceMs);
  }
}
