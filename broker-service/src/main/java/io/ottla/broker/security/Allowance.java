package io.ottla.broker.security;

/**
 * How much of something may be used: it grows evenly with time, up to one second's worth. Whoever uses more than is
 * there owes it, though no more than is paid back in ten seconds, and the next has to wait until then. Not safe for
 * several threads.
 */
final class Allowance {
  private static final long LONGEST_MS = 10_000;
  private static final long SECOND_MS = 1_000;

  private double left;
  private long atMs;

  Allowance(double perSecond, long nowMs) {
    left = perSecond;
    atMs = nowMs;
  }

  /**
   * Takes an amount, unless what is owed already takes longer to pay back than the taker waits.
   *
   * @return how long to wait before the use
   */
  long take(double amount, long maxWaitMs, double perSecond, long nowMs) {
    left = Math.min(perSecond, left + perSecond * (nowMs - atMs) / 1000);
    atMs = nowMs;
    long waitMs = left >= 0 ? 0 : (long) Math.ceil(-left * 1000 / perSecond);
    if (waitMs <= maxWaitMs) {
      left = Math.max(left - amount, -perSecond * LONGEST_MS / 1000);
    }
    return waitMs;
  }

  /** Whether all is there again, as if there had never been a use. */
  boolean isWhole(long nowMs) {
    return nowMs - atMs >= LONGEST_MS + SECOND_MS;
  }

  /** Whether more was used than was there. */
  boolean isOwed() {
    return left < 0;
  }
}
