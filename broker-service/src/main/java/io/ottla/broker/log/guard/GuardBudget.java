package io.ottla.broker.log.guard;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * The heap budget that the deduplication state of all logs of a broker shares. A log may use any part of it. If the
 * total is exceeded, the logs that hold the most evict entries. Thread-safe.
 */
public final class GuardBudget {

  private final long maxBytes;
  private final Set<GuardState> holders = ConcurrentHashMap.newKeySet();
  private final AtomicLong bytes = new AtomicLong();
  private final LongAdder evictions = new LongAdder();

  /**
   * @param maxBytes the limit, or {@link Long#MAX_VALUE} for none
   */
  public GuardBudget(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Returns the estimated heap usage of all logs. */
  public long bytes() {
    return bytes.get();
  }

  /** Returns the number of keys and sessions that a size limit has removed before they expired. */
  public long evictions() {
    return evictions.sum();
  }

  void evicted(int count) {
    evictions.add(count);
  }

  void resized(GuardState state, long before, long after) {
    bytes.addAndGet(after - before);
    if (after == 0) {
      holders.remove(state);
    } else if (before == 0 && maxBytes != Long.MAX_VALUE) {
      holders.add(state);
    }
  }

  /** Evicts entries until the total is within the limit. The caller must not hold the monitor of a state. */
  void enforce() {
    while (bytes.get() > maxBytes) {
      GuardState largest = null;
      for (GuardState state : holders) {
        largest = largest == null || state.bytes() > largest.bytes() ? state : largest;
      }
      if (largest == null) {
        return;
      }
      largest.shrink();
    }
  }
}
