package io.ottla.broker.lifecycle;

import java.util.Collection;
import java.util.function.LongSupplier;

import io.ottla.common.time.ClockTrust;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.time.TimeInterval;

/**
 * Provides the broker's two clocks: the monotonic clock for all protocols, and the time for record timestamps and
 * retention. The latter follows the wall clock as far as {@link ClockTrust} finds it plausible. Thread-safe.
 */
public class BrokerClock implements MonotonicClock {
  private final MonotonicClock monotonic;
  private final LongSupplier wall;
  private volatile ClockTrust trust;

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

  /** Returns the wall clock's lead over the majority of brokers: negative if behind, 0 if not measurable. */
  public long aheadMs() {
    return trust.aheadMs(wall.getAsLong(), monotonic.millis());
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
    return trust.isKnown() ? latestMs() : firstMs();
  }

  /**
   * Returns the record timestamp to use while {@link ClockTrust} has no verified time yet, and reports the timestamp to
   * it, because records with a wrong timestamp could look expired once the correct time is known.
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
   * Records the result of the active controller's comparison of all brokers' wall clocks. The comparison was made after
   * {@code sentMs}, the monotonic send time of the heartbeat. Called by one thread only.
   */
  synchronized void onClocksCompared(TimeInterval clocks, long sentMs) {
    trust = trust.compared(clocks, sentMs, wall.getAsLong(), monotonic.millis());
  }
}
