package io.ottla.broker.log.segment;

import io.ottla.broker.log.port.SegmentFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.LongPredicate;

/**
 * The sparse offset index of one segment, which maps the last offset of some batches to their byte positions. The index
 * is not trusted: a reader validates the batch that an entry points to. The file uses Kafka's format, in which an entry
 * is the offset relative to the segment's base offset and the position, both i32.
 *
 * <p>The newest entries of the active segment are also cached in memory; all others are searched in the file. One
 * thread modifies the index, and any thread may read it. An entry is visible once {@code count} includes it.
 */
public final class OffsetIndex {
  static final int ENTRY_BYTES = 8;
  /**
   * The maximum number of entries cached in memory. Without a limit, {@code index.interval.bytes=0} would let one
   * segment use over 100 MiB of heap.
   */
  public static final int MAX_CACHED = 256;
  private static final int LOAD_BYTES = 8192 * ENTRY_BYTES;

  private final BufferedFile file;
  private volatile Tail tail = Tail.EMPTY;
  private volatile int count;

  /**
   * A cache of consecutive entries, starting with entry number {@code first}. Slots at and beyond the index's
   * {@code count} are unused.
   */
  private static final class Tail {
    static final Tail EMPTY = new Tail(0, new long[0]);

    private final int first;
    private final long[] entries;

    Tail(int first, long[] entries) {
      this.first = first;
      this.entries = entries;
    }

    boolean holds(int number) {
      return number >= first && number - first < entries.length;
    }

    /**
     * Stores the next entry and returns the cache that holds it, which may be new. A full cache drops its older half.
     */
    Tail with(int number, long entry) {
      Tail next;
      if (holds(number)) {
        next = this;
      } else if (entries.length == 0 || number != first + entries.length) {
        next = new Tail(number, new long[16]);
      } else if (entries.length < MAX_CACHED) {
        next = new Tail(first, Arrays.copyOf(entries, entries.length * 2));
      } else {
        next = new Tail(first + MAX_CACHED / 2, Arrays.copyOfRange(entries, MAX_CACHED / 2, MAX_CACHED / 2 * 3));
      }
      next.entries[number - next.first] = entry;
      return next;
    }
  }

  /** Creates an index over a file whose content is not validated yet. Call {@link #load} or {@link #clear} next. */
  OffsetIndex(SegmentFile file) throws IOException {
    this.file = new BufferedFile(file);
  }

  BufferedFile file() {
    return file;
  }

  public int count() {
    return count;
  }

  /** Returns the last offset of the entry's batch, relative to the segment's base offset. */
  public static int relativeOffset(long entry) {
    return (int) (entry >> 32);
  }

  static int position(long entry) {
    return (int) entry;
  }

  /**
   * Loads the file's entries for as long as they are increasing and lie within {@code segmentSize}, and truncates the
   * rest.
   *
   * @return whether the entire file was valid
   */
  public boolean load(int segmentSize) throws IOException {
    int size = (int) file.size();
    ByteBuffer bytes = ByteBuffer.allocate(Math.min(size, LOAD_BYTES)).limit(0);
    Tail loaded = Tail.EMPTY;
    int validEntries = 0;
    long previous = -1;
    while (validEntries < size / ENTRY_BYTES) {
      if (!bytes.hasRemaining()) {
        file.read(bytes.clear(), (long) validEntries * ENTRY_BYTES);
        bytes.flip();
      }
      long entry = bytes.remaining() < ENTRY_BYTES ? -1 : bytes.getLong();
      boolean ascends = relativeOffset(entry) >= 0 && position(entry) >= 0 && position(entry) < segmentSize
          && (previous < 0 || follows(entry, previous));
      if (!ascends) {
        break;
      }
      loaded = loaded.with(validEntries++, entry);
      previous = entry;
    }
    count = validEntries;
    tail = loaded;
    boolean whole = validEntries * ENTRY_BYTES == size;
    if (!whole) {
      file.truncate((long) validEntries * ENTRY_BYTES);
    }
    return whole;
  }

  private static boolean follows(long entry, long previous) {
    return relativeOffset(entry) > relativeOffset(previous) && position(entry) > position(previous);
  }

  /** Adopts an inactive segment's index file without reading it. Returns false if it ends with a partial entry. */
  public boolean attach() throws IOException {
    long size = file.size();
    count = (int) (size / ENTRY_BYTES);
    tail = Tail.EMPTY;
    return size % ENTRY_BYTES == 0;
  }

  public void clear() throws IOException {
    file.truncate(0);
    tail = Tail.EMPTY;
    count = 0;
  }

  void append(int relativeOffset, int position) throws IOException {
    long entry = (long) relativeOffset << 32 | position;
    int used = count;
    tail = tail.with(used, entry);
    file.append(ByteBuffer.allocate(ENTRY_BYTES).putLong(entry).flip());
    count = used + 1;
  }

  public void truncate(int keep) throws IOException {
    if (file.size() > (long) keep * ENTRY_BYTES) {
      file.truncate((long) keep * ENTRY_BYTES);
    }
    count = Math.min(count, keep);
  }

  /** Flushes the file and drops the cached entries. Called when the segment is rolled. */
  void seal() throws IOException {
    file.flushWhatFits();
    tail = Tail.EMPTY;
  }

  /** Returns the number of entries whose relative offset is at most {@code relativeOffset}. */
  public int countUpToOffset(long relativeOffset) throws IOException {
    return countWhile(entry -> relativeOffset(entry) <= relativeOffset);
  }

  /** Returns the number of entries whose batch starts at or before {@code position}. */
  int countUpToPosition(long position) throws IOException {
    return countWhile(entry -> position(entry) <= position);
  }

  /**
   * Returns the number of leading entries that match, by binary search. Tries the cached entries first, so that a read
   * near the end of the log needs no index I/O.
   */
  private int countWhile(LongPredicate matches) throws IOException {
    int high = count;
    Tail cached = tail;
    boolean inTail = cached.first < high && cached.holds(cached.first) && matches.test(cached.entries[0]);
    int low = inTail ? cached.first + 1 : 0;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (matches.test(entry(middle))) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Returns entry {@code i} as a packed value. Decode it with {@link #relativeOffset} and {@link #position}. */
  public long entry(int i) throws IOException {
    Tail cached = tail;
    if (cached.holds(i)) {
      return cached.entries[i - cached.first];
    }
    ByteBuffer bytes = ByteBuffer.allocate(ENTRY_BYTES);
    file.read(bytes, (long) i * ENTRY_BYTES);
    return bytes.getLong(0);
  }
}
