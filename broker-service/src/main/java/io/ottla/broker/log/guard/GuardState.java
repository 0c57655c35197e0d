package io.ottla.broker.log.guard;

import io.ottla.common.record.WriteGuard;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The deduplication state of one log: an in-memory index of the markers of its guarded batches. Every replica derives
 * it from its own log, so a new leader needs no scan. Replicas differ only in the entries that they have evicted.
 *
 * <p>Thread-safe, because the cleaner, the retention thread and the appends of other logs also use it. No method
 * performs I/O.
 */
public final class GuardState {

  /** The minimum time for which a key stays in memory. It exceeds the time for which a broker retries a batch. */
  static final long RETRY_MS = 15 * 60_000L;
  private static final int MAX_ONE_TIME_KEYS = 100_000;
  /**
   * Under memory pressure, the one-time keys beyond this number are evicted first. After that, the largest table of the
   * log evicts entries.
   */
  private static final int RESERVED_ONE_TIME_KEYS = 1_000;

  private final GuardBudget budget;
  private final long seed;
  private @Nullable Tables tables;
  private GuardLimits limits = GuardLimits.NONE;
  private long expiredAtMs;
  /** The highest base offset of a request whose session was evicted, or -1. */
  private long evictedSessionOffset = -1;
  private volatile long highWatermark;
  private volatile long bytes;

  /** The tables, which are allocated at the first guarded batch. */
  private record Tables(KeyTable keys, KeyTable oneTimeKeys, SessionTable sessions) {

    KeyTable of(WriteGuard.Key key) {
      return key.oneTime() ? oneTimeKeys : keys;
    }

    long bytes() {
      return keys.bytes() + oneTimeKeys.bytes() + sessions.bytes();
    }
  }

  /**
   * The values with which recovery repeats this state's evictions.
   *
   * @param expiredAtMs the time of the last call of {@link #expire}
   */
  record Bounds(GuardLimits limits, long expiredAtMs, long highWatermark) {}

  /**
   * The size of the state, for metrics.
   *
   * @param oldestKeyMs the receipt time of the oldest key, or {@link Long#MAX_VALUE} if there is no key
   */
  public record Stats(int keys, int sessions, long oldestKeyMs) {}

  /**
   * @param seed a random value for the hash tables
   */
  public GuardState(GuardBudget budget, long seed) {
    this.budget = budget;
    this.seed = seed;
  }

  /**
   * Compares a request's marker with the log.
   *
   * @param count the number of records in the batch, or 0 for a lookup
   */
  public synchronized GuardMatch match(WriteGuard guard, int count) {
    return switch (guard) {
      case WriteGuard.Key key -> tables == null ? GuardMatch.NEW
          : tables.of(key).match(key, count, key.oneTime() ? Long.MAX_VALUE : limits.windowMs());
      case WriteGuard.Session session -> (tables == null ? new SessionTable() : tables.sessions()).match(session);
    };
  }

  /** Adds the batch at the end of the log, and evicts the entries that exceed a limit. */
  public void add(GuardEntry entry) {
    int evicted = insert(entry);
    if (evicted > 0) {
      budget.evicted(evicted);
    }
    budget.enforce();
  }

  /** Like {@link #add}, for recovery, whose evictions were already counted before the restart. */
  void restore(GuardEntry entry) {
    insert(entry);
    budget.enforce();
  }

  private synchronized int insert(GuardEntry entry) {
    if (tables == null) {
      tables = new Tables(new KeyTable(seed, false), new KeyTable(seed, true), new SessionTable());
    }
    switch (entry.guard()) {
      case WriteGuard.Key key -> tables.of(key).add(key, entry.baseOffset(), entry.count());
      case WriteGuard.Session _ -> tables.sessions().add(entry, highWatermark);
    }
    return applyLimits(tables);
  }

  /** Returns the number of clients' keys and sessions that it has evicted. */
  private int applyLimits(Tables all) {
    int evicted = 0;
    for (; all.keys().keys() > limits.maxKeys(); evicted++) {
      all.keys().evict();
    }
    for (; all.sessions().sessions() > SessionTable.MAX_SESSIONS; evicted++) {
      evictSession(all);
    }
    while (all.oneTimeKeys().keys() > MAX_ONE_TIME_KEYS) {
      all.oneTimeKeys().evict();
    }
    account();
    return evicted;
  }

