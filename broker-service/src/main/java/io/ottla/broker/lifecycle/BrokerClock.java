package io.ottla.broker.lifecycle;

import java.util.Collection;
import java.util.function.LongSupplier;

import io.ottla.common.time.ClockTrust;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.time.TimeInterval;

/**
 * Provides the broker's two clocks: the monotonic clock, which all protocols use, and the time for record timestamps
 * and retention. The latter follows the wall clock to the extent that {@link ClockTrust} trusts it. Thread-safe.
 */
public class BrokerClock implements MonotonicClock {
  private final MonotonicClock monotonic;
  private final LongSupplier wall;
  private volatile ClockTrust trust;

  /**
   * @param wall milliseconds since the Unix epoch
   * @param directories the states of the log directories, which store the trusted time at which they were last in use
   */
  public BrokerClock(MonotonicClock monotonic, LongSupplier wall, Collection<DirectoryState> directories) {
    this.monotonic = monotonic;
    this.wall = wall;
    long nowMs = monotonic.millis();
    long knownMs = directories.stream().mapToLong(DirectoryState::checkpointedTime).max().orElse(0);
    ClockTrust initial = ClockTrust.begin(knownMs, nowMs);
    boolean mayHaveRecords = directories.stream().anyMatch(directory -> !directory.replicas().isEmpty());
    this.trust = initial.isKnown() || !mayHaveRecords ? initial : initial.given(0, nowMs);
  }

  @Override
  public long millis() {
    return monotonic.millis();
  }

  /** Returns the raw wall-clock time, which may be wrong. */
  long wallMs() {
    return wall.getAsLong();
  }

  /**
   * Returns how far the wall clock is ahead of the majority of brokers: negative if it is behind, and 0 if no
   * difference is measurable.
   */
  public long aheadMs() {
    return trust.aheadMs(wall.getAsLong(), monotonic.millis());
  }

  /** Returns the trusted time, which is persisted as the starting point after a restart. */
  public long trustedMs() {
    return trust.trustedAt(monotonic.millis());
  }

  /**
   * Returns an interval that contains the current time. Only data that has expired at the interval's start may be
   * deleted.
   */
  public TimeInterval now() {
    return trust.at(wall.getAsLong(), monotonic.millis());
  }

  /**
   * Returns the time that a leader assigns to records and validates their timestamps against. If the time is uncertain,
   * returns the latest possible time, so that the records are not deleted too early.
   */
  public long forRecords() {
    return trust.isKnown() ? latestMs() : firstMs();
  }

  /**
   * Returns the time for records while no time is trusted yet, and reports it to {@link ClockTrust}, which must
   * remember it.
   */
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

  /**
   * Records the active controller's comparison of the brokers' clocks, made after {@code sentMs}. Called by one thread
   * only.
   */
  synchronized void onClocksCompared(TimeInterval clocks, long sentMs) {
    trust = trust.compared(clocks, sentMs, wall.getAsLong(), monotonic.millis());
  }
}
