package io.ottla.broker.security.quota;

import io.ottla.common.security.Caller;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.security.SecurityImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The token buckets of this broker's users. A user without a quota of some kind gets a bucket of its own at the default
 * rate. Thread-safe.
 */
public final class Quotas {
  /** The quota on the bytes per second of produce requests. */
  public static final String PRODUCE = "producer_byte_rate";
  /** The quota on the bytes per second of fetch and poll responses. */
  public static final String CONSUME = "consumer_byte_rate";
  /** The quota on requests per second. */
  public static final String REQUESTS = "request_rate";

  /** The maximum number of buckets. A bound is needed because a token issuer can assert any number of users. */
  static final int MAX_BUCKETS = 10_000;

  private record Use(String principal, String key) {}

  private final Map<Use, TokenBucket> buckets = new ConcurrentHashMap<>();

  /**
   * Charges an amount to the caller's bucket, unless the required wait exceeds {@code maxWaitMs}.
   *
   * @return the milliseconds to wait before proceeding; if this exceeds {@code maxWaitMs}, nothing was charged
   */
  public long use(SecurityImage limits, Caller caller, String key, double amount, long maxWaitMs, long nowMs) {
    Double perSecond = limit(limits, caller, key);
    if (perSecond == null) {
      return 0;
    }
    Use use = new Use(caller.principal(), key);
    TokenBucket bucket = buckets.get(use);
    if (bucket == null) {
      evict(nowMs);
      bucket = buckets.computeIfAbsent(use, _ -> new TokenBucket(perSecond, nowMs));
    }
    synchronized (bucket) {
      return bucket.take(amount, maxWaitMs, perSecond, nowMs);
    }
  }

  /** Returns how much the caller's quota allows in this time, or {@link Long#MAX_VALUE} without a limit. */
  public static long allowance(SecurityImage limits, Caller caller, String key, long ms) {
    Double perSecond = limit(limits, caller, key);
    return perSecond == null ? Long.MAX_VALUE : (long) Math.ceil(perSecond * ms / 1000);
  }

  /** If there are too many buckets, evicts the tenth of them that would be full first. */
  private synchronized void evict(long nowMs) {
    if (buckets.size() < MAX_BUCKETS) {
      return;
    }
    List<Map.Entry<Use, Double>> waits = new ArrayList<>();
    buckets.forEach((use, bucket) -> {
      synchronized (bucket) {
        waits.add(Map.entry(use, bucket.msUntilFull(nowMs)));
      }
    });
    waits.sort(Map.Entry.comparingByValue());
    waits.subList(0, MAX_BUCKETS / 10).forEach(wait -> buckets.remove(wait.getKey()));
  }

  int bucketCount() {
    return buckets.size();
  }

  /** Returns the user's quota per second, or null if the user has no limit. */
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
