package io.ottla.controller.storage;

import io.ottla.controller.raft.SnapshotId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs crash recovery of the metadata log at startup. An invalid frame in the last segment is treated as a torn
 * tail and truncated, unless there is evidence that the frame had been flushed. Any other inconsistency means that
 * acknowledged entries may be lost, so the log fails to open.
 */
final class LogRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);

  private final Directory directory;
  private final RecoveryPoint recoveryPoint;
  private final LogIndex index;
  private final Predicate<SnapshotId> hasValidSnapshot;

  /**
   * @param hasValidSnapshot tests whether a complete, valid snapshot with the given id exists
   */
  LogRecovery(Directory directory, RecoveryPoint recoveryPoint, LogIndex index,
      Predicate<SnapshotId> hasValidSnapshot) {
    this.directory = directory;
    this.recoveryPoint = recoveryPoint;
    this.index = index;
    this.hasValidSnapshot = hasValidSnapshot;
  }

  /** Recovers the log and fills the in-memory index. All remaining entries are durable on return. */
  void recover() {
    directory.names().stream().filter(Segment::isReplacement).forEach(this::finishReset);
    removeTruncatedSegments();
    List<String> names = segmentNames();
    if (names.isEmpty()) {
      throw new StorageCorruptionException(directory.path(), "is formatted, but has no segment of the log");
    }
    if (recoveryPoint.segment() > Segment.baseIndex(names.getLast())) {
      throw new StorageCorruptionException(directory.pathOf(Segment.name(recoveryPoint.segment())),
          "is missing: it was the newest segment of the log");
    }
    for (int i = 0; i < names.size(); i++) {
      recover(names.get(i), i == 0, i == names.size() - 1);
    }
    if (recoveryPoint.index() > index.lastIndex()) {
      throw new StorageCorruptionException(directory.pathOf(names.getLast()), "ends the log at entry "
          + index.lastIndex() + ", although entries up to " + recoveryPoint.index() + " had been flushed to disk");
    }
    rewriteLastSegment();
    recoveryPoint.endTruncation();
  }

  /**
   * Rewrites the last segment, because its content may be only in the page cache. Earlier segments were flushed before
   * the last one was created.
   */
  private void rewriteLastSegment() {
    Segment last = index.lastSegment();
    index.replaceLastSegment(Segment.of(last.baseIndex(), directory.rewrite(last.name())));
    last.shared().release();
  }

  private List<String> segmentNames() {
    return directory.names().stream().filter(Segment::isName).toList();
  }

  private void removeTruncatedSegments() {
    for (String name : segmentNames().reversed()) {
      if (Segment.baseIndex(name) - 1 > recoveryPoint.truncatedTo()) {
        LOG.info("event=interrupted_truncation_finished file={} kept_index={}", name, recoveryPoint.truncatedTo());
        directory.delete(name);
        directory.flush();
      }
    }
  }

  /**
   * Finishes a log reset that a crash interrupted. If the replacement segment has a valid header, the deletion of the
   * old segments may have started, so the reset is completed. Otherwise, the replacement is deleted.
   */
  private void finishReset(String name) {
    SegmentHeader header;
    // After a process crash, this file's content and name may not be on disk yet. Make them durable, because all other
    // segments are about to be deleted.
    try (DiskFile file = directory.rewrite(name)) {
      header = SegmentHeader.decode(file.readAll());
    }
    if (header == null || header.baseIndex() != Segment.baseIndex(name)) {
      directory.delete(name);
      return;
    }
    SnapshotId snapshot = new SnapshotId(header.baseIndex() - 1, header.termBefore());
    if (!hasValidSnapshot.test(snapshot)) {
      throw new StorageCorruptionException(directory.pathOf(name),
          "marks an unfinished reset of the log to snapshot " + snapshot + ", which is missing or corrupt");
    }
    LOG.info("event=interrupted_log_reset_finished snapshot={}", snapshot);
    replaceAll(directory, recoveryPoint, header);
  }

  /**
   * Deletes all old segments and then renames the replacement segment to its final name. Until the rename, the
   * replacement's suffix marks the old segments as obsolete, so a crash may safely leave any of them behind.
   */
  static void replaceAll(Directory directory, RecoveryPoint recoveryPoint, SegmentHeader header) {
    // Entries after the snapshot no longer have to survive, and the snapshot covers all earlier entries.
    recoveryPoint.moveBack(header.baseIndex() - 1);
    directory.names().stream().filter(Segment::isName).forEach(directory::delete);
    directory.flush();
    String name = Segment.name(header.baseIndex());
    directory.rename(name + Segment.REPLACEMENT, name);
    directory.flush();
  }

  private void recover(String name, boolean first, boolean last) {
    long base = Segment.baseIndex(name);
    if (!first && base != index.lastIndex() + 1) {
      throw new StorageCorruptionException(directory.pathOf(name),
          "begins after a gap: the segment before it ends at entry " + index.lastIndex());
    }
    // The expected header is known, except for the first segment of a log whose prefix was dropped.
    boolean known = !first || base == 1;
    SegmentHeader expected = first ? new SegmentHeader(base, 0, 0) : index.nextHeader();
    byte[] content = content(name, expected);
    SegmentHeader header = SegmentHeader.decode(content);
    if (header == null && last && known && interruptedCreation(content)) {
      LOG.info("event=segment_creation_completed file={}", name);
      add(Segment.create(directory, name, expected), expected, first);
      return;
    }
    if (header == null) {
      throw corruptionError(name, 0, "its header is invalid");
    }
    if (known ? !header.equals(expected) : header.baseIndex() != base || header.termBefore() < 1) {
      throw corruptionError(name, 0, "its header does not continue the log");
    }
    Segment segment = Segment.of(base, directory.open(name));
    add(segment, header, first);
    int end = readFrames(ByteBuffer.wrap(content));
    if (end < content.length) {
      if (!last) {
        throw corruptionError(name, end, "it is not the last segment");
      }
      truncateTornTail(name, segment.file(), ByteBuffer.wrap(content), end);
    }
  }

  private byte[] content(String name, SegmentHeader expected) {
    byte[] content = directory.read(name);
    byte[] upgraded = SegmentHeader.upgrade(content, expected);
    if (upgraded == null) {
      return content;
    }
    LOG.info("event=segment_upgraded file={}", name);
    directory.replace(name, upgraded);
    return upgraded;
  }

  private void add(Segment segment, SegmentHeader header, boolean first) {
    if (first) {
      index.start(segment, header);
    } else {
      index.addSegment(segment);
    }
  }

  /**
   * Returns whether a segment without a valid header is the result of an interrupted creation. Frames are written only
   * after the header is flushed, so such a file contains no frames.
   */
  private boolean interruptedCreation(byte[] content) {
    for (int i = SegmentHeader.BYTES; i < content.length; i++) {
      if (content[i] != 0) {
        return false;
      }
    }
    return recoveryPoint.index() <= index.lastIndex();
  }

  private int readFrames(ByteBuffer bytes) {
    int position = SegmentHeader.BYTES;
    Frame frame = next(bytes, position);
    while (frame != null && frame.entry().index() <= recoveryPoint.truncatedTo()) {
      index.add(frame.entry(), position, frame.sizeInBytes(), frame.crc());
      position += frame.sizeInBytes();
      frame = next(bytes, position);
    }
    return position;
  }

  private @Nullable Frame next(ByteBuffer bytes, int position) {
    Frame frame = Frame.decode(bytes, position);
    long last = index.lastIndex();
    boolean follows = frame != null && frame.entry().index() == last + 1
        && frame.entry().term() >= index.termAt(last) && frame.prevCrc() == index.crcAt(last)
        && frame.durableAtWrite() <= last;
    return follows ? frame : null;
  }

  private void truncateTornTail(String name, DiskFile file, ByteBuffer bytes, int end) {
    long torn = index.lastIndex() + 1;
    if (recoveryPoint.index() >= torn) {
      throw corruptionError(name, end,
          "index " + torn + " had been flushed to disk (the flush checkpoint is at index " + recoveryPoint.index()
              + ")");
    }
    if (torn <= recoveryPoint.truncatedTo()) {
      checkTailWasNotFlushed(name, bytes, end, torn);
    }
    LOG.warn("event=torn_tail_cut file={} position={} bytes={} last_index={}", name, end, bytes.limit() - end,
        index.lastIndex());
    file.truncate(end);
  }

  private void checkTailWasNotFlushed(String name, ByteBuffer bytes, int end, long torn) {
    for (int at = end + 1; at <= bytes.limit() - Frame.HEADER_BYTES; at++) {
      long claimed = bytes.getLong(at + 8);
      Frame later = claimed > torn && claimed < torn + bytes.limit() ? Frame.decode(bytes, at) : null;
      if (later != null && provesFlushed(later, torn)) {
        throw corruptionError(name, end, "index " + torn + " had been flushed to disk (as recorded in "
            + "entry " + claimed + ")");
      }
    }
  }

  /**
   * Returns whether a later entry on disk proves that the partially written entry had been flushed. Terms never
   * decrease along the log, so an entry with an older term than the last valid one predates a truncation and proves
   * nothing.
   */
  private boolean provesFlushed(Frame later, long torn) {
    return later.durableAtWrite() >= torn && later.entry().term() >= index.termAt(index.lastIndex());
  }

  private StorageCorruptionException corruptionError(String name, int position, String evidence) {
    return new StorageCorruptionException(directory.pathOf(name),
        "is corrupt at byte " + position + ", which a crash cannot explain: " + evidence);
  }
}
