package io.ottla.common.process;

import io.ottla.formats.Backoff;

/**
 * The state machine behind {@link ProcessWatch}. From the results of connection attempts, it decides whether a process
 * has exited and when to try again. It reads no clock: all times are arguments, in monotonic milliseconds. This class
 * is not thread-safe.
 */
public final class RefusalTracker {
  private static final long UNPROVEN_PAUSE_MS = 50;
  private static final Backoff BACKOFF = new Backoff(100, 2_000);
  /** If several connections in a row are lost within this time, reconnecting is delayed. */
  private static final long SHORT_LIFE_MS = 1_000;
  private static final int SHORT_LIVES_FREE = 3;
  private static final Backoff SHORT_LIFE_BACKOFF = new Backoff(10, 500);
  private static final int MAX_SHORT_LIVES = 30;
  private static final long NONE = Long.MIN_VALUE;

  private final long confirmMs;
  private final long unprovenMs;
  private boolean proven;
  private long refusingSinceMs = NONE;
  private long pauseMs = BACKOFF.firstMs();
  private int shortLives;

  /**
   * @param confirmMs how long a previously connected process must refuse connections before it counts as gone
   * @param unprovenMs the same duration for a process that has never been connected
   */
  public RefusalTracker(long confirmMs, long unprovenMs) {
    this.confirmMs = confirmMs;
    this.unprovenMs = Math.max(confirmMs, unprovenMs);
  }

  /** The conclusion drawn from a connection attempt. */
  public sealed interface Verdict {
    /** Returns the delay before the next attempt, in milliseconds. */
    long pauseMs();

    /** The process has exited, which was first observed at {@code observedMs}. */
    record Gone(long observedMs, long pauseMs) implements Verdict {}

    /** The connection was refused, but not for long enough to conclude that the process has exited. */
    record Retry(long pauseMs) implements Verdict {}

    /** The attempt was inconclusive, and earlier refusals no longer count. */
    record Unclear(long pauseMs) implements Verdict {}
  }

  public void connected() {
    proven = true;
    refusingSinceMs = NONE;
    pauseMs = BACKOFF.firstMs();
  }

  /**
   * Records the loss of a connection.
   *
   * @param livedMs how long the connection was open
   * @return the delay before reconnecting, which is zero unless connections are lost repeatedly
   */
  public long lost(long livedMs) {
    shortLives = livedMs < SHORT_LIFE_MS ? Math.min(shortLives + 1, MAX_SHORT_LIVES) : 0;
    int excess = shortLives - SHORT_LIVES_FREE;
    return excess <= 0 ? 0 : SHORT_LIFE_BACKOFF.pauseMs(excess - 1);
  }

  /** Records a connection attempt, started at {@code startMs}, in which every address refused the connection. */
  public Verdict refused(long startMs) {
    if (refusingSinceMs == NONE) {
      refusingSinceMs = startMs;
    }
    long missingMs = (proven ? confirmMs : unprovenMs) - (startMs - refusingSinceMs);
    if (missingMs > 0 || startMs == refusingSinceMs) {
      return new Verdict.Retry(Math.clamp(missingMs, 1, UNPROVEN_PAUSE_MS));
    }
    Verdict gone = new Verdict.Gone(refusingSinceMs, nextPause());
    refusingSinceMs = NONE;
    return gone;
  }

  /** Records an attempt that did not show whether a process is listening. */
  public Verdict unclear() {
    refusingSinceMs = NONE;
    return new Verdict.Unclear(nextPause());
  }

  private long nextPause() {
    long now = pauseMs;
    pauseMs = BACKOFF.nextMs(pauseMs);
    return now;
  }
}
