package io.ottla.broker.log.guard;

/**
 * A topic's limits for the idempotency keys of one partition.
 *
 * @param windowMs how long after a request its retry is recognized ({@code idempotency.window.ms})
 * @param maxKeys the maximum number of keys ({@code idempotency.max.keys})
 * @param strict whether {@code maxKeys} also applies within the minimum window, as an explicit value does
 */
public record GuardLimits(long windowMs, int maxKeys, boolean strict) {

  /** The limits of a log whose topic settings are not known yet. Only the {@link GuardBudget} applies. */
  public static final GuardLimits NONE = new GuardLimits(Long.MAX_VALUE, Integer.MAX_VALUE);

  /** Creates limits with an explicit number of keys. */
  public GuardLimits(long windowMs, int maxKeys) {
    this(windowMs, maxKeys, true);
  }
}
