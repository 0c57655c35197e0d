package io.ottla.broker.log.guard;

import io.ottla.broker.log.guard.MinimumWindow.Young;
import io.ottla.common.record.WriteGuard;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/**
 * The idempotency keys of one log, with one FIFO queue per user for fair eviction. A key has one run for each batch
 * that its request wrote to the log. Not thread-safe.
 */
final class KeyTable {

  /** The heap usage of a run, including its share of the buckets and tombstones. */
  private static final int RUN_BYTES = 96;
  private static final int USER_BYTES = 160;
  /** The heap usage of partly filled pages. */
  private static final int BASE_BYTES = 2 * 1024;
  private static final int NONE = KeyRuns.NONE;

  private final KeyRuns runs;
  private final Map<Integer, Owner> owners = new HashMap<>();
  /** The users in eviction order: the most keys first, and then the longest without a change. */
  private final TreeSet<Owner> evictionOrder = new TreeSet<>(
      Comparator.<Owner>comparingInt(owner -> -owner.keys).thenComparingLong(owner -> owner.changed));
  private long changes;
  private int keys;
  /** All runs before this one are tombstones. */
  private int first;
  private long forgottenMs;

  /** One user's number of keys, and the ends of the queue of that user's runs. */
  private static final class Owner {
    int keys;
    long changed;
    int oldest = NONE;
    int newest = NONE;
  }

  KeyTable(long seed, boolean oneTime) {
    runs = new KeyRuns(seed, oneTime);
  }

  int keys() {
    return keys;
  }

  int runs() {
    return runs.live();
  }

  long bytes() {
    return keys == 0 ? 0 : BASE_BYTES + (long) runs.live() * RUN_BYTES + (long) owners.size() * USER_BYTES;
  }

  int keysOf(int user) {
    Owner owner = owners.get(user);
    return owner == null ? 0 : owner.keys;
  }

  boolean contains(UUID digest) {
    return runs.newest(digest) != NONE;
  }

  /** Returns the latest receipt time of a run that was evicted, has expired or was deleted, or 0 if there is none. */
  long forgottenMs() {
    return forgottenMs;
  }

  /** Returns the receipt time of the first key in log order, or {@link Long#MAX_VALUE} if there is no key. */
  long oldestMs() {
    return keys == 0 ? Long.MAX_VALUE : runs.timeMs(first);
  }

  /**
   * Compares a request with the runs of its key. The window is measured between the receipt times of the two requests,
   * so a broker's own retry, which keeps its receipt time, is recognized even with a very short window.
   *
   * @param count the number of records in the batch, or 0 for a lookup, which every run of the key matches
   */
  GuardMatch match(WriteGuard.Key key, int count, long windowMs) {
    boolean duplicate = false;
    for (int run = runs.newest(key.digest()); run != NONE; run = runs.older(run)) {
      if (key.timeMs() - runs.timeMs(run) < windowMs) {
        if (runs.fingerprint(run) != key.fingerprint()) {
          return new GuardMatch.Reused(runs.baseOffset(run) + runs.count(run));
        }
        duplicate |= count == 0 || conflicts(run, key, count);
      }
    }
    return duplicate ? duplicate(key, windowMs) : GuardMatch.NEW;
  }

  private GuardMatch duplicate(WriteGuard.Key key, long windowMs) {
    List<Integer> found = new ArrayList<>();
    for (int run = runs.newest(key.digest()); run != NONE; run = runs.older(run)) {
      if (key.timeMs() - runs.timeMs(run) < windowMs) {
        found.add(run);
      }
    }
    long endOffset = runs.entry(found.getFirst()).endOffset();
    found.sort(Comparator.comparingInt(runs::firstOrdinal));
    return new GuardMatch.Duplicate(found.stream().map(runs::entry).toList(), endOffset);
  }

  /** Returns whether the run and a batch exclude each other. Ordinals are comparable only for one partition count. */
  private boolean conflicts(int run, WriteGuard.Key key, int count) {
    return runs.fingerprint(run) != key.fingerprint() || runs.partitionCount(run) != key.partitionCount()
        || (runs.firstOrdinal(run) < (long) key.firstOrdinal() + count
            && key.firstOrdinal() < (long) runs.firstOrdinal(run) + runs.count(run));
  }

  /** Adds a batch. It replaces the runs that it conflicts with, because its leader had already forgotten them. */
  void add(WriteGuard.Key key, long baseOffset, int count) {
    int newest = runs.newest(key.digest());
    int user = newest == NONE ? key.user() : runs.user(newest);
    for (int run = newest; run != NONE; run = runs.older(run)) {
      if (conflicts(run, key, count)) {
        runs.remove(run);
      }
    }
    enqueue(runs.add(key, user, baseOffset, count));
    if (newest == NONE) {
      countKey(user, 1);
    }
    tidy();
  }

