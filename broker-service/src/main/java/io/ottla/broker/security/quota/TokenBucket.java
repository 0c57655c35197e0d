package io.ottla.broker.security.quota;

/**
 * A token bucket that refills at the quota rate and holds up to one second of tokens. The balance may go negative by up
 * to ten seconds of quota; later requests wait until it is back at zero. Not thread-safe.
 */
final class TokenBucket {
  private static final long LONGEST_MS = 10_000;
  private static final long SECOND_MS = 1_000;

  private double left;
  private long atMs;

  TokenBucket(double perSecond, long nowMs) {
    left = perSecond;
    atMs = nowMs;
  }

  /**
   * Takes tokens, unless repaying the current debt would take longer than {@code maxWaitMs}.
   *
   * @return the milliseconds to wait before proceeding
   */
  long take(double amount, long maxWaitMs, double perSecond, long nowMs) {
    left = Math.min(perSecond, left + perSecond * (nowMs - atMs) / 1000);
    atMs = nowMs;
    long waitMs = left >= 0 ? 0 : (long) Math.ceil(-left * 1000 / perSecond);
    if (waitMs <= maxWaitMs) {
      left = Math.max(left - amount, -maxDebt(perSecond));
    }
    return waitMs;
  }

  static double maxDebt(double perSecond) {
    return perSecond * LONGEST_MS / 1000;
  }

  /** Returns whether the bucket has certainly refilled, so that evicting it loses nothing. */
  boolean isFull(long nowMs) {
    return nowMs - atMs >= LONGEST_MS + SECOND_MS;
  }

  boolean isInDebt() {
    return left < 0;
  }
}
