package io.ottla.broker.group;

/**
 * The time of a call.
 *
 * @param monotonicMs never goes back; sessions are measured with it
 * @param epochMs milliseconds since 1970, for what is stored
 * @param earliestMs the same, for what is removed with age: while the clocks are in doubt, the earliest time that it
 *     can be
 */
public record Now(long monotonicMs, long epochMs, long earliestMs) {
  /** With a clock that is right. */
  public Now(long monotonicMs, long epochMs) {
    this(monotonicMs, epochMs, epochMs);
  }
}
