package io.ottla.broker.kafka;

import io.ottla.common.time.MonotonicClock;

/**
 * Tracks the progress of the frame that is being received or sent. A frame that is being received holds memory until it
 * is complete, so a minimum data rate applies to it while other requests lack memory. At other times, any progress is
 * enough. Thread-safe.
 */
final class Transfer {
  /** How far a transfer may fall behind the minimum rate. */
  static final long GRACE_MS = 3_000;
  private static final long MIN_BYTES_PER_MS = 256;

  private final MonotonicClock clock;
  private final long timeoutMs;
  private boolean active;
  private long progressMs;
  private long deadlineMs;

  /** @param timeoutMs the longest time without any progress */
  Transfer(MonotonicClock clock, long timeoutMs) {
    this.clock = clock;
    this.timeoutMs = timeoutMs;
  }

  synchronized void start() {
    active = true;
    progressMs = clock.millis();
    deadlineMs = progressMs + GRACE_MS;
  }

  synchronized void advance(int bytes) {
    progressMs = clock.millis();
    deadlineMs = Math.clamp(deadlineMs + bytes / MIN_BYTES_PER_MS, progressMs - GRACE_MS, progressMs + GRACE_MS);
  }

  synchronized void finish() {
    active = false;
  }

  synchronized boolean isActive() {
    return active;
  }

  /** Returns the time of the last progress. */
  synchronized long progressMs() {
    return progressMs;
  }

  synchronized boolean isStalled(long nowMs, boolean memoryIsScarce) {
    return active && (nowMs - progressMs > timeoutMs || (memoryIsScarce && nowMs > deadlineMs));
  }
}
