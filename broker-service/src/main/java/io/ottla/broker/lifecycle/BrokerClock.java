package io.ottla.broker.lifecycle;

import java.util.Collection;
import java.util.function.LongSupplier;

import io.ottla.common.time.ClockTrust;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.time.TimeInterval;

/**
 * This broker's clocks: the monotonic one, by which all protocols go, and the time for records, which is the wall
 * clock's as far as {@link ClockTrust} believes it. Any thread.
 */
public class BrokerClock implements MonotonicClock {
  private final MonotonicClock monotonic;
  private final LongSupplier wall;
  private volatile ClockTrust trust;

  /**
   * @param wall milliseconds since 1970
   * @param noted the log directories, which know what was believed when they were last in use
   */
  public BrokerClock(MonotonicClock monotonic, LongSupplier wall, Collection<DirectoryState> noted) {
    this.monotonic = monotonic;
    this.wall = wall;
    long nowMs = monotonic.millis();
    long knownMs = noted.stream().mapToLong(DirectoryState::notedTime).max().orElse(0);
    ClockTrust begun = ClockTrust.begin(knownMs, nowMs);
    boolean mayHaveRecords = noted.stream().anyMatch(directory -> !directory.replicas().isEmpty());
    this.trust = begun.isKnown() || !mayHaveRecords ? begun : begun.given(0, nowMs);
  }

  @Override
  public long millis() {
    return monotonic.millis();
  }

  /** What the wall clock says, true or not. */
  long wallMs() {
    return wall.getAsLong();
  }

  /** How far the wall clock is ahead of most brokers', behind them if negative; 0 while they may agree. */
  public long aheadMs() {
    return trust.aheadMs(wall.getAsLong(), monotonic.millis());
  }

  /** The time to go on from after a restart. */
  public long believedMs() {
    return trust.believedAt(monotonic.millis());
  }

  /** What time it is: what is old by the earliest may be deleted. */
  public TimeInterval now() {
    return trust.at(wall.getAsLong(), monotonic.millis());
  }

  /**
   * The time that a leader gives records, and compares theirs with: in doubt the latest, or they would be deleted too
   * early.
   */
  public long forRecords() {
    return trust.isKnown() ? latestMs() : firstMs();
  }

  /** The time for records while none is believed, which must remember it. */
  private synchronized long firstMs() {
    long ms = latestMs();
    if (!trust.isKnown()) {
      trust = trust.given(ms, monotonic.millis());
    }
    return ms;
  }

  private long latestMs() {
    long wallMs = wall.getAsLong();
    long latestMs = trust.at(wallMs, monotonic.millis()).latestMs();
    return Math.abs(latestMs - wallMs) <= ClockTrust.NEAR_MS ? wallMs : latestMs;
  }

  /** The active controller compared the brokers' clocks after {@code sentMs}. One thread. */
  synchronized void compared(TimeInterval clocks, long sentMs) {
    trust = trust.compared(clocks, sentMs, wall.getAsLong(), monotonic.millis());
  }
}
