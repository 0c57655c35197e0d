package io.ottla.broker.log.segment;

import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.SegmentFile;
import io.ottla.common.record.BatchFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A log segment: one file of consecutive batches, with its offset index and time index. Only the appending thread
 * modifies it; readers read only up to the size that the log has published.
 */
public final class Segment {
  public static final long NO_TIMESTAMP = -1;
  /** How far the index files may lag behind the batches. Recovery after a crash reads that much more of the log. */
  static final int INDEX_LAG_BYTES = 128 * 1024;

  private final long baseOffset;
  private final SegmentFile file;
  private final OffsetIndex index;
  private final TimeIndex times;
  private volatile int size;
  private volatile long nextOffset;
  private volatile long largestTimestamp = NO_TIMESTAMP;
  private long offsetOfLargest;
  private int bytesSinceIndexEntry;
  /** The position from which an index entry is written at once, together with the buffered entries. */
  private long indexWritePosition;
  private boolean indexesFlushed;
  /** The largest timestamp of the first batch. After a restart or a truncation, it is loaded on first use. */
  private volatile @Nullable Long firstTimestamp;

  private Segment(long baseOffset, SegmentFile file, OffsetIndex index, TimeIndex times, int size, long nextOffset) {
    this.baseOffset = baseOffset;
    this.file = file;
    this.index = index;
    this.times = times;
    this.size = size;
    this.nextOffset = nextOffset;
    this.offsetOfLargest = baseOffset;
  }

  /** Creates an empty segment. The caller must flush the directory before it uses the segment. */
  public static Segment create(PartitionDirectory directory, long baseOffset) throws IOException {
    return create(directory, baseOffset, "");
  }

  /** Creates an empty segment whose file names end with the given suffix. */
  public static Segment create(PartitionDirectory directory, long baseOffset, String suffix) throws IOException {
    Segment segment = open(directory, baseOffset, suffix);
    try {
      if (segment.size > 0) {
        // The file is left over from a roll that was undone. Its content was never part of the log.
        segment.size = 0;
        segment.file.truncate(0);
        segment.file.flush();
      }
      segment.indexesFlushed = segment.index.file().size() == 0 && segment.times.file().size() == 0;
      segment.index.clear();
      segment.times.clear();
      return segment;
    } catch (IOException e) {
      segment.close();
      throw e;
    }
  }

  /** Opens a new log's first segment, whose empty data file exists. Index files are created with their first entry. */
  public static Segment first(PartitionDirectory directory) throws IOException {
    Segment segment = new Segment(0, directory.open(SegmentNames.log(0)),
        new OffsetIndex(new LazyFile(directory, SegmentNames.index(0))),
        new TimeIndex(new LazyFile(directory, SegmentNames.timeIndex(0))), 0, 0);
    segment.index.clear();
    segment.times.clear();
    return segment;
  }

  /** Opens the files of an existing segment without validating them. */
  public static Segment open(PartitionDirectory directory, long baseOffset) throws IOException {
    return open(directory, baseOffset, "");
  }

  private static Segment open(PartitionDirectory directory, long baseOffset, String suffix) throws IOException {
    SegmentFile file = directory.open(SegmentNames.log(baseOffset) + suffix);
    OffsetIndex index = null;
    try {
      long size = file.size();
      if (size > Integer.MAX_VALUE) {
        throw new IOException(file.name() + " has " + size + " bytes, which exceeds the maximum segment size");
      }
      index = new OffsetIndex(directory.open(SegmentNames.index(baseOffset) + suffix));
      TimeIndex times = new TimeIndex(directory.open(SegmentNames.timeIndex(baseOffset) + suffix));
      return new Segment(baseOffset, file, index, times, (int) size, baseOffset);
    } catch (IOException e) {
      file.close();
      if (index != null) {
        index.file().close();
      }
      throw e;
    }
  }

  public long baseOffset() {
    return baseOffset;
  }

  /** Returns the offset after the last record. */
  public long nextOffset() {
    return nextOffset;
  }

  public int size() {
    return size;
  }

  public SegmentFile file() {
    return file;
  }

  public OffsetIndex index() {
    return index;
  }

  /** Returns the largest record timestamp, or {@link #NO_TIMESTAMP} if no record has one. */
  public long largestTimestamp() {
    return largestTimestamp;
  }

