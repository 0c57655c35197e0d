package io.ottla.broker.security.quota;

/**
 * A token bucket that refills at the quota rate and holds up to one second of tokens. The balance may go negative by
 * any amount; later requests wait until it is back at zero. Not thread-safe.
 */
final class TokenBucket {
  private double left;
  private double perSecond;
  private long atMs;

  TokenBucket(double perSecond, long nowMs) {
    this.perSecond = perSecond;
    left = perSecond;
    atMs = nowMs;
  }

  /**
   * Takes tokens, unless repaying the current debt would take longer than {@code maxWaitMs}.
   *
   * @return the milliseconds to wait before proceeding
   */
  long take(double amount, long maxWaitMs, double currentPerSecond, long nowMs) {
    perSecond = currentPerSecond;
    left = Math.min(perSecond, left + perSecond * (nowMs - atMs) / 1000);
    atMs = nowMs;
    long waitMs = left >= 0 ? 0 : (long) Math.ceil(-left * 1000 / perSecond);
    if (waitMs <= maxWaitMs) {
      left -= amount;
    }
    return waitMs;
  }

  /** Returns the time until the bucket is full. Evicting the bucket forgives that much of the quota. */
  double msUntilFull(long nowMs) {
    return Math.max(0, (perSecond - left) * 1000 / perSecond - (nowMs - atMs));
  }
}
