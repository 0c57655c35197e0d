package io.ottla.common.time;

/**
 * A leaky bucket that limits the I/O rate of several threads together. The time that a thread spends working counts
 * towards its pauses. Thread-safe.
 */
public final class LeakyBucket {
  /** Shorter pauses are deferred until they add up to this time, which is also the most credit that idle time gives. */
  private static final long MIN_PAUSE_MS = 20;

  private final double bytesPerMs;
  /** When the I/O that has been reported so far is within the limit. */
  private double dueMs = Double.NEGATIVE_INFINITY;

  public LeakyBucket(double bytesPerSecond) {
    this.bytesPerMs = bytesPerSecond / 1_000;
  }

  /** Records I/O, and returns for how long the caller must pause. */
  public synchronized long pauseMs(long bytes, long nowMs) {
    dueMs = Math.max(dueMs, (double) (nowMs - MIN_PAUSE_MS)) + bytes / bytesPerMs;
    return dueMs - nowMs < MIN_PAUSE_MS ? 0 : (long) (dueMs - nowMs);
  }
}