  /** Returns whether either index has reached {@code maxBytes}. Any thread may call this method. */
  public boolean hasFullIndex(int maxBytes) {
    return index.count() >= Math.max(1, maxBytes / OffsetIndex.ENTRY_BYTES)
        || times.count() >= Math.max(1, maxBytes / TimeIndex.ENTRY_BYTES);
  }

  /** Returns the largest timestamp of the first batch, which must exist. Only the appending thread may call this. */
  public long firstTimestamp() throws IOException {
    Long known = firstTimestamp;
    if (known == null) {
      BatchWalk walk = new BatchWalk(file, 0, size);
      if (!walk.next()) {
        throw new IOException("no batch at the start of " + file.name() + ": " + walk.problem());
      }
      known = walk.maxTimestamp();
      firstTimestamp = known;
    }
    return known;
  }

  /** Like {@link #firstTimestamp}, for any thread. Returns null if the value has not been loaded. */
  public @Nullable Long loadedFirstTimestamp() {
    return firstTimestamp;
  }

  /**
   * Returns whether {@code moreBytes} of batches that end at {@code lastOffset} fit within the segment's size limit and
   * relative offset range.
   */
  public boolean hasSpaceFor(long moreBytes, long lastOffset, int segmentBytes) {
    return lastOffset - baseOffset <= Integer.MAX_VALUE && size + moreBytes <= segmentBytes;
  }

  // ---- appending

  /**
   * Appends the whole batches between the buffer's position and limit, and returns their number. After an exception,
   * the caller must truncate the segment.
   */
  public int append(ByteBuffer batches, int indexIntervalBytes) throws IOException {
    int start = size;
    int from = batches.position();
    int to = batches.limit();
    file.append(batches.duplicate());
    int at = from;
    int count = 0;
    long last = nextOffset - 1;
    while (at < to) {
      last = BatchFormat.lastOffset(batches, at);
      indexBatch(last, maxRecordTimestamp(batches, at), start + (at - from),
          BatchFormat.sizeInBytes(batches, at), indexIntervalBytes);
      at += BatchFormat.sizeInBytes(batches, at);
      count++;
    }
    if (start == 0 && count > 0) {
      firstTimestamp = BatchFormat.maxTimestamp(batches, from);
    }
    size = start + (to - from);
    nextOffset = last + 1;
    return count;
  }

  /**
   * Returns the largest record timestamp of the batch at position {@code at}, or {@link #NO_TIMESTAMP} if the batch has
   * no records. An empty batch that compaction retained for its producer still has a timestamp in its header, but a
   * lookup would find no record at that time. The same is true of a transaction marker.
   */
  public static long maxRecordTimestamp(ByteBuffer buffer, int at) {
    return BatchFormat.count(buffer, at) == 0 || BatchFormat.isTransactionMarker(buffer, at) ? NO_TIMESTAMP
        : BatchFormat.maxTimestamp(buffer, at);
  }

  /**
   * Updates the segment's largest timestamp, and adds index entries for the batch if more than
   * {@code indexIntervalBytes} have been written since the previous entries.
   */
  public void indexBatch(long lastOffset, long maxRecordTimestamp, int position, int batchBytes, int indexIntervalBytes)
      throws IOException {
    updateLargestTimestamp(maxRecordTimestamp, lastOffset);
    if (bytesSinceIndexEntry > indexIntervalBytes) {
      indexesFlushed = false;
      index.append((int) (lastOffset - baseOffset), position);
      times.advance(largestTimestamp, (int) (offsetOfLargest - baseOffset));
      bytesSinceIndexEntry = 0;
      if (position >= indexWritePosition) {
        writeIndexes();
        indexWritePosition = (long) position + INDEX_LAG_BYTES;
      }
    }
    bytesSinceIndexEntry += batchBytes;
  }

  /** Writes the buffered index entries without a flush. They stay buffered while the disk is full. */
  public void writeIndexes() throws IOException {
    index.file().writeIfSpace();
    times.file().writeIfSpace();
  }

  private void updateLargestTimestamp(long timestamp, long lastOffset) {
    if (timestamp > largestTimestamp) {
      largestTimestamp = timestamp;
      offsetOfLargest = lastOffset;
    }
  }

  /** Appends the segment's largest timestamp as the final time index entry. Call this before {@link #seal}. */
  public void completeTimes() throws IOException {
    times.advance(largestTimestamp, (int) (offsetOfLargest - baseOffset));
    times.file().writeBuffer();
  }

