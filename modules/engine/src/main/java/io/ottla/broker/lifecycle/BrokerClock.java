package io.ottla.broker.lifecycle;

import java.util.Collection;
import java.util.function.LongSupplier;

import io.ottla.common.time.ClockTrust;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.time.TimeInterval;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the broker's two clocks: the monotonic clock for all protocols, and the time for record timestamps and
 * retention. The latter follows the wall clock as far as {@link ClockTrust} finds it plausible. Thread-safe.
 */
public class BrokerClock implements MonotonicClock {
  private static final Logger LOG = LoggerFactory.getLogger(BrokerClock.class);

  private final MonotonicClock monotonic;
  private final LongSupplier wall;
  private volatile ClockTrust trust;
  /** Whether the last comparison has found that records do not get the wall clock's time. Guarded by {@code this}. */
  private boolean differs;

  /**
   * @param wall milliseconds since the Unix epoch
   * @param directories the states of the log directories, each of which stores when it was last in use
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
   * Returns the wall clock's lead over the time that records get or, if they get the wall clock's time, over the
   * majority of brokers. The result is negative if the wall clock is behind, and 0 if no difference is measurable.
   */
  public long aheadMs() {
    long wallMs = wall.getAsLong();
    long recordMs = latestMs(wallMs);
    return recordMs == wallMs ? trust.aheadMs(wallMs, monotonic.millis()) : wallMs - recordMs;
  }

  /** Returns the time that {@link ClockTrust} has verified. It is persisted as the baseline for the next start. */
  public long trustedMs() {
    return trust.trustedAt(monotonic.millis());
  }

  /** Returns the bounds of the current time. Only data that has expired at the lower bound may be deleted. */
  public TimeInterval now() {
    return trust.at(wall.getAsLong(), monotonic.millis());
  }

  /**
   * Returns the time that a leader assigns to records and validates their timestamps against. If the time is uncertain,
   * returns the latest possible time, so that the records are not deleted too early.
   */
  public long forRecords() {
    return trust.isKnown() ? latestMs(wall.getAsLong()) : firstMs();
  }

  /**
   * Returns the time for delivery times, retry delays and leases, which is the time of most brokers' clocks. After a
   * backward jump, it is earlier than {@link #forRecords}. The lower bound of {@link #now} is not suitable, because
   * after every restart it lags by the downtime.
   */
  public long forSchedules() {
    long wallMs = wall.getAsLong();
    long aheadMs = trust.aheadMs(wallMs, monotonic.millis());
    return Math.abs(aheadMs) <= ClockTrust.NEAR_MS ? wallMs : wallMs - aheadMs;
  }

  /**
   * Returns the record timestamp to use while {@link ClockTrust} has no verified time yet, and reports the timestamp to
   * it, because records with a wrong timestamp could look expired once the correct time is known.
   */
  private synchronized long firstMs() {
    long ms = latestMs(wall.getAsLong());
    if (!trust.isKnown()) {
      trust = trust.given(ms, monotonic.millis());
    }
    return ms;
  }

  private long latestMs(long wallMs) {
    long latestMs = trust.at(wallMs, monotonic.millis()).latestMs();
    return Math.abs(latestMs - wallMs) <= ClockTrust.NEAR_MS ? wallMs : latestMs;
  }

  /**
   * Records the result of the active controller's comparison of all brokers' wall clocks. The comparison was made after
   * {@code sentMs}, the monotonic send time of the heartbeat. Called by one thread only.
   */
  synchronized void onClocksCompared(TimeInterval clocks, long sentMs) {
    long wallMs = wall.getAsLong();
    trust = trust.compared(clocks, sentMs, wallMs, monotonic.millis());
    logChange(wallMs - latestMs(wallMs));
  }

  private void logChange(long aheadMs) {
    if (aheadMs != 0 && !differs) {
      LOG.warn("event=clock_differs aheadMs={} reason=\"the system clock has jumped back or differs from the other "
          + "brokers' clocks, so record timestamps do not follow it\" remedy=\"correct the system clock; if it is "
          + "correct, timestamps follow it within an hour\"", aheadMs);
    } else if (aheadMs == 0 && differs) {
      LOG.info("event=clock_agrees");
    }
    differs = aheadMs != 0;
  }
}
