package io.ottla.broker.queue.core;

import org.jspecify.annotations.Nullable;

/**
 * The token bucket for the requests of one subscription. It holds a tenth of a second's tokens, and at least one, so
 * the requests are spread evenly and an idle time allows no large burst. Each method takes the current limit, or null
 * if there is none. Not thread-safe.
 */
public final class PushRate {
  /** The balance is kept in thousandths of a token, so that a limit per second is also the refill per millisecond. */
  private static final long TOKEN = 1_000;
  private static final long BURST_MS = 100;

  private boolean limited;
  private long balance;
  private long refilledMs;

  /** Returns how many requests may start now. */
  public int available(@Nullable Integer perSecond, long nowMs) {
    if (perSecond == null) {
      limited = false;
      return Integer.MAX_VALUE;
    }
    long capacity = Math.ceilDiv(perSecond * BURST_MS, TOKEN) * TOKEN;
    balance = limited ? Math.min(capacity, balance + (nowMs - refilledMs) * perSecond) : capacity;
    refilledMs = nowMs;
    limited = true;
    return (int) (balance / TOKEN);
  }

  /** Takes up to this many tokens, and returns their number. */
  public int take(int wanted, @Nullable Integer perSecond, long nowMs) {
    int taken = Math.min(wanted, available(perSecond, nowMs));
    balance -= limited ? taken * TOKEN : 0;
    return taken;
  }

  /** Returns the time until the next request may start. */
  public long waitMs(@Nullable Integer perSecond, long nowMs) {
    return available(perSecond, nowMs) > 0 || perSecond == null ? 0 : Math.ceilDiv(TOKEN - balance, perSecond);
  }
}