  /** Flushes the data and the indexes of a segment that receives no more appends. */
  public void seal() throws IOException {
    file.flush();
    index.seal();
    times.file().flush();
  }

  /** Flushes the index files if they may have changed. A flush of the data file does not cover them. */
  public void flushIndexes() throws IOException {
    if (!indexesFlushed) {
      index.file().flushWhatFits();
      times.file().flushWhatFits();
      indexesFlushed = true;
    }
  }

  /** Records that a clean shutdown has flushed the indexes. Every recovery repeats its own changes to them. */
  public void assumeIndexesFlushed() {
    indexesFlushed = true;
  }

  /** Durably truncates the segment to {@code newSize} bytes, which end at offset {@code newNextOffset}. */
  public void truncate(int newSize, long newNextOffset, int indexIntervalBytes) throws IOException {
    indexesFlushed = false;
    indexWritePosition = 0;
    index.load(newSize);
    nextOffset = newNextOffset;
    size = newSize;
    firstTimestamp = null;
    file.truncate(newSize);
    file.flush();
    restoreTimes(newSize, newNextOffset, indexIntervalBytes);
    int entries = index.count();
    bytesSinceIndexEntry = newSize - (entries == 0 ? 0 : OffsetIndex.position(index.entry(entries - 1)));
  }

  // ---- lookup

  /**
   * Returns a cursor at the batch that contains {@code offset}, or at the last valid batch if there is no such batch.
   * {@code end} is the size of the segment that is visible to readers.
   */
  public BatchWalk walkTo(long offset, int end) throws IOException {
    int entries = index.countUpToOffset(offset - baseOffset);
    // If the index entry does not match its batch, ignore the entry and scan from the start.
    BatchWalk indexed = entries == 0 ? null : walkAt(index.entry(entries - 1), end);
    if (indexed != null) {
      return advance(indexed, offset);
    }
    BatchWalk walk = new BatchWalk(file, 0, end);
    walk.next();
    return advance(walk, offset);
  }

  private static BatchWalk advance(BatchWalk walk, long offset) throws IOException {
    while (walk.size() > 0 && walk.lastOffset() < offset) {
      if (!walk.next()) {
        break;
      }
    }
    return walk;
  }

  /**
   * Returns a cursor at the last indexed batch that lies entirely below {@code limitOffset} and starts at or before
   * {@code position}, or null if the index has no such batch.
   */
  public @Nullable BatchWalk walkAhead(long limitOffset, long position, int end) throws IOException {
    int entries = Math.min(index.countUpToOffset(limitOffset - 1 - baseOffset), index.countUpToPosition(position));
    return entries == 0 ? null : walkAt(index.entry(entries - 1), end);
  }

  /** Returns a cursor at the batch that an offset index entry points to, or null if the entry is invalid. */
  public @Nullable BatchWalk walkAt(long entry, int end) throws IOException {
    if (OffsetIndex.position(entry) < 0 || OffsetIndex.position(entry) >= end) {
      return null;
    }
    BatchWalk walk = new BatchWalk(file, OffsetIndex.position(entry), end);
    boolean valid = walk.next() && walk.lastOffset() == baseOffset + OffsetIndex.relativeOffset(entry);
    return valid ? walk : null;
  }

  /**
   * Returns a cursor at or before the first batch with a timestamp of at least {@code timestamp}. If the segment has no
   * batch, the cursor is not positioned.
   */
  public BatchWalk walkToTimestamp(long timestamp, int end) throws IOException {
    int entries = times.countBefore(timestamp);
    BatchWalk walk = entries == 0 ? null : walkAt(times.entry(entries - 1), end);
    if (walk == null) {
      walk = new BatchWalk(file, 0, end);
      walk.next();
    }
    return walk;
  }

  /** Returns a cursor at the batch that a time index entry points to, or null if the entry is invalid. */
  private @Nullable BatchWalk walkAt(TimeIndex.Entry entry, int end) throws IOException {
    long offset = baseOffset + entry.relativeOffset();
    BatchWalk walk = walkTo(offset, end);
    boolean valid = walk.size() > 0 && walk.lastOffset() == offset && walk.maxRecordTimestamp() == entry.timestamp();
    return valid ? walk : null;
  }

  // ---- recovery

  /** Sets the size and next offset found by recovery. The offset index must already be consistent with them. */
  public void recovered(int newSize, long newNextOffset) {
    size = newSize;
    nextOffset = newNextOffset;
  }