  /** Evicts about 1% of the state, and at least one entry, because the broker's budget is exceeded. */
  synchronized void shrink() {
    long target = bytes - Math.max(1, bytes / 100);
    while (tables != null && tables.bytes() > Math.max(0, target)) {
      if (tables.oneTimeKeys().keys() > RESERVED_ONE_TIME_KEYS
          || tables.oneTimeKeys().bytes() >= Math.max(tables.keys().bytes(), tables.sessions().bytes())) {
        tables.oneTimeKeys().evict();
      } else if (tables.sessions().bytes() > tables.keys().bytes()) {
        evictSession(tables);
        budget.evicted(1);
      } else {
        tables.keys().evict();
        budget.evicted(1);
      }
    }
    account();
  }

  private void evictSession(Tables all) {
    evictedSessionOffset = Math.max(evictedSessionOffset, all.sessions().evict());
  }

  /** Returns whether a session was evicted that may have had a request at or after the offset. */
  synchronized boolean hasEvictedSessionFrom(long offset) {
    return evictedSessionOffset >= offset;
  }

  private void account() {
    long before = bytes;
    long after = tables == null ? 0 : tables.bytes();
    if (after != before) {
      bytes = after;
      budget.resized(this, before, after);
    }
    if (after == 0) {
      tables = null;
    }
  }

  long bytes() {
    return bytes;
  }

  public synchronized void configure(GuardLimits newLimits) {
    limits = newLimits;
    if (tables != null) {
      applyLimits(tables);
    }
  }

  /** Records the high watermark, below which the log is not truncated except after an unclean election. */
  public void committed(long offset) {
    highWatermark = offset;
  }

  /**
   * Frees the memory of expired keys and sessions. {@link #match} ignores them even without this call.
   *
   * @param nowMs the lower bound of the current time
   */
  public synchronized void expire(long nowMs) {
    if (tables != null) {
      tables.sessions().prune(highWatermark);
    }
    removeExpired(nowMs);
  }

  private void removeExpired(long nowMs) {
    expiredAtMs = Math.max(0, nowMs);
    if (tables != null) {
      tables.keys().expire(expiredAtMs - Math.max(RETRY_MS, limits.windowMs()));
      tables.oneTimeKeys().expire(expiredAtMs - RETRY_MS);
      tables.sessions().expire(expiredAtMs);
      account();
    }
  }

  /** Removes the keys whose records are all below the log start offset. Sessions outlive their records. */
  public synchronized void startAt(long logStartOffset) {
    if (tables != null) {
      tables.keys().removeBelow(logStartOffset);
      account();
    }
  }

  /** Removes the batches at or after the offset. */
  synchronized void truncate(long offset) {
    highWatermark = Math.min(highWatermark, offset);
    evictedSessionOffset = Math.min(evictedSessionOffset, offset - 1);
    if (tables != null) {
      tables.keys().truncate(offset);
      tables.oneTimeKeys().truncate(offset);
      tables.sessions().truncate(offset);
      account();
    }
  }

  /** Removes all entries and returns their memory to the budget. */
  synchronized void clear() {
    highWatermark = 0;
    evictedSessionOffset = -1;
    tables = null;
    account();
  }

  /** Returns whether the state contains the batch at this offset, in which case compaction must keep its marker. */
  public synchronized boolean holds(WriteGuard guard, long baseOffset) {
    return tables != null && (guard instanceof WriteGuard.Key key ? tables.of(key).holds(key.digest(), baseOffset)
        : tables.sessions().holds(guard.digest(), baseOffset));
  }

  /** Passes the batches at or after the offset to the action, in an order in which {@link #add} restores them. */
  public synchronized void forEach(long fromOffset, Consumer<GuardEntry> action) {
    if (tables != null) {
      tables.keys().forEach(fromOffset, action);
      tables.oneTimeKeys().forEach(fromOffset, action);
      tables.sessions().forEach(fromOffset, action);
    }
  }

  /** Returns the number of batches in the state. */
  synchronized int size() {
    return tables == null ? 0 : tables.keys().runs() + tables.oneTimeKeys().runs() + tables.sessions().requests();
  }

  synchronized Bounds bounds() {
    return new Bounds(limits, expiredAtMs, highWatermark);
  }

  /**
   * Repeats the evictions up to a mark. Its limits do not apply to later batches, because they may have been raised.
   */
  synchronized void restoreBounds(Bounds bounds) {
    highWatermark = bounds.highWatermark();
    configure(bounds.limits());
    removeExpired(bounds.expiredAtMs());
    limits = GuardLimits.NONE;
  }

  public synchronized Stats stats() {
    return tables == null ? new Stats(0, 0, Long.MAX_VALUE)
        : new Stats(tables.keys().keys(), tables.sessions().sessions(), tables.keys().oldestMs());
  }
}
