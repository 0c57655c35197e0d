package io.ottla.common.time;

/**
 * A monotonic clock in milliseconds with an arbitrary origin. All protocol timers use this clock, so wall-clock time
 * never affects a protocol. Implementations are thread-safe.
 */
@FunctionalInterface
public interface MonotonicClock {
  /** Returns the milliseconds since an arbitrary origin that is fixed for this process. */
  long millis();

  /** Returns a clock based on {@link System#nanoTime()}. */
  static MonotonicClock system() {
    long origin = System.nanoTime();
    return () -> (System.nanoTime() - origin) / 1_000_000L;
  }
}
