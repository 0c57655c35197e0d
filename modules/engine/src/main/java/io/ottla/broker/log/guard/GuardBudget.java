package io.ottla.broker.log.guard;

import io.ottla.broker.heap.HeapAccount;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * The heap budget that the deduplication state of all logs of a broker shares. A log may use any part of it. If the
 * budget is full, the logs that hold the most evict the keys that are older than the minimum window. If that is not
 * enough, leaders reject new keys; followers and recovery exceed the budget. Thread-safe.
 */
public final class GuardBudget {

  private static final long UNLIMITED_BYTES = HeapAccount.unlimited().maximum();
  /** The inverse of the fraction that is reserved for light users, so that one client cannot lock out all others. */
  private static final int RESERVE_DIVISOR = 32;
  /** The pause after a search of all logs has not freed enough memory. */
  private static final long SEARCH_PAUSE_MS = 50;

  private final HeapAccount account;
  private final long minWindowMs;
  private final LongSupplier monotonicMs;
  private final LongSupplier earliestMs;
  private final LongSupplier latestMs;
  private final Set<GuardState> holders = ConcurrentHashMap.newKeySet();
  private final AtomicLong sessionBytes = new AtomicLong();
  private final LongAdder evictions = new LongAdder();
  private final LongAdder rejections = new LongAdder();
  private volatile long nextSearchMs = Long.MIN_VALUE;

  private record Holder(GuardState state, long bytes) {}

  /**
   * @param minWindowMs how long the budget does not evict a key ({@code idempotency.min.window.ms})
   * @param earliestMs returns the lower bound of the current time, in milliseconds since the epoch
   * @param latestMs returns the upper bound of the current time
   */
  public GuardBudget(HeapAccount account, long minWindowMs, LongSupplier monotonicMs, LongSupplier earliestMs,
      LongSupplier latestMs) {
    this.account = account;
    this.minWindowMs = minWindowMs;
    this.monotonicMs = monotonicMs;
    this.earliestMs = earliestMs;
    this.latestMs = latestMs;
  }

  /** Creates a budget with a reliable wall clock. */
  public GuardBudget(HeapAccount account, long minWindowMs, LongSupplier monotonicMs, LongSupplier wallMs) {
    this(account, minWindowMs, monotonicMs, wallMs, wallMs);
  }

  /** Creates a budget without a minimum window. */
  public GuardBudget(HeapAccount account) {
    this(account, 0, () -> 0, () -> Long.MAX_VALUE);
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

  /** Returns the number of batches that leaders have rejected because their key or session did not fit. */
  public long rejections() {
    return rejections.sum();
  }

  long minWindowMs() {
    return minWindowMs;
  }

  long monotonicMs() {
    return monotonicMs.getAsLong();
  }

  long earliestMs() {
    return earliestMs.getAsLong();
  }

  long latestMs() {
    return latestMs.getAsLong();
  }

  void evicted(int count) {
    evictions.add(count);
  }

  void rejected() {
    rejections.increment();
  }

  void resized(GuardState state, long before, long after) {
    account.add(after - before);
    if (after == 0) {
      holders.remove(state);
    } else if (before == 0 && account.maximum() < UNLIMITED_BYTES) {
      holders.add(state);
    }
  }

  void addSessionBytes(long bytes) {
    sessionBytes.addAndGet(bytes);
  }

  /** Returns whether a new key fits. Only a light user may use the reserve. */
  boolean hasRoom(boolean light) {
    long limit = account.limit();
    return account.used() <= (light ? limit : limit - limit / RESERVE_DIVISOR);
  }

  /** Returns whether idle sessions should give up the offsets of their earlier requests. */
  boolean mustTrimSessions() {
    return sessionBytes.get() > account.limit() / 4;
  }

  /** Returns whether a new session fits. Sessions stay for a day, so they must leave memory for keys. */
  boolean hasRoomForSession(boolean light) {
    return hasRoom(light) && sessionBytes.get() <= account.limit() / 8 * (light ? 5 : 4);
  }

  /** Returns whether replication or recovery has added far more sessions than this broker would admit. */
  boolean mustEvictSessions() {
    return sessionBytes.get() > account.maximum() / 4 * 3;
  }

  /** Evicts entries until a new key fits or none may be evicted. The caller must not hold the monitor of a state. */
  void enforce() {
    if (hasRoom(false) || monotonicMs() < nextSearchMs) {
      return;
    }
    PriorityQueue<Holder> largestFirst = new PriorityQueue<>(Comparator.comparingLong(holder -> -holder.bytes()));
    holders.forEach(state -> largestFirst.add(new Holder(state, state.bytes())));
    while (!hasRoom(false)) {
      Holder largest = largestFirst.poll();
      if (largest == null) {
        nextSearchMs = monotonicMs() + Math.min(SEARCH_PAUSE_MS, minWindowMs);
        return;
      }
      if (largest.state().shrink()) {
        largestFirst.add(new Holder(largest.state(), largest.state().bytes()));
      }
    }
  }
}