  private Owner enqueue(int run) {
    Owner owner = owners.computeIfAbsent(runs.user(run), _ -> new Owner());
    if (owner.newest == NONE) {
      owner.oldest = run;
    } else {
      runs.setNextOfUser(owner.newest, run);
    }
    owner.newest = run;
    return owner;
  }

  private void countKey(int user, int change) {
    Owner owner = Objects.requireNonNull(owners.get(user));
    evictionOrder.remove(owner);
    keys += change;
    owner.keys += change;
    owner.changed = ++changes;
    if (owner.keys == 0) {
      owners.remove(user);
    } else {
      evictionOrder.add(owner);
    }
  }

  boolean holds(UUID digest, long baseOffset) {
    int run = runs.newest(digest);
    while (run != NONE && runs.baseOffset(run) != baseOffset) {
      run = runs.older(run);
    }
    return run != NONE;
  }

  /** Removes the oldest key of the user with the most keys, unless it is young. Returns whether it removed the key. */
  boolean evictFromLargest(Young young) {
    return keys > 0 && evict(evictionOrder.first(), young);
  }

  /** Like {@link #evictFromLargest}, but continues with the next user as long as the key is young. */
  boolean evictAny(Young young) {
    for (Owner owner : evictionOrder) {
      if (evict(owner, young)) {
        return true;
      }
    }
    return false;
  }

  private boolean evict(Owner owner, Young young) {
    while (!runs.isLive(owner.oldest)) {
      owner.oldest = runs.nextOfUser(owner.oldest);
    }
    int newest = runs.newestLike(owner.oldest);
    for (int run = newest; run != NONE; run = runs.older(run)) {
      if (young.contains(runs.timeMs(run), runs.baseOffset(run))) {
        return false;
      }
    }
    for (int run = newest; run != NONE; run = runs.older(run)) {
      forget(run);
    }
    countKey(runs.user(owner.oldest), -1);
    tidy();
    return true;
  }

  private void forget(int run) {
    forgottenMs = Math.max(forgottenMs, runs.timeMs(run));
    runs.remove(run);
  }

  /** Removes the leading runs that were received before the given time. */
  void expire(long beforeMs) {
    removeLeading(run -> runs.timeMs(run) < beforeMs);
  }

  /** Removes the runs that lie entirely below the offset. */
  void removeBelow(long offset) {
    removeLeading(run -> runs.baseOffset(run) + runs.count(run) <= offset);
  }

  private void removeLeading(IntPredicate obsolete) {
    for (; first < runs.size() && (!runs.isLive(first) || obsolete.test(first)); first++) {
      if (runs.isLive(first)) {
        forget(first);
        if (runs.newestLike(first) == NONE) {
          countKey(runs.user(first), -1);
        }
      }
    }
    tidy();
  }

  /** Removes the runs at or after the offset. */
  void truncate(long offset) {
    int from = firstAt(offset);
    if (from < runs.size()) {
      for (int run = from; run < runs.size(); run++) {
        if (runs.isLive(run)) {
          runs.remove(run);
        }
      }
      rebuild();
    }
  }

  /** Passes the runs at or after the offset to the action, in log order. */
  void forEach(long fromOffset, Consumer<GuardEntry> action) {
    for (int run = firstAt(fromOffset); run < runs.size(); run++) {
      if (runs.isLive(run)) {
        action.accept(runs.entry(run));
      }
    }
  }

  private int firstAt(long offset) {
    int run = runs.size();
    while (run > 0 && runs.baseOffset(run - 1) >= offset) {
      run--;
    }
    return run;
  }

  /** Skips the leading tombstones, and drops all tombstones once they exceed a quarter of the live runs. */
  private void tidy() {
    if (runs.size() - runs.live() > runs.live() / 4) {
      rebuild();
    }
    while (first < runs.size() && !runs.isLive(first)) {
      first++;
    }
  }

  private void rebuild() {
    runs.compact();
    owners.clear();
    evictionOrder.clear();
    keys = 0;
    first = 0;
    for (int run = 0; run < runs.size(); run++) {
      Owner owner = enqueue(run);
      owner.changed = ++changes;
      if (runs.older(run) == NONE) {
        owner.keys++;
        keys++;
      }
    }
    evictionOrder.addAll(owners.values());
  }
}
