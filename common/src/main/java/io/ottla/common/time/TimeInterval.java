package io.ottla.common.time;

/**
 * The uncertainty interval for the current time, in milliseconds since the epoch.
 *
 * @param earliestMs the lower bound: the time is definitely at least this
 * @param latestMs the upper bound: the time is definitely at most this
 */
public record TimeInterval(long earliestMs, long latestMs) {
  /** Returns an interval without uncertainty, for a trusted clock. */
  public static TimeInterval exactly(long ms) {
    return new TimeInterval(ms, ms);
  }

  long nearestTo(long ms) {
    return Math.clamp(ms, earliestMs, latestMs);
  }
}
