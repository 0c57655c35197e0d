package io.ottla.controller.storage;

import io.ottla.controller.raft.LogEntry;
import io.ottla.controller.raft.SnapshotId;
import io.ottla.controller.raft.port.RaftLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The metadata log, stored in segment files. Only the storage thread writes, and readers never wait for a flush. A
 * failed write or flush is fatal: the page cache may have dropped the unflushed data, so a retry could acknowledge
 * entries that are not on disk.
 */
public final class FileRaftLog implements RaftLog, AutoCloseable {

  private static final long CACHE_BYTES = 16L * 1024 * 1024;
  private static final long FIRST_INDEX = 1;

  private final Directory directory;
  private final int segmentBytes;
  private final RecoveryPoint recoveryPoint;
  private final LogIndex index;
  private long endPosition;
  private volatile long durableIndex;
  private boolean failed;

  private FileRaftLog(Directory directory, int segmentBytes, RecoveryPoint recoveryPoint, LogIndex recovered) {
    this.directory = directory;
    this.segmentBytes = segmentBytes;
    this.recoveryPoint = recoveryPoint;
    this.index = recovered;
    this.endPosition = index.lastSegment().file().size();
    this.durableIndex = index.lastIndex();
    recoveryPoint.advance(durableIndex, index.lastSegment().baseIndex());
  }

  /** Durably creates an empty log, or completes an interrupted attempt. {@link #isUnwritten} must be true. */
  static void create(Directory directory) {
    Segment.create(directory, Segment.name(FIRST_INDEX), new SegmentHeader(FIRST_INDEX, 0, 0)).file().close();
  }

  /** Returns whether the directory has never held entries: at most {@link #create} has run, fully or in part. */
  static boolean isUnwritten(Directory directory) {
    String first = Segment.name(FIRST_INDEX);
    return directory.names().stream().filter(name -> Segment.isName(name) || Segment.isReplacement(name))
        .allMatch(name -> name.equals(first) && directory.read(name).length <= SegmentHeader.BYTES);
  }

  /**
   * Opens and recovers a log created by {@link #create}.
   *
   * @param hasValidSnapshot tests whether a complete, valid snapshot with the given id exists
   * @throws StorageCorruptionException if flushed entries may be missing
   */
  static FileRaftLog open(Directory directory, int segmentBytes, Predicate<SnapshotId> hasValidSnapshot) {
    return open(directory, segmentBytes, CACHE_BYTES, hasValidSnapshot);
  }

  static FileRaftLog open(Directory directory, int segmentBytes, long cacheBytes,
      Predicate<SnapshotId> hasValidSnapshot) {
    RecoveryPoint recoveryPoint = RecoveryPoint.open(directory);
    LogIndex index = new LogIndex(cacheBytes);
    try {
      new LogRecovery(directory, recoveryPoint, index, hasValidSnapshot).recover();
    } catch (RuntimeException e) {
      index.segments().forEach(segment -> segment.file().close());
      recoveryPoint.close();
      throw e;
    }
    return new FileRaftLog(directory, segmentBytes, recoveryPoint, index);
  }

  @Override
  public long firstIndex() {
    return index.firstIndex();
  }

  @Override
  public long lastIndex() {
    return index.lastIndex();
  }

  @Override
  public long termAt(long at) {
    return index.termAt(at);
  }

  @Override
  public int sizeAt(long at) {
    return index.sizeAt(at);
  }

  @Override
  public long durableIndex() {
    return durableIndex;
  }

  @Override
  public List<LogEntry> read(long fromIndex, int maxEntries, int maxBytes) {
    List<LogIndex.Located> located = index.locate(fromIndex, maxEntries, maxBytes);
    List<LogEntry> entries = new ArrayList<>(located.size());
    for (LogIndex.Located one : located) {
      LogEntry entry = one.entry();
      entries.add(entry == null ? readFrame(one) : entry);
    }
    return entries;
  }

  private LogEntry readFrame(LogIndex.Located located) {
    SharedFile file = located.segment().shared();
    if (!file.acquire()) {
      throw new IndexOutOfBoundsException("index " + located.index() + " has just been removed");
    }
    try {
      ByteBuffer bytes = ByteBuffer.allocate(located.size());
      file.read(bytes, located.position());
      Frame frame = Frame.decode(bytes.flip(), 0);
      if (frame == null || frame.entry().index() != located.index()) {
        throw new StorageCorruptionException(directory.pathOf(located.segment().name()),
            "is corrupt: entry " + located.index() + " cannot be read back");
      }
      return frame.entry();
    } finally {
      file.release();
    }
  }

