package io.ottla.broker.runtime;

import io.ottla.formats.Backoff;

/** Exponential back-off for a fetcher: the delay doubles from an initial value up to 1 s. Not thread-safe. */
final class FetchBackoff {

  static final long FIRST_MS = 100;
  static final long MAX_MS = 1_000;
  private static final Backoff DOUBLING = new Backoff(1, MAX_MS);

  private long nextMs;

  long next(long firstMs) {
    long now = nextMs == 0 ? firstMs : nextMs;
    nextMs = DOUBLING.nextMs(now);
    return now;
  }

  void reset() {
    nextMs = 0;
  }
}
