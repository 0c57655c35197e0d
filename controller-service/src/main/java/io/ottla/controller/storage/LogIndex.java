package io.ottla.controller.storage;

import io.ottla.controller.raft.LogEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory index of the metadata log. It holds the list of segments, each entry's position and term, and a
 * size-limited cache of the newest entries. Every method is synchronized, short and free of I/O, so readers see each
 * change to the log atomically.
 */
final class LogIndex {
  private final long cacheBytes;
  private final List<Segment> segments = new ArrayList<>();
  private long firstIndex = 1;
  private long termBefore;
  private int crcBefore;
  private int count;
  private long[] terms = new long[64];
  private long[] positions = new long[64];
  private int[] sizes = new int[64];
  private int[] crcs = new int[64];
  private @Nullable LogEntry[] cached = new @Nullable LogEntry[64];
  private int cacheStart;
  private long cachedBytes;

  LogIndex(long cacheBytes) {
    this.cacheBytes = cacheBytes;
  }

  /** Resets the index to a single empty segment and returns the previous segments. */
  synchronized List<Segment> start(Segment first, SegmentHeader header) {
    List<Segment> removed = List.copyOf(segments);
    segments.clear();
    segments.add(first);
    firstIndex = header.baseIndex();
    termBefore = header.termBefore();
    crcBefore = header.crcBefore();
    Arrays.fill(cached, 0, count, null);
    count = 0;
    cacheStart = 0;
    cachedBytes = 0;
    return removed;
  }

  synchronized void addSegment(Segment segment) {
    segments.add(segment);
  }

  synchronized Segment lastSegment() {
    return segments.getLast();
  }

  /** Replaces the last segment with a copy that has the same content. */
  synchronized void replaceLastSegment(Segment copy) {
    segments.set(segments.size() - 1, copy);
  }

  /** Returns the segments, oldest first. */
  synchronized List<Segment> segments() {
    return List.copyOf(segments);
  }

  /** Returns the header for a new segment that starts after the last entry. */
  synchronized SegmentHeader nextHeader() {
    long last = lastIndex();
    return new SegmentHeader(last + 1, termAt(last), crcAt(last));
  }

  synchronized long firstIndex() {
    return firstIndex;
  }

  synchronized long lastIndex() {
    return firstIndex + count - 1;
  }

  synchronized long termAt(long index) {
    return index == firstIndex - 1 ? termBefore : terms[slot(index)];
  }

  synchronized int crcAt(long index) {
    return index == firstIndex - 1 ? crcBefore : crcs[slot(index)];
  }

  /** Returns {@link LogEntry#sizeInBytes()}, which differs from the size of the entry's frame. */
  synchronized int sizeAt(long index) {
    return sizes[slot(index)] - Frame.HEADER_BYTES + LogEntry.OVERHEAD_BYTES;
  }

  synchronized long positionOf(long index) {
    return positions[slot(index)];
  }

  synchronized void add(LogEntry entry, long position, int size, int crc) {
    if (count == terms.length) {
      grow();
    }
    terms[count] = entry.term();
    positions[count] = position;
    sizes[count] = size;
    crcs[count] = crc;
    cached[count] = entry;
    count++;
    cachedBytes += size;
    while (cachedBytes > cacheBytes && cacheStart < count - 1) {
      cachedBytes -= sizes[cacheStart];
      cached[cacheStart] = null;
      cacheStart++;
    }
  }

  /** Removes the entries from the given index on. Returns the segments that started after it, newest first. */
  synchronized List<Segment> truncateFrom(long index) {
    int slot = slot(index);
    uncache(slot, count);
    count = slot;
    cacheStart = Math.min(cacheStart, count);
    List<Segment> removed = new ArrayList<>();
    while (segments.getLast().baseIndex() > index) {
      removed.add(segments.removeLast());
    }
    return removed;
  }

  /**
   * Removes the segments that have no entries after the given index, except the last segment. Returns the removed
   * segments, oldest first.
   */
  synchronized List<Segment> dropPrefix(long lastDropped) {
    List<Segment> removed = new ArrayList<>();
    while (segments.size() > 1 && segments.get(1).baseIndex() <= lastDropped + 1) {
      removed.add(segments.removeFirst());
    }
    int dropped = Math.toIntExact(segments.getFirst().baseIndex() - firstIndex);
    if (dropped > 0) {
      termBefore = terms[dropped - 1];
      crcBefore = crcs[dropped - 1];
      uncache(0, dropped);
      shift(dropped);
      firstIndex += dropped;
    }
    return removed;
  }

  private void shift(int dropped) {
    int kept = count - dropped;
    System.arraycopy(terms, dropped, terms, 0, kept);
    System.arraycopy(positions, dropped, positions, 0, kept);
    System.arraycopy(sizes, dropped, sizes, 0, kept);
    System.arraycopy(crcs, dropped, crcs, 0, kept);
    System.arraycopy(cached, dropped, cached, 0, kept);
    Arrays.fill(cached, kept, count, null);
    count = kept;
    cacheStart = Math.max(0, cacheStart - dropped);
  }

  private void uncache(int from, int to) {
    for (int i = from; i < to; i++) {
      if (cached[i] != null) {
        cachedBytes -= sizes[i];
        cached[i] = null;
      }
    }
  }

  /** Returns the segment that contains the given index, or will contain it once it is appended. */
  synchronized Segment segmentOf(long index) {
    return segments.get(slotOfSegment(index));
  }

  /** Returns the locations of the entries from {@code fromIndex} that fit both limits, with the entry if cached. */
  synchronized List<Located> locate(long fromIndex, int maxEntries, int maxBytes) {
    if (fromIndex < firstIndex || fromIndex > lastIndex() + 1) {
      throw new IndexOutOfBoundsException("index " + fromIndex + " outside " + firstIndex + ".." + lastIndex());
    }
    List<Located> found = new ArrayList<>();
    int segment = slotOfSegment(fromIndex);
    long bytes = 0;
    for (int i = (int) (fromIndex - firstIndex); i < count && found.size() < maxEntries; i++) {
      bytes += sizeAt(firstIndex + i);
      if (bytes > maxBytes && !found.isEmpty()) {
        break;
      }
      if (segment + 1 < segments.size() && segments.get(segment + 1).baseIndex() <= firstIndex + i) {
        segment++;
      }
      found.add(new Located(firstIndex + i, segments.get(segment), positions[i], sizes[i], cached[i]));
    }
    return found;
  }

  private int slotOfSegment(long index) {
    int at = segments.size() - 1;
    while (at > 0 && segments.get(at).baseIndex() > index) {
      at--;
    }
    return at;
  }

  private int slot(long index) {
    if (index < firstIndex || index > lastIndex()) {
      throw new IndexOutOfBoundsException("index " + index + " outside " + firstIndex + ".." + lastIndex());
    }
    return (int) (index - firstIndex);
  }

  private void grow() {
    int size = terms.length * 2;
    terms = Arrays.copyOf(terms, size);
    positions = Arrays.copyOf(positions, size);
    sizes = Arrays.copyOf(sizes, size);
    crcs = Arrays.copyOf(crcs, size);
    cached = Arrays.copyOf(cached, size);
  }

  /**
   * The position and size of an encoded entry in a segment file.
   *
   * @param entry the entry if it is still cached, otherwise null
   */
  record Located(long index, Segment segment, long position, int size, @Nullable LogEntry entry) {}
}
