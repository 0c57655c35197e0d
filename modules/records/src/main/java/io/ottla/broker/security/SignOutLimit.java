package io.ottla.broker.security;

import io.ottla.broker.admission.ThrottledException;
import io.ottla.common.time.MonotonicClock;
import java.util.HashMap;
import java.util.Map;

/**
 * A fixed-window rate limit on the sign-outs that a broker stores. Each is a write to the metadata log for which the
 * user needs no permission. Thread-safe.
 */
public final class SignOutLimit {
  static final long WINDOW_MS = 60_000;
  static final int MAX_PER_USER = 10;
  static final int MAX_USERS = 500;

  private final MonotonicClock clock;
  private final Map<String, Integer> counts = new HashMap<>();
  private long windowEndMs = Long.MIN_VALUE;

  public SignOutLimit(MonotonicClock clock) {
    this.clock = clock;
  }

  /** Counts a sign-out, or throws {@link ThrottledException} if the user or the broker has reached its limit. */
  public synchronized void admit(String user) {
    long nowMs = clock.millis();
    if (nowMs >= windowEndMs) {
      counts.clear();
      windowEndMs = nowMs + WINDOW_MS;
    }
    int count = counts.getOrDefault(user, 0);
    if (count == MAX_PER_USER || (count == 0 && counts.size() == MAX_USERS)) {
      throw new ThrottledException("In one minute, a broker stores at most " + MAX_PER_USER
          + " sign-outs of a user, for at most " + MAX_USERS + " users.", windowEndMs - nowMs);
    }
    counts.put(user, count + 1);
  }
}
