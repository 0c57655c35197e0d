package io.ottla.broker.log.guard;

import io.ottla.broker.log.guard.MinimumWindow.Young;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.WriteGuard;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The deduplication state of one log: an in-memory index of the markers of its guarded batches. Every replica derives
 * it from its own log, so a new leader needs no scan. Replicas differ only in the entries that they have evicted.
 * No replica evicts an entry within the {@link MinimumWindow}; the leader {@linkplain #admit rejects} new ones instead.
 *
 * <p>Thread-safe, because the cleaner, the retention thread and the appends of other logs also use it. No method
 * performs I/O.
 */
public final class GuardState {

  /** The minimum time for which a key stays in memory. It exceeds the time for which a broker retries a batch. */
  static final long RETRY_MS = 15 * 60_000L;
  private static final int MAX_ONE_TIME_KEYS = 100_000;
  /** Under memory pressure, the one-time keys beyond this number are evicted first. */
  private static final int RESERVED_ONE_TIME_KEYS = 1_000;
  /** A user with fewer keys in a log, or a log with fewer sessions, may use the budget's reserve. */
  static final int LIGHT_ENTRIES = 64;

  private final GuardBudget budget;
  private final long seed;
  private final MinimumWindow window;
  private @Nullable Tables tables;
  private GuardLimits limits = GuardLimits.NONE;
  private long expiredAtMs;
  /** The highest base offset of a request whose session was evicted, or -1. */
  private long evictedSessionOffset = -1;
  /** The latest time of a request whose session was evicted, or 0. */
  private long evictedSessionMs;
  /** The latest receipt time of a key that was removed, except by a truncation, or 0. */
  private long forgottenKeyMs;
  private @Nullable KeyLoss loss;
  private long sessionBytes;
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
   * @param keysLost see {@link #markKeysLost}
   */
  record Bounds(GuardLimits limits, long expiredAtMs, long highWatermark, long forgottenKeyMs,
      long evictedSessionMs, boolean keysLost) {}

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
    this.window = new MinimumWindow(budget);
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

  /**
   * Checks that a leader may append a batch that {@link #match} has found to be new.
   *
   * @throws OttlaException OVERLOADED if the batch starts a key or a session that the state cannot take, or its
   *     session has too many uncommitted requests
   */
  public void admit(WriteGuard guard) {
    requireNotLost(guard);
    budget.enforce();
    String reason = rejection(guard);
    if (reason != null) {
      throw reject(reason);
    }
  }

  private OttlaException reject(String reason) {
    budget.rejected();
    return ErrorCode.OVERLOADED.exception(reason);
  }

  private synchronized @Nullable String rejection(WriteGuard guard) {
    if (guard instanceof WriteGuard.Key key) {
      KeyTable keys = tables == null ? null : tables.of(key);
      return (keys != null && keys.contains(key.digest()))
          || budget.hasRoom(keys == null || keys.keysOf(key.user()) < LIGHT_ENTRIES) ? null
              : "The leader has no memory for more idempotency keys and conditional writes, because it keeps each for "
                  + "at least " + budget.minWindowMs() + " ms. Retry the request, or increase the brokers' heap.";
    }
    if (tables != null && tables.sessions().contains(guard.digest())) {
      return tables.sessions().isFull(guard.digest(), highWatermark)
          ? "The producer session has too many uncommitted requests in this partition. Retry the request after the "
              + "in-sync replicas have caught up."
          : null;
    }
    if (evictedSessionMs > 0 && guard.timeMs() - evictedSessionMs < SessionTable.IDLE_MS) {
      return "The leader has evicted producer sessions for lack of memory or lost them to a missing or corrupt file, "
          + "so it cannot tell a new Producer-Id from a retry until they have expired. Use an idempotency key, "
          + "increase the brokers' heap, or transfer the leadership to a replica that has the sessions.";
    }
    return budget.hasRoomForSession(tables == null || tables.sessions().sessions() < LIGHT_ENTRIES) ? null
        : "The leader has no memory for more producer sessions. Retry the request, reuse a Producer-Id with a higher "
            + "epoch, or increase the brokers' heap.";
  }

  /**
   * Checks that a request that {@link #match} has found to be new cannot be the retry of a lost request.
   *
   * @throws OttlaException OVERLOADED otherwise
   */
  public synchronized void requireNotLost(WriteGuard guard) {
    if (loss != null
        && loss.mayHide(guard, tables == null ? -1 : tables.sessions().lastOffset(guard.digest()), budget)) {
      throw reject("The leader has lost idempotency keys and producer sessions to a missing or corrupt file or to an "
          + "unclean election, so it cannot tell this request from a retry. Retry the request later, or transfer the "
          + "leadership to a replica that has them.");
    }
  }

  /** Returns the latest time of a request whose session was evicted or may be lost, or 0. */
  synchronized long newestMissingSessionMs() {
    return Math.max(evictedSessionMs, loss == null ? 0 : loss.atMs());
  }

  /** Returns the window that currently holds: the state has every key that was received less than this long ago. */
  public synchronized long windowMs(long nowMs) {
    long missingMs = newestMissingKeyMs();
    return missingMs == 0 ? limits.windowMs() : Math.clamp(nowMs - missingMs, 1, limits.windowMs());
  }

  /** Returns the latest receipt time of a key that was removed or may be lost, or 0. */
  synchronized long newestMissingKeyMs() {
    return Math.max(forgottenKeyMs, loss == null ? 0 : loss.atMs());
  }

  /** Records that a tiered log may lack any key below its start offset, until all such keys would have expired. */
  synchronized void markKeysLost(long logStartOffset) {
    loss = KeyLoss.now(logStartOffset, budget);
  }

  public synchronized boolean hasLostKeys() {
    return loss != null;
  }

  /** See {@link KeyLoss#isRecent}. */
  synchronized boolean hasRecentlyLostKeys() {
    return loss != null && loss.isRecent(budget);
  }

  /** Adds the batch at the end of the log, and evicts the entries that exceed a limit. Never fails and never waits. */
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
    window.added(entry);
    return applyLimits(tables);
  }

  /** Returns the number of clients' keys that it has evicted. */
  private int applyLimits(Tables all) {
    int evicted = 0;
    while (all.keys().keys() > limits.maxKeys()
        && all.keys().evictFromLargest(limits.strict() ? Young.NONE : window.young(limits.windowMs()))) {
      evicted++;
    }
    boolean progress = true;
    while (progress && all.oneTimeKeys().keys() > MAX_ONE_TIME_KEYS) {
      progress = all.oneTimeKeys().evictFromLargest(window.young(RETRY_MS));
    }
    account();
    return evicted;
  }

  /**
   * Evicts about 1% of the state, and at least one entry, because the broker's budget is full. Returns false if it has
   * run out of entries that may be evicted.
   */
  synchronized boolean shrink() {
    long target = bytes - Math.max(1, bytes / 100);
    Young keys = window.young(limits.windowMs());
    Young others = window.young(Long.MAX_VALUE);
    boolean progress = tables != null;
    while (progress && tables != null && tables.bytes() > target) {
      KeyTable oneTime = tables.oneTimeKeys();
      boolean oneTimeFirst = oneTime.keys() > RESERVED_ONE_TIME_KEYS || oneTime.bytes() >= tables.keys().bytes();
      progress =
          (oneTimeFirst && oneTime.evictAny(others)) || (budget.mustEvictSessions() && evictSession(tables, others))
              || evictKey(tables, keys) || oneTime.evictAny(others);
      account();
    }
    return progress;
  }

  private boolean evictKey(Tables all, Young young) {
    boolean evicted = all.keys().evictAny(young);
    budget.evicted(evicted ? 1 : 0);
    return evicted;
  }

  private boolean evictSession(Tables all, Young young) {
    SessionTable.Evicted session = all.sessions().evict(young);
    if (session == null) {
      return false;
    }
    evictedSessionOffset = Math.max(evictedSessionOffset, session.lastOffset());
    evictedSessionMs = Math.max(evictedSessionMs, session.latestMs());
    budget.evicted(1);
    return true;
  }

  /**
   * Removes the copied sessions that the leader may have evicted between two pages. The pages lack the last requests
   * of such a session, so its next sequence would admit a retry.
   */
  synchronized void dropSessionsUpTo(long leaderEvictedMs) {
    if (tables != null && leaderEvictedMs > 0) {
      tables.sessions().removeUpTo(leaderEvictedMs);
      account();
    }
  }

  /** Removes all sessions and counts them as evicted now, because the log may have had later requests of any. */
  synchronized void loseSessions() {
    evictedSessionMs = Math.max(evictedSessionMs, budget.latestMs());
    dropSessionsUpTo(Long.MAX_VALUE);
  }

  /**
   * Counts the sessions of a {@link KeyLoss} as evicted, because they outlive the end of tiering. Returns whether there
   * is such a loss.
   */
  synchronized boolean evictLostSessions() {
    evictedSessionMs = newestMissingSessionMs();
    if (loss != null && tables != null) {
      tables.sessions().removeBelow(loss.belowOffset());
      account();
    }
    return loss != null;
  }

  /** Returns whether the state has a session, or has evicted one that has not expired yet. */
  synchronized boolean hasUnexpiredSessions() {
    return sessionBytes > 0 || (evictedSessionMs > 0 && expiredAtMs - evictedSessionMs < SessionTable.IDLE_MS);
  }

  /** Returns whether a session has or had a request at or after the offset. */
  synchronized boolean hasSessionRequestFrom(long offset) {
    return hasEvictedSessionFrom(offset) || (tables != null && tables.sessions().hasRequestFrom(offset));
  }

  /** Returns whether a session was evicted that may have had a request at or after the offset. */
  synchronized boolean hasEvictedSessionFrom(long offset) {
    return evictedSessionOffset >= offset;
  }

  private void account() {
    if (tables != null) {
      forgottenKeyMs = Math.max(forgottenKeyMs, tables.keys().forgottenMs());
    }
    long sessions = tables == null ? 0 : tables.sessions().bytes();
    if (sessions != sessionBytes) {
      budget.addSessionBytes(sessions - sessionBytes);
      sessionBytes = sessions;
    }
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
    window.tick();
    if (tables != null) {
      tables.sessions().prune(highWatermark, budget.mustTrimSessions() ? window.young(Long.MAX_VALUE) : Young.ALL);
      budget.evicted(applyLimits(tables));
    }
    removeExpired(nowMs);
    if (loss != null && nowMs - loss.atMs() > Math.max(SessionTable.IDLE_MS, limits.windowMs())) {
      loss = null;
    }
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

  /** Like {@link #startAt}, for a log that is not tiered and can therefore rebuild all its keys from its records. */
  synchronized void keepOnlyLocalKeys(long logStartOffset) {
    loss = null;
    startAt(logStartOffset);
  }

  /** Removes the batches at or after the offset. */
  synchronized void truncate(long offset) {
    highWatermark = Math.min(highWatermark, offset);
    evictedSessionOffset = Math.min(evictedSessionOffset, offset - 1);
    window.truncate(offset);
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
    loss = null;
    evictedSessionOffset = -1;
    window.truncate(0);
    tables = null;
    account();
  }

  /**
   * Returns whether compaction must keep the marker of the batch at this offset. It also keeps the markers of evicted
   * sessions until they expire, so that a replica that copies the log learns their last requests.
   */
  public synchronized boolean holds(WriteGuard guard, long baseOffset) {
    if (guard instanceof WriteGuard.Session && guard.timeMs() <= evictedSessionMs
        && guard.timeMs() >= expiredAtMs - SessionTable.IDLE_MS) {
      return true;
    }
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

  synchronized void forEachSessionRequest(Consumer<GuardEntry> action) {
    if (tables != null) {
      tables.sessions().forEach(0, action);
    }
  }

  /** Returns the number of batches in the state. */
  synchronized int size() {
    return tables == null ? 0 : tables.keys().runs() + tables.oneTimeKeys().runs() + tables.sessions().requests();
  }

  synchronized Bounds bounds() {
    return new Bounds(limits, expiredAtMs, highWatermark, forgottenKeyMs, evictedSessionMs, hasLostKeys());
  }

  /**
   * Repeats the evictions up to a mark. Its limits do not apply to later batches, because they may have been raised.
   */
  synchronized void restoreBounds(Bounds bounds, long markOffset) {
    highWatermark = bounds.highWatermark();
    forgottenKeyMs = Math.max(forgottenKeyMs, bounds.forgottenKeyMs());
    evictedSessionMs = Math.max(evictedSessionMs, bounds.evictedSessionMs());
    loss = bounds.keysLost() ? KeyLoss.now(markOffset, budget) : null;
    configure(bounds.limits());
    removeExpired(bounds.expiredAtMs());
    limits = GuardLimits.NONE;
  }

  public synchronized Stats stats() {
    return tables == null ? new Stats(0, 0, Long.MAX_VALUE)
        : new Stats(tables.keys().keys(), tables.sessions().sessions(), tables.keys().oldestMs());
  }
}
