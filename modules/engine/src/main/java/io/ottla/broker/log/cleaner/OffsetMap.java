package io.ottla.broker.log.cleaner;

import io.ottla.broker.log.cleaner.Cleaning.CleaningLimits;
import io.ottla.broker.log.port.PartitionDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The offset map of a compaction pass: the newest offset of each key in a range of the log. It is a chained hash table
 * in primitive arrays, which grows as keys are added. Unlike Kafka's map, it compares whole keys, so a hash collision
 * cannot remove a record. A key takes about 27 bytes of heap once its {@link KeyStore} has spilled. Not thread-safe.
 */
final class OffsetMap implements AutoCloseable {
  /** An entry has three words: the hash and the next entry of its bucket, the offset, and the key's position. */
  private static final int WORDS = 3;
  private static final int OFFSET = 1;
  private static final int POSITION = 2;
  private static final int PAGE_ENTRIES = 1024;
  private static final int ENTRIES_PER_BUCKET = 2;
  private static final int MAX_ENTRIES = 1 << 30;
  /** The keys are spilled only if that frees at least the inverse of this number of the memory. */
  private static final int MIN_SPILL_DIVISOR = 16;
  /** Entries are numbered from 1, so that a new bucket is empty. */
  private static final int NONE = 0;

  private final CleaningLimits limits;
  private final KeyHash hash;
  private final KeyStore keys;
  private final List<long[]> pages = new ArrayList<>();
  private int[] buckets = new int[16];
  private int size;
  private long chargedBytes;

  OffsetMap(PartitionDirectory directory, CleaningLimits limits) {
    this.limits = limits;
    this.hash = new KeyHash(limits.hashSeed());
    this.keys = new KeyStore(directory);
  }

  /** Sets the newest offset of a key. The map can exceed its memory limit until the next {@link #makeRoom}. */
  void put(byte[] key, long offset) throws IOException {
    int hashed = hash.of(key);
    int entry = find(key, hashed, -1);
    if (entry == NONE) {
      if (size % PAGE_ENTRIES == 0) {
        pages.add(new long[PAGE_ENTRIES * WORDS]);
      }
      entry = ++size;
      set(entry, POSITION, keys.add(key));
      link(entry, hashed);
      if (size / ENTRIES_PER_BUCKET > buckets.length) {
        growBuckets();
      }
    }
    set(entry, OFFSET, offset);
  }

  /** Returns whether the key has a newer offset than the given one. */
  boolean supersedes(byte[] key, long offset) throws IOException {
    return find(key, hash.of(key), offset) != NONE;
  }

  /** Returns the key's entry if its offset is above the given one. Only such entries cost a comparison of keys. */
  private int find(byte[] key, int hashed, long aboveOffset) throws IOException {
    for (int entry = buckets[hashed & (buckets.length - 1)]; entry != NONE; entry = (int) get(entry, 0)) {
      if (hashOf(entry) == hashed && get(entry, OFFSET) > aboveOffset && keys.matches(get(entry, POSITION), key)) {
        return entry;
      }
    }
    return NONE;
  }

  private void growBuckets() {
    buckets = new int[2 * buckets.length];
    for (int entry = 1; entry <= size; entry++) {
      link(entry, hashOf(entry));
    }
  }

  private void link(int entry, int hashed) {
    int bucket = hashed & (buckets.length - 1);
    set(entry, 0, (long) hashed << Integer.SIZE | buckets[bucket]);
    buckets[bucket] = entry;
  }

  private int hashOf(int entry) {
    return (int) (get(entry, 0) >>> Integer.SIZE);
  }

  private long get(int entry, int word) {
    return pages.get((entry - 1) / PAGE_ENTRIES)[(entry - 1) % PAGE_ENTRIES * WORDS + word];
  }

  private void set(int entry, int word, long value) {
    pages.get((entry - 1) / PAGE_ENTRIES)[(entry - 1) % PAGE_ENTRIES * WORDS + word] = value;
  }

  /** Charges the map's memory, spills its keys if memory is short, and returns whether more keys may be added. */
  boolean makeRoom() throws IOException {
    long limit = limits.availableBytes(chargedBytes);
    if (heapBytes() >= limit && keys.heapBytes() > limit / MIN_SPILL_DIVISOR) {
      keys.spill();
    }
    charge(heapBytes());
    return chargedBytes < limit && size < MAX_ENTRIES;
  }

  private long heapBytes() {
    return (long) size * WORDS * Long.BYTES + (long) buckets.length * Integer.BYTES + keys.heapBytes();
  }

  private void charge(long bytes) {
    limits.memory().add(bytes - chargedBytes);
    chargedBytes = bytes;
  }

  /** Releases the memory and deletes the spilled keys. The map must not be used afterwards. */
  @Override
  public void close() throws IOException {
    charge(0);
    pages.clear();
    buckets = new int[0];
    keys.close();
  }
}
