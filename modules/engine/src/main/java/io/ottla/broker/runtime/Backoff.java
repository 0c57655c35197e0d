package io.ottla.broker.runtime;

/** Exponential back-off for a fetcher: the delay doubles from an initial value up to 1 s. Not thread-safe. */
final class Backoff {

  static final long FIRST_MS = 100;
  static final long MAX_MS = 1_000;

  private long nextMs;

  long next(long firstMs) {
    long now = nextMs == 0 ? firstMs : nextMs;
    nextMs = Math.min(MAX_MS, 2 * now);
    return now;
  }

  void reset() {
    nextMs = 0;
  }
}
