package io.ottla.broker.lifecycle;

import io.ottla.common.wire.broker.HeartbeatResponse;

/**
 * Keeps a broker fenced until the controller has compared the brokers' clocks, unless the broker has recorded a time.
 * It would otherwise date records by its own clock alone, and if that clock is behind, the next leader would delete
 * them early (P47).
 *
 * <p>The controller needs the clocks of most brokers, which may never return. Every running broker reports its
 * clock within one session timeout, so the wait ends when one active controller has responded for that long. Not
 * thread-safe.
 */
final class FirstComparison {
  private final long sessionMs;
  private boolean awaited;
  private long term = -1;
  private long termSinceMs;

  FirstComparison(boolean knowsTheTime, long sessionMs) {
    this.awaited = !knowsTheTime;
    this.sessionMs = sessionMs;
  }

  boolean isAwaited() {
    return awaited;
  }

  /** Returns whether this response has ended the wait. */
  boolean onResponse(HeartbeatResponse response, long nowMs) {
    if (response.term() != term) {
      term = response.term();
      termSinceMs = nowMs;
    }
    boolean ends = awaited && (response.clocks() != null || nowMs - termSinceMs >= sessionMs);
    awaited &= !ends;
    return ends;
  }
}