  @Override
  public void append(List<LogEntry> entries) {
    checkContiguous(entries);
    begin();
    if (endPosition >= segmentBytes) {
      roll();
    }
    int total = 0;
    for (LogEntry entry : entries) {
      total = Math.addExact(total, Frame.HEADER_BYTES + entry.payload().length);
    }
    ByteBuffer bytes = ByteBuffer.allocate(total);
    int[] crcs = new int[entries.size()];
    int crc = index.crcAt(index.lastIndex());
    for (int i = 0; i < crcs.length; i++) {
      crc = Frame.encode(entries.get(i), crc, durableIndex, bytes);
      crcs[i] = crc;
    }
    index.lastSegment().file().write(bytes.flip(), endPosition);
    for (int i = 0; i < crcs.length; i++) {
      int size = Frame.HEADER_BYTES + entries.get(i).payload().length;
      index.add(entries.get(i), endPosition, size, crcs[i]);
      endPosition += size;
    }
    failed = false;
  }

  private void checkContiguous(List<LogEntry> entries) {
    long last = index.lastIndex();
    long term = index.termAt(last);
    for (LogEntry entry : entries) {
      if (entry.index() != last + 1 || entry.term() < term) {
        throw new IllegalArgumentException(entry + " cannot follow index " + last + " of term " + term);
      }
      last = entry.index();
      term = entry.term();
    }
  }

  /** Rolls to a new segment. The old segment is flushed first, so that only the last segment can have a torn tail. */
  private void roll() {
    index.lastSegment().file().flush();
    durableIndex = index.lastIndex();
    SegmentHeader header = index.nextHeader();
    index.addSegment(Segment.create(directory, Segment.name(header.baseIndex()), header));
    recoveryPoint.advanceDurably(durableIndex, header.baseIndex());
    endPosition = SegmentHeader.BYTES;
  }

  @Override
  public void truncateFrom(long fromIndex) {
    long position = index.positionOf(fromIndex);
    begin();
    // Record the truncation in the recovery point first, and clear that record only after the truncation is durable.
    // After a crash in between, recovery finishes the truncation.
    recoveryPoint.beginTruncation(fromIndex - 1, index.segmentOf(fromIndex).baseIndex());
    durableIndex = Math.min(durableIndex, fromIndex - 1);
    index.truncateFrom(fromIndex).forEach(this::delete);
    index.lastSegment().file().truncate(position);
    index.lastSegment().file().flush();
    recoveryPoint.endTruncation();
    endPosition = position;
    failed = false;
  }

  @Override
  public void dropPrefix(long lastIndex) {
    if (lastIndex > durableIndex) {
      throw new IllegalArgumentException("cannot drop entries up to " + lastIndex + ": the durable index "
          + "is " + durableIndex);
    }
    begin();
    // Persist the durable index first, so that recovery does not mistake a shorter log for the result of an interrupted
    // snapshot installation.
    recoveryPoint.advanceDurably(durableIndex, index.lastSegment().baseIndex());
    // Delete the oldest segment first and make each deletion durable, so that a crash cannot leave a gap.
    index.dropPrefix(lastIndex).forEach(this::delete);
    failed = false;
  }

  private void delete(Segment segment) {
    directory.delete(segment.name());
    directory.flush();
    segment.shared().release();
  }

  @Override
  public void reset(long lastIndex, long lastTerm) {
    if (lastIndex < 1 || lastTerm < 1) {
      throw new IllegalArgumentException(
          "cannot reset the log to the invalid snapshot id " + lastIndex + ":" + lastTerm);
    }
    begin();
    SegmentHeader header = new SegmentHeader(lastIndex + 1, lastTerm, 0);
    Segment only = Segment.create(directory, Segment.name(lastIndex + 1) + Segment.REPLACEMENT, header);
    List<Segment> removed = index.start(only, header);
    durableIndex = lastIndex;
    endPosition = SegmentHeader.BYTES;
    LogRecovery.replaceAll(directory, recoveryPoint, header);
    removed.forEach(segment -> segment.shared().release());
    recoveryPoint.advance(lastIndex, header.baseIndex());
    failed = false;
  }

  @Override
  public void flush() {
    begin();
    index.lastSegment().file().flush();
    durableIndex = index.lastIndex();
    failed = false;
  }

  /** Records the flushed index in the checkpoint file. The storage thread calls this method about once a second. */
  public void updateRecoveryPoint() {
    begin();
    recoveryPoint.advance(durableIndex, index.lastSegment().baseIndex());
    failed = false;
  }

  /** Marks the log as failed until the calling write succeeds. Throws if an earlier write failed. */
  private void begin() {
    if (failed) {
      throw new UncheckedIOException(new IOException("an earlier write to the metadata log failed; no further writes "
          + "are allowed"));
    }
    failed = true;
  }

  @Override
  public void close() {
    index.segments().forEach(segment -> segment.file().close());
    recoveryPoint.close();
  }
}
