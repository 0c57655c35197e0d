package io.ottla.broker.admission;

import io.ottla.common.security.Caller;
import java.util.HashMap;
import java.util.Map;

/** Limits the live tails of a broker, and each authenticated user to half of them. Thread-safe. */
public final class TailLimits {
  private static final long RETRY_MS = 1_000;

  private final int max;
  private final Map<String, Integer> byUser = new HashMap<>();
  private int open;
  private long rejected;

  public TailLimits(int max) {
    this.max = max;
  }

  /**
   * Counts a tail until {@link #release} is called.
   *
   * @throws ThrottledException if the broker or the user has reached the limit
   */
  public synchronized void acquire(Caller caller) {
    int maxOfUser = Math.max(1, max / 2);
    if (open >= max) {
      throw reject("This broker already has " + max + " live tails, which is its limit (http.tail.max.connections).");
    }
    if (!caller.principal().equals(Caller.ANONYMOUS) && byUser.getOrDefault(caller.principal(), 0) >= maxOfUser) {
      throw reject(caller.principal() + " already has " + maxOfUser
          + " live tails on this broker, which is the limit for one user.");
    }
    open++;
    byUser.merge(caller.principal(), 1, Integer::sum);
  }

  private ThrottledException reject(String message) {
    rejected++;
    return new ThrottledException(message, RETRY_MS);
  }

  public synchronized void release(Caller caller) {
    open--;
    byUser.computeIfPresent(caller.principal(), (_, count) -> count == 1 ? null : count - 1);
  }

  public int max() {
    return max;
  }

  /** Returns how many tails were rejected. */
  public synchronized long rejected() {
    return rejected;
  }
}