  /** Durably rebuilds an inactive segment's offset index from the batch headers, up to the first invalid header. */
  public void rebuildOffsetIndex(int indexIntervalBytes) throws IOException {
    index.clear();
    BatchWalk walk = new BatchWalk(file, 0, size);
    int bytes = 0;
    while (walk.next()) {
      if (bytes > indexIntervalBytes) {
        index.append((int) (walk.lastOffset() - baseOffset), (int) walk.position());
        bytes = 0;
      }
      bytes += walk.size();
    }
    if (index.count() > 0) { // every start rebuilds an index that is rightly empty
      index.seal();
    }
  }

  /**
   * Prepares the segment for {@link #indexBatch} calls that start with the batch at {@code position}. That batch must
   * be the first batch or have an offset index entry, and later entries must already have been removed.
   *
   * @return whether the time index was valid
   */
  public boolean resumeIndexing(int position, long offset, int indexIntervalBytes) throws IOException {
    bytesSinceIndexEntry = 0;
    return restoreTimes(position, offset, indexIntervalBytes);
  }

  /**
   * Makes the time index consistent with the first {@code end} bytes of the segment, which end at {@code endOffset}.
   * The time index may lag behind the data and the offset index, so the batches after its last entry are scanned. If
   * that entry does not match its batch, the whole time index is rebuilt.
   *
   * @return whether the existing entries could be kept
   */
  private boolean restoreTimes(int end, long endOffset, int indexIntervalBytes) throws IOException {
    times.load(endOffset - baseOffset);
    largestTimestamp = NO_TIMESTAMP;
    offsetOfLargest = baseOffset;
    BatchWalk walk = times.count() == 0 ? null : walkAt(times.entry(times.count() - 1), end);
    boolean kept = walk != null;
    if (walk == null) {
      times.clear();
      walk = new BatchWalk(file, 0, end);
    }
    int bytes = 0;
    boolean more = kept || walk.next();
    while (more) {
      updateLargestTimestamp(walk.maxRecordTimestamp(), walk.lastOffset());
      if (bytes > indexIntervalBytes) {
        times.advanceIfSpace(largestTimestamp, (int) (offsetOfLargest - baseOffset));
        bytes = 0;
      }
      bytes += walk.size();
      more = walk.next();
    }
    return kept || times.count() == 0;
  }

  /**
   * Uses the existing time index of an inactive segment if its last entry is correct and no subsequent batch has a
   * later timestamp, and otherwise rebuilds it. A missing entry would hide records from timestamp lookups and let
   * retention delete them too early.
   *
   * @return whether the existing time index was valid
   */
  public boolean attachTimes(int indexIntervalBytes) throws IOException {
    if (size == 0 || (times.attach() && times.count() > 0 && isLastTimeEntryValid())) {
      return true;
    }
    times.clear();
    restoreTimes(size, nextOffset, indexIntervalBytes);
    completeTimes();
    if (times.count() > 0) {
      times.file().flush();
    }
    return largestTimestamp == NO_TIMESTAMP;
  }

  private boolean isLastTimeEntryValid() throws IOException {
    TimeIndex.Entry last = times.entry(times.count() - 1);
    BatchWalk walk = walkAt(last, size);
    if (walk == null) {
      return false;
    }
    updateLargestTimestamp(last.timestamp(), baseOffset + last.relativeOffset());
    while (walk.next()) {
      if (walk.maxRecordTimestamp() > last.timestamp()) {
        return false;
      }
    }
    return true;
  }

  // ---- closing and deletion

  public void close() throws IOException {
    try (var _ = times.file(); var _ = index.file()) {
      file.close();
    }
  }

  /** Renames the files with the {@code .deleted} suffix, so that recovery does not load them. They stay readable. */
  public void retire() throws IOException {
    renameTo(SegmentNames.DELETED_SUFFIX);
  }

  /** Renames the files to their base names plus {@code suffix}. The indexes are renamed before the data file. */
  void renameTo(String suffix) throws IOException {
    index.file().renameTo(SegmentNames.index(baseOffset) + suffix);
    times.file().renameTo(SegmentNames.timeIndex(baseOffset) + suffix);
    file.renameTo(SegmentNames.log(baseOffset) + suffix);
  }

  /** Closes the files and deletes them under their current names. */
  public void delete(PartitionDirectory directory) throws IOException {
    close();
    directory.delete(file.name());
    directory.delete(index.file().name());
    directory.delete(times.file().name());
  }
}
