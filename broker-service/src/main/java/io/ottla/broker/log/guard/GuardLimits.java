package io.ottla.broker.log.guard;

/**
 * A topic's limits for the idempotency keys of one partition.
 *
 * @param windowMs how long after a request its retry is recognized ({@code idempotency.window.ms})
 * @param maxKeys the maximum number of keys ({@code idempotency.max.keys})
 */
public record GuardLimits(long windowMs, int maxKeys) {

  /** The limits of a log whose topic settings are not known yet. Only the {@link GuardBudget} applies. */
  public static final GuardLimits NONE = new GuardLimits(Long.MAX_VALUE, Integer.MAX_VALUE);
}
