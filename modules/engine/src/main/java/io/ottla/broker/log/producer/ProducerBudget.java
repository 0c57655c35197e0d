package io.ottla.broker.log.producer;

import io.ottla.broker.heap.HeapAccount;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * The heap budget for the producer state of all logs of a broker, and the policy for eviction and expiry. Any log may
 * use any part of the budget. An entry is the state of one producer in one log. Thread-safe.
 *
 * <ul>
 *   <li>Above 7/8 of the limit, a background task evicts the longest idle entries of all logs.
 *   <li>If active entries fill the limit, leaders delay new client producers.
 *   <li>Replication and recovery never wait. If they outpace the background task, the growing log evicts its own idle
 *       entries. At one and a half times the maximum it also evicts active ones, rather than exhaust the heap.
 * </ul>
 */
public final class ProducerBudget {
  /** The heap usage of the largest entry, plus an eighth for the {@link UndoLog}. */
  public static final int ENTRY_BYTES = 300;
  /** How long a producer counts as active after its last write. */
  public static final long ACTIVE_MS = TimeUnit.MINUTES.toMillis(5);
  public static final long DEFAULT_EXPIRY_MS = TimeUnit.DAYS.toMillis(1);
  /** A cutoff that no entry is older than. */
  public static final long NO_CUTOFF = Long.MIN_VALUE;
  private static final long MAX_STARTUP_GRACE_MS = TimeUnit.HOURS.toMillis(1);

  private final HeapAccount account;
  private final long expiryMs;
  private final LongSupplier clockMs;
  private final long startedMs;
  private final AtomicInteger undoRecords = new AtomicInteger();
  private final LongAdder evictions = new LongAdder();
  private final LongAdder delays = new LongAdder();
  private final ReentrantLock largeRecovery = new ReentrantLock();
  /** Whether the last {@link #evictionCutoff} found that the entries that must stay fill the limit. */
  private volatile boolean saturated;

  /**
   * @param expiryMs how long the state of an idle producer is retained, in memory or on disk
   * @param clockMs the broker's time in milliseconds since the epoch, which must not jump while the broker runs
   */
  public ProducerBudget(HeapAccount account, long expiryMs, LongSupplier clockMs) {
    this.account = account;
    this.expiryMs = expiryMs;
    this.clockMs = clockMs;
    this.startedMs = clockMs.getAsLong();
  }

  /** Returns a budget without a limit, whose clock stands still. */
  public static ProducerBudget unlimited() {
    return new ProducerBudget(HeapAccount.unlimited(), DEFAULT_EXPIRY_MS, () -> 0);
  }

  /** Returns the number of entries that have moved from memory to disk. */
  public long evictions() {
    return evictions.sum();
  }

  /** Returns the number of append attempts that were rejected because their producer did not fit. */
  public long delays() {
    return delays.sum();
  }

  /**
   * Returns the time before which the last write of an entry must lie for the logs to evict it now, or
   * {@link #NO_CUTOFF}. Also decides whether leaders delay new producers until the next call.
   *
   * @param logs the states of all logs
   */
  public long evictionCutoff(List<ProducerStates> logs) {
    long limit = account.limit();
    long used = account.used();
    if (used <= limit - limit / 8) {
      saturated = false;
      return NO_CUTOFF;
    }
    long activeFromMs = activeFromMs();
    long[] idle = logs.stream().flatMapToLong(ProducerStates::closedTimestamps).filter(ms -> ms < activeFromMs)
        .sorted().toArray();
    saturated = used - (idle.length - 1L) * ENTRY_BYTES > limit;
    // Free an extra eighth, so that evictions are large and rare.
    long excess = Math.ceilDiv(used - (limit - limit / 4), ENTRY_BYTES);
    return idle.length == 0 ? NO_CUTOFF : idle[(int) Math.min(excess, idle.length) - 1] + 1;
  }

  /**
   * Returns the time before which the last write of a producer must lie for it to have expired. Nothing expires soon
   * after startup, so that producers can retry after a long outage, or if the clock was wrong at startup.
   */
  public long expiryCutoff() {
    long nowMs = nowMs();
    return nowMs - startedMs < Math.min(expiryMs / 2, MAX_STARTUP_GRACE_MS) ? NO_CUTOFF : nowMs - expiryMs;
  }

  /**
   * Returns the lock that lets one log with many producers recover at a time. A recovery loads a whole snapshot before
   * it can evict, and merges whole files of evicted entries. The budget covers neither.
   */
  ReentrantLock largeRecovery() {
    return largeRecovery;
  }

  long expiryMs() {
    return expiryMs;
  }

  /** Returns how long an expired entry may stay, so that a log removes many at a time. */
  long expirySlackMs() {
    return expiryMs / 24;
  }

  /** Throws BUSY unless a client may add an entry. */
  void admit(long producerId) {
    if (!account.fits(ENTRY_BYTES) && (saturated || account.used() + ENTRY_BYTES > account.maximum())) {
      delays.increment();
      throw new OttlaException(ErrorCode.BUSY, "The broker has no memory for the state of producer " + producerId
          + " until other producers have been idle for five minutes. Retry the batch, and reuse producers.");
    }
  }

  long nowMs() {
    return clockMs.getAsLong();
  }

  long activeFromMs() {
    return nowMs() - ACTIVE_MS;
  }

  /**
   * Returns the time of a write that this replica did not see happen, because it recovers or catches up. The batch's
   * timestamp is the only evidence. A client chooses that timestamp, so it counts for at most half of the expiry.
   */
  long estimatedWriteMs(long batchTimestamp) {
    long nowMs = nowMs();
    return batchTimestamp < 0 ? nowMs : Math.clamp(batchTimestamp, nowMs - expiryMs / 2, nowMs);
  }

  /** Returns whether a producer's later batches may have expired elsewhere; see {@link #estimatedWriteMs}. */
  boolean mayBeOutdated(ProducerEntry entry) {
    return !entry.hasOpenTransaction() && entry.lastTimestamp() <= nowMs() - expiryMs / 2;
  }

  /** Returns whether a growing log must evict its idle entries without waiting for the background task. */
  boolean isNearMaximum() {
    return account.used() > account.maximum() - account.maximum() / 16;
  }

  boolean isAboveHardLimit() {
    return account.used() / ENTRY_BYTES > hardLimitEntries();
  }

  long hardLimitEntries() {
    return account.maximum() / ENTRY_BYTES * 3 / 2;
  }

  void addEntries(int count) {
    account.add((long) count * ENTRY_BYTES);
  }

  void evicted(int count) {
    evictions.add(count);
  }

  /** Reserves the memory for one record of an {@link UndoLog}, and returns false if none is left. */
  boolean reserveUndoRecord() {
    if (undoRecords.incrementAndGet() <= account.maximum() / ENTRY_BYTES / 8) {
      return true;
    }
    undoRecords.decrementAndGet();
    return false;
  }

  void releaseUndoRecords(int count) {
    undoRecords.addAndGet(-count);
  }
}
