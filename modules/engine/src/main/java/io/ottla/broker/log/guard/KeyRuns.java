package io.ottla.broker.log.guard;

import io.ottla.common.record.WriteGuard;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.UUID;

/**
 * A chained hash table in primitive arrays, which holds one <i>run</i> for each batch with an idempotency key. Runs are
 * numbered in log order. A removed run stays as a tombstone until {@link #compact} renumbers the others. The arrays are
 * small pages, so the table is never copied as a whole. Not thread-safe.
 */
final class KeyRuns {

  static final int NONE = -1;

  private static final int DIGEST_HIGH = 0;
  private static final int DIGEST_LOW = 1;
  private static final int FINGERPRINT = 2;
  private static final int TIME = 3;
  private static final int BASE_OFFSET = 4;
  /** The first ordinal in the high half, and the record count in the low half. A count of 0 marks a tombstone. */
  private static final int ORDINALS = 5;
  /** The partition count in the high half, and the user in the low half. */
  private static final int ORIGIN = 6;
  /** The next older run in the bucket in the high half, and the next newer run of the user in the low half. */
  private static final int LINKS = 7;
  private static final int FIELDS = 8;
  private static final int PAGE_RUNS = 16;

  private final long seed;
  private final boolean oneTime;
  private final ArrayList<long[]> pages = new ArrayList<>();
  private int[] buckets = {NONE};
  private int size;
  private int live;

  /**
   * @param seed a value that clients do not know, so that they cannot choose keys that share a bucket
   */
  KeyRuns(long seed, boolean oneTime) {
    this.seed = seed;
    this.oneTime = oneTime;
  }

  /** Returns the number of runs, including tombstones. */
  int size() {
    return size;
  }

  int live() {
    return live;
  }

  /** Adds a run and returns its number. */
  int add(WriteGuard.Key key, int user, long baseOffset, int count) {
    if (size == pages.size() * PAGE_RUNS) {
      pages.add(new long[PAGE_RUNS * FIELDS]);
    }
    int run = size++;
    live++;
    set(run, DIGEST_HIGH, key.digest().getMostSignificantBits());
    set(run, DIGEST_LOW, key.digest().getLeastSignificantBits());
    set(run, FINGERPRINT, key.fingerprint());
    set(run, TIME, key.timeMs());
    set(run, BASE_OFFSET, baseOffset);
    set(run, ORDINALS, pair(key.firstOrdinal(), count));
    set(run, ORIGIN, pair(key.partitionCount(), user));
    set(run, LINKS, pair(NONE, NONE));
    if (size > buckets.length) {
      rehash();
    } else {
      link(run);
    }
    return run;
  }

  void remove(int run) {
    set(run, ORDINALS, 0);
    live--;
  }

  /** Drops the tombstones and renumbers the runs. The caller must then set the links between a user's runs again. */
  void compact() {
    int to = 0;
    for (int run = 0; run < size; run++) {
      if (isLive(run)) {
        System.arraycopy(pages.get(run / PAGE_RUNS), run % PAGE_RUNS * FIELDS, pages.get(to / PAGE_RUNS),
            to % PAGE_RUNS * FIELDS, FIELDS);
        set(to++, LINKS, pair(NONE, NONE));
      }
    }
    size = to;
    pages.subList(Math.ceilDiv(size, PAGE_RUNS), pages.size()).clear();
    pages.trimToSize();
    rehash();
  }

  private void rehash() {
    buckets = new int[2 * Integer.highestOneBit(Math.max(1, size))];
    Arrays.fill(buckets, NONE);
    for (int run = 0; run < size; run++) {
      link(run);
    }
  }

  private void link(int run) {
    int bucket = bucket(get(run, DIGEST_HIGH), get(run, DIGEST_LOW));
    set(run, LINKS, pair(buckets[bucket], nextOfUser(run)));
    buckets[bucket] = run;
  }

  private int bucket(long high, long low) {
    long mixed = (high ^ seed) * 0x9E3779B97F4A7C15L;
    mixed = (mixed ^ (mixed >>> 32) ^ low) * 0xBF58476D1CE4E5B9L;
    return (int) (mixed >>> 32) & (buckets.length - 1);
  }

  /** Returns the newest live run of the key, or {@link #NONE}. */
  int newest(UUID digest) {
    return newest(digest.getMostSignificantBits(), digest.getLeastSignificantBits());
  }

  /** Returns the newest live run with the same key as {@code run}, or {@link #NONE}. */
  int newestLike(int run) {
    return newest(get(run, DIGEST_HIGH), get(run, DIGEST_LOW));
  }

  private int newest(long high, long low) {
    return find(buckets[bucket(high, low)], high, low);
  }

  /** Returns the next older live run with the same key as {@code run}, or {@link #NONE}. */
  int older(int run) {
    return find(highHalf(run, LINKS), get(run, DIGEST_HIGH), get(run, DIGEST_LOW));
  }

  private int find(int from, long high, long low) {
    int run = from;
    while (run != NONE && !(get(run, DIGEST_HIGH) == high && get(run, DIGEST_LOW) == low && isLive(run))) {
      run = highHalf(run, LINKS);
    }
    return run;
  }

  boolean isLive(int run) {
    return count(run) > 0;
  }

  long fingerprint(int run) {
    return get(run, FINGERPRINT);
  }

  long timeMs(int run) {
    return get(run, TIME);
  }

  long baseOffset(int run) {
    return get(run, BASE_OFFSET);
  }

  int firstOrdinal(int run) {
    return highHalf(run, ORDINALS);
  }

  int count(int run) {
    return (int) get(run, ORDINALS);
  }

  int partitionCount(int run) {
    return highHalf(run, ORIGIN);
  }

  int user(int run) {
    return (int) get(run, ORIGIN);
  }

  int nextOfUser(int run) {
    return (int) get(run, LINKS);
  }

  void setNextOfUser(int run, int next) {
    set(run, LINKS, pair(highHalf(run, LINKS), next));
  }

  GuardEntry entry(int run) {
    return new GuardEntry(new WriteGuard.Key(new UUID(get(run, DIGEST_HIGH), get(run, DIGEST_LOW)), timeMs(run),
        user(run), fingerprint(run), firstOrdinal(run), partitionCount(run), oneTime), baseOffset(run), count(run));
  }

  private long get(int run, int field) {
    return pages.get(run / PAGE_RUNS)[run % PAGE_RUNS * FIELDS + field];
  }

  private int highHalf(int run, int field) {
    return (int) (get(run, field) >> 32);
  }

  private void set(int run, int field, long value) {
    pages.get(run / PAGE_RUNS)[run % PAGE_RUNS * FIELDS + field] = value;
  }

  private static long pair(int high, int low) {
    return (long) high << 32 | (low & 0xffffffffL);
  }
}
