package io.ottla.broker.queue.core;

import io.ottla.broker.coordinator.core.Now;
import io.ottla.formats.Backoff;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A circuit breaker with slow start for the attempts of one subscription. A response that signals overload pauses all
 * attempts. After the pause, a single attempt probes the receiver, and each further response allows one more concurrent
 * attempt. Not thread-safe.
 *
 * <p>An outage looks the same as a record that the receiver always fails. The failure that opens the breaker therefore
 * counts for its record, but the later failures of the outage do not, and each probe uses another record. After
 * {@link #MAX_OUTAGE_MS}, the pauses end and all failures count. That bounds how long such records hold up the others,
 * and lets the backlog of a receiver that is gone become dead.
 */
public final class PushThrottle {
  static final long MIN_PAUSE_MS = 1_000;
  static final Backoff BACKOFF = new Backoff(MIN_PAUSE_MS, 30_000);
  /** The limit for a pause that the receiver requests. It also limits how long one record can hold up the others. */
  static final long MAX_PAUSE_MS = 300_000;
  /** A failed record stays delayed for this time after a pause, so that the next probe prefers another record. */
  static final long MARGIN_MS = 1_000;
  private static final long MAX_ATTEMPT_MS = 30_000;
  private static final long MAX_OUTAGE_MS = 900_000;
  /** A failure after this time without any starts a new outage. It exceeds the longest {@code Retry-After}. */
  private static final long MAX_IDLE_MS = 7_200_000;

  private int window;
  /** Increases with each pause. The attempts of an earlier round say nothing about the receiver's present state. */
  private long round;
  /** The pause after the next failure without {@code Retry-After}. */
  private long backoffMs = MIN_PAUSE_MS;
  private boolean open;
  private long pauseMs;
  private long pausedUntilMs = Long.MIN_VALUE;
  /** The duration of this outage. A time without attempts counts as one pause at most. */
  private long outageMs;
  private long lastFailureMs;

  public record Attempt(long round, long startedMs) {}

  public enum Kind {
    /** The attempt is one of those that the record's schedule allows. */
    SCHEDULED,
    /** The attempt was in progress when a pause started, and does not count. */
    CONCURRENT,
    /** The attempt followed a pause, and does not count. */
    PROBE,
    /** The outage has outlasted the pauses, so the record follows its schedule until the receiver recovers. */
    LONG_OUTAGE
  }

  /** How to retry the record of a failed attempt. */
  public record Retry(Kind kind, long minDelayMs) {}

  /** @param lastFailure as an earlier coordinator has stored it; after an overload, this one starts slowly */
  public PushThrottle(@Nullable PushFailure lastFailure) {
    window = lastFailure != null && isOverload(lastFailure.status(), true) ? 1 : Integer.MAX_VALUE;
  }

  private static boolean isOverload(@Nullable Integer status, boolean hasRetryAfter) {
    return status != null && (status == 429 || status == 502 || status == 504 || (status == 503 && hasRetryAfter));
  }

  /** Returns how many attempts may be in progress. */
  public int limit(Now now) {
    return now.monotonicMs() < pausedUntilMs ? 0 : window;
  }

  /** Starts an attempt, or returns null if the limit allows no attempt in addition to those in progress. */
  public @Nullable Attempt begin(int inProgress, Now now) {
    return inProgress < limit(now) ? new Attempt(round, now.monotonicMs()) : null;
  }

  /** Returns the wall-clock end of the pause, or null unless a pause or a probe is in progress. */
  public @Nullable Long throttledUntilMs(int inProgress, Now now) {
    boolean probing = inProgress > 0 && outageMs < MAX_OUTAGE_MS;
    return open && (probing || limit(now) == 0) ? now.scheduleMs() + pausedUntilMs - now.monotonicMs() : null;
  }

  /**
   * Applies the outcome of an attempt, and returns how to retry its record if the attempt has failed.
   *
   * @param status null if there was no response
   * @param retryAfterMs the wait that the receiver has requested, or 0
   * @param suspect whether the record has also failed in an earlier outage, so that it is of no use as a probe
   * @param unsettled returns the number of tracked records that can be probes, including this one
   */
  public Retry end(Attempt attempt, @Nullable Integer status, long retryAfterMs, boolean suspect, IntSupplier unsettled,
      Now now) {
    boolean current = attempt.round() == round;
    if (open && now.monotonicMs() - lastFailureMs > MAX_IDLE_MS) {
      close();
    }
    boolean unavailable = status == null || status == 503;
    if (!isOverload(status, retryAfterMs > 0) && !(open && unavailable)) {
      if (current) {
        close();
        widen();
      }
      return new Retry(Kind.SCHEDULED, retryAfterMs);
    }
    outageMs += open ? Math.min(now.monotonicMs() - lastFailureMs, MAX_PAUSE_MS) : 0;
    lastFailureMs = now.monotonicMs();
    if (current && open && (suspect || outageMs >= MAX_OUTAGE_MS)) {
      if (status != null && status == 429) {
        window = 1;
      } else {
        widen(); // one slow attempt at a time would not get through a large backlog
      }
      return new Retry(outageMs >= MAX_OUTAGE_MS ? Kind.LONG_OUTAGE : Kind.SCHEDULED, retryAfterMs);
    }
    int records = unsettled.getAsInt();
    Kind kind = Kind.CONCURRENT;
    if (current) {
      kind = open && records > 1 ? Kind.PROBE : Kind.SCHEDULED; // a single record is not a backlog
      pause(retryAfterMs, now);
    } else if (open) {
      pausedUntilMs = Math.max(pausedUntilMs, now.monotonicMs() + Math.min(retryAfterMs, MAX_PAUSE_MS));
    }
    return new Retry(kind,
        Math.max(retryAfterMs, Math.max(0, pausedUntilMs - now.monotonicMs()) + MARGIN_MS + rotationMs(records)));
  }

  private void close() {
    open = false;
    backoffMs = MIN_PAUSE_MS;
    outageMs = 0;
  }

  private void widen() {
    window += window < Integer.MAX_VALUE ? 1 : 0;
  }

  private void pause(long retryAfterMs, Now now) {
    pauseMs = retryAfterMs > 0 ? Math.clamp(retryAfterMs, MIN_PAUSE_MS, MAX_PAUSE_MS) : backoffMs;
    backoffMs = BACKOFF.nextMs(backoffMs);
    pausedUntilMs = now.monotonicMs() + pauseMs;
    open = true;
    window = 1;
    round++;
  }

  /**
   * Returns how long a failed record yields to the others. The lowest available offset is delivered first, so a fixed
   * time would let a few records that always fail take all probes. The time grows with the outage, until it allows one
   * probe for each other record or reaches the end of the pauses.
   */
  private long rotationMs(int unsettled) {
    return Math.min(Math.clamp(MAX_OUTAGE_MS - outageMs, 0, outageMs),
        Math.max(0, unsettled - 1) * (pauseMs + MAX_ATTEMPT_MS + MARGIN_MS));
  }
}
