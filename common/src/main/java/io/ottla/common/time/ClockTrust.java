package io.ottla.common.time;

/**
 * How far a broker believes its wall clock. Where the clocks of most brokers contradict it, they are right. And a jump
 * counts only after the clocks have stood by it for a whole period, even if all of them jump; until then the time lies
 * between what was believed and what they say.
 *
 * <p>Pure and immutable. A clock is kept as its offset from the monotonic one, which changes only when that clock
 * jumps.
 *
 * @param believed the offset that is believed, or {@link #NONE}
 * @param lowest smallest offset since the period began; while none is believed, of the times that records were given
 * @param highest largest offset since the period began
 * @param sinceMs monotonic time at which the period began
 * @param others offsets of most brokers' clocks
 */
public record ClockTrust(long believed, long lowest, long highest, long sinceMs, TimeInterval others) {
  /**
   * Long enough to notice a wrong clock and to set it right, short enough for retention to come in time after a long
   * stop.
   */
  static final long PERIOD_MS = 30 * 60_000;
  /** Clocks that differ by no more agree. */
  public static final long NEAR_MS = 10_000;
  /** Nothing is known of the time yet. */
  private static final long NONE = Long.MIN_VALUE / 2;
  private static final TimeInterval ANY = new TimeInterval(Long.MIN_VALUE, Long.MAX_VALUE);

  /**
   * A process starts.
   *
   * @param knownMs the time that the last one believed when it ended; 0 if there was none: then nothing is old before
   *     the clocks agree with each other and with the time that records were given, or have been compared for a whole
   *     period
   */
  public static ClockTrust begin(long knownMs, long monotonicMs) {
    return beginPeriod(knownMs == 0 ? NONE : knownMs - monotonicMs, monotonicMs, ANY);
  }

  private static ClockTrust beginPeriod(long believed, long monotonicMs, TimeInterval others) {
    return new ClockTrust(believed, Long.MAX_VALUE, Long.MIN_VALUE, monotonicMs, others);
  }

  /** Whether a time is believed. */
  public boolean isKnown() {
    return believed != NONE;
  }

  /**
   * Records were given this time while none was believed. If it is wrong, they look old as soon as the right one is
   * known.
   */
  public ClockTrust given(long ms, long monotonicMs) {
    return new ClockTrust(believed, Math.min(lowest, ms - monotonicMs), highest, sinceMs, others);
  }

  /**
   * The clocks of the brokers were compared; to be called every few seconds.
   *
   * @param clocks what most of them said at some time between {@code sentMs} and {@code monotonicMs}
   */
  public ClockTrust compared(TimeInterval clocks, long sentMs, long wallMs, long monotonicMs) {
    TimeInterval now = new TimeInterval(clocks.earliestMs() - monotonicMs, clocks.latestMs() - sentMs);
    long offset = now.nearestTo(wallMs - monotonicMs);
    boolean periodIsOver = monotonicMs - sinceMs >= PERIOD_MS;
    if (believed == NONE) {
      // Of two clocks that differ, this broker's own may be the wrong one.
      boolean agreed = now.latestMs() - Math.min(now.earliestMs(), lowest) <= NEAR_MS;
      return periodIsOver || agreed
          ? beginPeriod(offset, monotonicMs, now)
          : new ClockTrust(NONE, lowest, highest, sinceMs, TimeInterval.exactly(now.latestMs()));
    }
    long low = Math.min(lowest, offset);
    long high = Math.max(highest, offset);
    return periodIsOver
        ? beginPeriod(Math.clamp(believed, low, high), monotonicMs, now)
        : new ClockTrust(believed, low, high, sinceMs, now);
  }

  /** The time that is believed; 0 if none is. */
  public long believedAt(long monotonicMs) {
    return believed == NONE ? 0 : believed + monotonicMs;
  }

  /** How far a clock is ahead of most brokers', behind them if negative; 0 while they may agree. */
  public long aheadMs(long wallMs, long monotonicMs) {
    long offset = wallMs - monotonicMs;
    return offset - others.nearestTo(offset);
  }

  /** What time it is. */
  public TimeInterval at(long wallMs, long monotonicMs) {
    long saidMs = others.nearestTo(wallMs - monotonicMs) + monotonicMs;
    long believedMs = believedAt(monotonicMs);
    return new TimeInterval(Math.min(saidMs, believedMs), Math.max(saidMs, believedMs));
  }
}
