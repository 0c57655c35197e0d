package io.ottla.broker.log.segment;

import io.ottla.broker.log.port.SegmentFile;
import io.ottla.broker.log.port.StorageFullException;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The sparse time index of one segment, which maps timestamps to offsets. An entry {@code (t, o)} means that the batch
 * with last offset {@code o} has the largest timestamp {@code t}, and that no record up to {@code o} has a later
 * timestamp. Entries are strictly increasing in both values. The file uses Kafka's format, in which an entry is the
 * timestamp (i64) and the offset relative to the segment's base offset (i32).
 *
 * <p>The index is not trusted: a reader validates an entry against its batch, and {@link Segment} rebuilds an
 * inconsistent file. Timestamp lookups are rare, so no entries are cached in memory. One thread modifies the index, and
 * any thread may read it. An entry is visible once {@code count} includes it.
 */
public final class TimeIndex {
  public static final int ENTRY_BYTES = 12;
  private static final int LOAD_BYTES = 8192 * ENTRY_BYTES;

  record Entry(long timestamp, int relativeOffset) {}

  private final BufferedFile file;
  private volatile int count;
  private long lastTimestamp = -1;

  /** Creates an index over a file whose content is not validated yet. Call {@link #load} or {@link #clear} next. */
  TimeIndex(SegmentFile file) throws IOException {
    this.file = new BufferedFile(file);
  }

  BufferedFile file() {
    return file;
  }

  int count() {
    return count;
  }

  /** Loads the leading entries that are increasing and below {@code endRelativeOffset}, and truncates the rest. */
  void load(long endRelativeOffset) throws IOException {
    int size = (int) file.size();
    ByteBuffer bytes = ByteBuffer.allocate(Math.min(size, LOAD_BYTES)).limit(0);
    int kept = 0;
    long timestamp = -1;
    int offset = -1;
    while (kept < size / ENTRY_BYTES) {
      if (!bytes.hasRemaining()) {
        file.read(bytes.clear(), (long) kept * ENTRY_BYTES);
        bytes.flip();
      }
      if (bytes.remaining() < ENTRY_BYTES) {
        break;
      }
      long nextTimestamp = bytes.getLong();
      int nextOffset = bytes.getInt();
      if (nextTimestamp <= timestamp || nextOffset <= offset || nextOffset >= endRelativeOffset) {
        break;
      }
      timestamp = nextTimestamp;
      offset = nextOffset;
      kept++;
    }
    keep(kept, timestamp);
  }

  private void keep(int entries, long timestampOfLast) throws IOException {
    if (file.size() > (long) entries * ENTRY_BYTES) {
      file.truncate((long) entries * ENTRY_BYTES);
    }
    count = entries;
    lastTimestamp = timestampOfLast;
  }

  /** Adopts an inactive segment's index file without reading it. Returns false if it ends with a partial entry. */
  boolean attach() throws IOException {
    long size = file.size();
    count = (int) (size / ENTRY_BYTES);
    return size % ENTRY_BYTES == 0;
  }

  void clear() throws IOException {
    keep(0, -1);
  }

  /** Appends an entry if its timestamp is later than the timestamp of the last entry. */
  void advance(long timestamp, int relativeOffset) throws IOException {
    if (timestamp > lastTimestamp) {
      int used = count;
      file.append(ByteBuffer.allocate(ENTRY_BYTES).putLong(timestamp).putInt(relativeOffset).flip());
      lastTimestamp = timestamp;
      count = used + 1;
    }
  }

  /**
   * Like {@link #advance}, but skips the entry if the disk is full. The rollback of an append uses this method, because
   * it must not fail for the sake of an index entry.
   */
  void advanceIfSpace(long timestamp, int relativeOffset) throws IOException {
    try {
      advance(timestamp, relativeOffset);
    } catch (StorageFullException e) {
      // The rejected entry has changed neither the file nor its buffer.
    }
  }

  /** Returns the number of entries whose timestamp is below {@code timestamp}. */
  int countBefore(long timestamp) throws IOException {
    int low = 0;
    int high = count;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (entry(middle).timestamp() < timestamp) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  Entry entry(int i) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(ENTRY_BYTES);
    file.read(bytes, (long) i * ENTRY_BYTES);
    return new Entry(bytes.getLong(0), bytes.getInt(Long.BYTES));
  }
}
