package io.ottla.broker.security;

import io.ottla.common.security.Caller;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.security.SecurityImage;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * What each user has used of the quotas of this broker. A user without a quota of that kind has the default one, which
 * each has for itself. Any thread.
 */
public final class Quotas {
  /** Bytes per second of requests that write. */
  public static final String PRODUCE = "producer_byte_rate";
  /** Bytes per second of answers to requests that read. */
  public static final String CONSUME = "consumer_byte_rate";
  /** Requests per second. */
  public static final String REQUESTS = "request_rate";

  /** So many uses are remembered: there is no end of users that an issuer of tokens can name. */
  static final int MOST = 10_000;

  private record Use(String principal, String key) {}

  private final Map<Use, Allowance> allowances = new ConcurrentHashMap<>();

  /**
   * Uses an amount, unless the wait for it is longer than the caller would wait.
   *
   * @return milliseconds to wait before the use; more than {@code maxWaitMs} when nothing was taken
   */
  public long use(SecurityImage limits, Caller caller, String key, double amount, long maxWaitMs, long nowMs) {
    Double perSecond = limit(limits, caller, key);
    if (perSecond == null) {
      return 0;
    }
    Use use = new Use(caller.principal(), key);
    Allowance allowance = allowances.get(use);
    if (allowance == null) {
      forget(nowMs);
      allowance = allowances.computeIfAbsent(use, _ -> new Allowance(perSecond, nowMs));
    }
    synchronized (allowance) {
      return allowance.take(amount, maxWaitMs, perSecond, nowMs);
    }
  }

  /**
   * Makes room when there is none: first those go whose allowance is whole, who lose nothing, then those who owe
   * nothing, then all.
   */
  private void forget(long nowMs) {
    if (allowances.size() < MOST) {
      return;
    }
    forget(allowance -> allowance.isWhole(nowMs));
    if (allowances.size() >= MOST) {
      forget(allowance -> !allowance.isOwed());
    }
    if (allowances.size() >= MOST) {
      allowances.clear();
    }
  }

  private void forget(Predicate<Allowance> which) {
    allowances.values().removeIf(allowance -> {
      synchronized (allowance) {
        return which.test(allowance);
      }
    });
  }

  /** How many uses are remembered. */
  int remembered() {
    return allowances.size();
  }

  /** What a user may use per second, null when there is no limit. */
  private static @Nullable Double limit(SecurityImage limits, Caller caller, String key) {
    if (limits.quotas().isEmpty()) {
      return null;
    }
    Double own = limit(limits, caller.principal().substring("User:".length()), key);
    return own == null ? limit(limits, QuotaEntity.DEFAULT, key) : own;
  }

  private static @Nullable Double limit(SecurityImage limits, String user, String key) {
    return limits.quotas().getOrDefault(new QuotaEntity(user, null, null), TreePMap.empty()).get(key);
  }
}
