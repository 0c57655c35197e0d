package io.ottla.common.fault;

/**
 * The skew injected into a node's wall clock.
 *
 * @param aheadMs how far the clock is ahead, in milliseconds; negative if it is behind
 */
public record ClockFault(long aheadMs) {
  public static final ClockFault NONE = new ClockFault(0);
}
