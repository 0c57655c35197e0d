package io.ottla.broker.coordinator.core;

/**
 * The clock readings for one coordinator operation.
 *
 * @param monotonicMs monotonic time, which is used for sessions
 * @param epochMs wall-clock time in milliseconds since the epoch, which is used for stored timestamps
 * @param earliestMs the wall-clock time that is used for expiry. While the clocks are unreliable, it is a lower bound
 *     on the true time
 * @param scheduleMs the wall-clock time that is used for delivery times, retry delays and leases. After the clocks have
 *     jumped back, it is earlier than {@code epochMs}
 */
public record Now(long monotonicMs, long epochMs, long earliestMs, long scheduleMs) {
  /** Creates the readings for a reliable wall clock. */
  public Now(long monotonicMs, long epochMs) {
    this(monotonicMs, epochMs, epochMs, epochMs);
  }
}
