package io.ottla.common.time;

/**
 * Protects a broker against a wrong wall clock by tracking a trusted time. If the clocks of a majority of brokers
 * disagree with the local clock, the majority wins. A clock jump is accepted only after it has persisted for a whole
 * period, even if all clocks jump. Until then, the current time is an interval between the trusted time and the time
 * that the clocks show.
 *
 * <p>This record is immutable and reads no clock. A wall clock is represented by its offset from the monotonic clock,
 * which changes only when the wall clock jumps.
 *
 * @param trusted the trusted offset, or {@link #NONE}
 * @param lowest the smallest offset in the current period; while no offset is trusted, the smallest offset of the
 *     timestamps assigned to records
 * @param highest the largest offset in the current period
 * @param sinceMs the monotonic time at which the current period started
 * @param others the range of the offsets of the majority's clocks
 */
public record ClockTrust(long trusted, long lowest, long highest, long sinceMs, TimeInterval others) {
  /**
   * How long a clock jump must persist before it is accepted. This is long enough to notice and correct a wrong clock,
   * and short enough for retention to resume promptly after a long downtime.
   */
  static final long PERIOD_MS = 30 * 60_000;
  /** Clocks that differ by at most this much are considered to agree. */
  public static final long NEAR_MS = 10_000;
  /** No time is trusted yet. */
  private static final long NONE = Long.MIN_VALUE / 2;
  private static final TimeInterval ANY = new TimeInterval(Long.MIN_VALUE, Long.MAX_VALUE);

  /**
   * Returns the initial state for a starting process.
   *
   * @param knownMs the time that the previous process trusted when it exited, or 0 if there is none. With 0, nothing
   *     expires until the clocks agree with each other and with the timestamps assigned to records, or have been
   *     compared for a whole period
   */
  public static ClockTrust begin(long knownMs, long monotonicMs) {
    return beginPeriod(knownMs == 0 ? NONE : knownMs - monotonicMs, monotonicMs, ANY);
  }

  private static ClockTrust beginPeriod(long trusted, long monotonicMs, TimeInterval others) {
    return new ClockTrust(trusted, Long.MAX_VALUE, Long.MIN_VALUE, monotonicMs, others);
  }

  /** Returns whether this broker has established a wall-clock time that it trusts. */
  public boolean isKnown() {
    return trusted != NONE;
  }

  /**
   * Records a timestamp that was assigned to records before this broker trusted any clock. The timestamp is tracked
   * because, if it is wrong, the records could look expired as soon as the correct time is known.
   */
  public ClockTrust given(long ms, long monotonicMs) {
    return new ClockTrust(trusted, Math.min(lowest, ms - monotonicMs), highest, sinceMs, others);
  }

  /**
   * Returns the state after a comparison of the brokers' clocks. Call it every few seconds.
   *
   * @param clocks the time that the majority of clocks showed at some point between {@code sentMs} and
   *     {@code monotonicMs}
   */
  public ClockTrust compared(TimeInterval clocks, long sentMs, long wallMs, long monotonicMs) {
    TimeInterval now = new TimeInterval(clocks.earliestMs() - monotonicMs, clocks.latestMs() - sentMs);
    long offset = now.nearestTo(wallMs - monotonicMs);
    boolean periodIsOver = monotonicMs - sinceMs >= PERIOD_MS;
    if (trusted == NONE) {
      // If two clocks differ, this broker's own clock may be the wrong one.
      boolean agreed = now.latestMs() - Math.min(now.earliestMs(), lowest) <= NEAR_MS;
      return periodIsOver || agreed
          ? beginPeriod(offset, monotonicMs, now)
          : new ClockTrust(NONE, lowest, highest, sinceMs, TimeInterval.exactly(now.latestMs()));
    }
    long low = Math.min(lowest, offset);
    long high = Math.max(highest, offset);
    return periodIsOver
        ? beginPeriod(Math.clamp(trusted, low, high), monotonicMs, now)
        : new ClockTrust(trusted, low, high, sinceMs, now);
  }

  /** Returns the trusted wall-clock time at the given monotonic time, or 0 if no time is trusted yet. */
  public long trustedAt(long monotonicMs) {
    return trusted == NONE ? 0 : trusted + monotonicMs;
  }

  /** Returns how far the wall clock is ahead of most brokers' clocks: negative if behind, and 0 if they may agree. */
  public long aheadMs(long wallMs, long monotonicMs) {
    long offset = wallMs - monotonicMs;
    return offset - others.nearestTo(offset);
  }

  /** Returns the interval that contains the current time. */
  public TimeInterval at(long wallMs, long monotonicMs) {
    long reportedMs = others.nearestTo(wallMs - monotonicMs) + monotonicMs;
    long trustedMs = trustedAt(monotonicMs);
    return new TimeInterval(Math.min(reportedMs, trustedMs), Math.max(reportedMs, trustedMs));
  }
}
