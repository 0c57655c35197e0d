package io.ottla.broker.log.segment;

import io.ottla.broker.log.port.SegmentFile;
import io.ottla.broker.log.port.StorageFullException;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Which timestamps a segment reaches by which offset. An entry {@code (t, o)} says: the batch whose last offset is
 * {@code o} has the largest timestamp {@code t}, and no record up to {@code o} is later. Entries ascend strictly in
 * both. In the file an entry is the timestamp (i64) and the offset relative to the segment's base (i32), as the field's
 * tools expect.
 *
 * <p>Not relied on: a reader that follows an entry checks it against the batch, and {@link Segment} rebuilds a file it
 * finds in doubt. Looking up by time is rare, so nothing is kept in memory. One thread changes it, any read: an entry
 * is visible once {@code count} covers it.
 */
public final class TimeIndex {
  public static final int ENTRY_BYTES = 12;
  private static final int LOAD_BYTES = 8192 * ENTRY_BYTES;

  record Entry(long timestamp, int relativeOffset) {}

  private final SegmentFile file;
  private volatile int count;
  private long lastTimestamp = -1;

  /** An index over a file of which nothing is trusted yet; follow with {@link #load} or {@link #clear}. */
  TimeIndex(SegmentFile file) {
    this.file = file;
  }

  SegmentFile file() {
    return file;
  }

  int count() {
    return count;
  }

  /** Takes the file's entries as far as they ascend and lie below {@code endRelativeOffset}; cuts the rest off. */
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

  /** Uses a sealed segment's file as it is; false if its size alone shows that it is no index. */
  boolean attach() throws IOException {
    long size = file.size();
    count = (int) (size / ENTRY_BYTES);
    return size % ENTRY_BYTES == 0;
  }

  void clear() throws IOException {
    keep(0, -1);
  }

  /** Adds an entry if its timestamp is later than the last one's. */
  void advance(long timestamp, int relativeOffset) throws IOException {
    if (timestamp > lastTimestamp) {
      int used = count;
      file.append(ByteBuffer.allocate(ENTRY_BYTES).putLong(timestamp).putInt(relativeOffset).flip());
      lastTimestamp = timestamp;
      count = used + 1;
    }
  }

  /**
   * Like {@link #advance}, but does without the entry on a full disk: an append is being taken back, and may not fail
   * for an index entry.
   */
  void advanceIfThereIsRoom(long timestamp, int relativeOffset) throws IOException {
    try {
      advance(timestamp, relativeOffset);
    } catch (StorageFullException e) {
      file.truncate((long) count * ENTRY_BYTES);
    }
  }

  /** Number of entries with a timestamp below this one. */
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
