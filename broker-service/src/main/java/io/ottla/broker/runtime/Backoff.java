package io.ottla.broker.runtime;

/** A fetcher's pauses: a first one, doubling to 1 s. One thread at a time. */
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
