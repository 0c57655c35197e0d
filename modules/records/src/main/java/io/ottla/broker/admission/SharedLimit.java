package io.ottla.broker.admission;

import io.ottla.common.security.Caller;
import java.util.HashMap;
import java.util.Map;

/** Limits the concurrent uses of a resource, and each authenticated user to half of them. Thread-safe. */
public class SharedLimit {
  private static final long RETRY_MS = 1_000;

  private final int max;
  private final String uses;
  private final String setting;
  private final Map<String, Integer> byUser = new HashMap<>();
  private int open;
  private long rejected;

  /**
   * @param uses the plural that the error messages use
   * @param setting the setting that changes the limit, or an empty string
   */
  public SharedLimit(int max, String uses, String setting) {
    this.max = max;
    this.uses = uses;
    this.setting = setting;
  }

  /**
   * Counts a use until {@link #release} is called.
   *
   * @throws ThrottledException if the broker or the user has reached the limit
   */
  public synchronized void acquire(Caller caller) {
    int maxOfUser = Math.max(1, max / 2);
    if (open >= max) {
      throw reject("This broker already has " + max + " " + uses + ", which is its limit"
          + (setting.isEmpty() ? "." : " (" + setting + ")."));
    }
    if (caller.limitedPrincipal() != null && byUser.getOrDefault(caller.principal(), 0) >= maxOfUser) {
      throw reject(caller.principal() + " already has " + maxOfUser + " " + uses
          + " on this broker, which is the limit for one user.");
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

  /** Returns how many uses were rejected. */
  public synchronized long rejected() {
    return rejected;
  }
}
