package io.ottla.broker.log.guard;

import io.ottla.broker.heap.HeapAccount;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * The heap budget that the deduplication state of all logs of a broker shares. A log may use any part of it. If the
 * total is exceeded, the logs that hold the most evict entries. Thread-safe.
 */
public final class GuardBudget {

  private static final long UNLIMITED_BYTES = HeapAccount.unlimited().maximum();

  private final HeapAccount account;
  private final Set<GuardState> holders = ConcurrentHashMap.newKeySet();
  private final LongAdder evictions = new LongAdder();

  public GuardBudget(HeapAccount account) {
    this.account = account;
  }

  public static GuardBudget unlimited() {
    return new GuardBudget(HeapAccount.unlimited());
  }

  /** Returns the estimated heap usage of all logs. */
  public long bytes() {
    return account.used();
  }

  /** Returns the number of keys and sessions that a size limit has removed before they expired. */
  public long evictions() {
    return evictions.sum();
  }

  void evicted(int count) {
    evictions.add(count);
  }

  void resized(GuardState state, long before, long after) {
    account.add(after - before);
    if (after == 0) {
      holders.remove(state);
    } else if (before == 0 && account.maximum() < UNLIMITED_BYTES) {
      holders.add(state);
    }
  }

  /** Evicts entries until the total is within the limit. The caller must not hold the monitor of a state. */
  void enforce() {
    while (!account.fits(0)) {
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
