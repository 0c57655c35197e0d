package io.ottla.broker.log.segment;

import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.SegmentFile;
import io.ottla.broker.log.port.StorageFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Atomically replaces segments with a compacted segment, so that a crash at any step leaves either the old segments or
 * the new one. First, the flushed new files are renamed with the suffix {@code .swap}, the data file last; the swap is
 * committed once that name is durable. Second, the old segments are retired. Third, the new files get their final
 * names. The directory is flushed after each step. This class is stateless.
 *
 * <p>When recovery has copied the tail of a log, the new segment starts inside an old segment. The old segment is then
 * truncated at that point.
 */
public final class SegmentSwap {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentSwap.class);
  private static final int COPY_BYTES = 256 * 1024;

  private SegmentSwap() {
  }

  /** Swaps in the compacted segment. The old segments stay open under their {@code .deleted} names. */
  public static void swap(PartitionDirectory directory, List<Segment> old, Segment fresh) throws IOException {
    fresh.renameTo(SegmentNames.SWAP_SUFFIX);
    directory.flush();
    for (Segment segment : old) {
      segment.retire();
    }
    directory.flush();
    fresh.renameTo("");
    directory.flush();
  }

  /**
   * Copies the tail of the active segment, up to byte position {@code to}, into a new segment. {@link #replaceEnd}
   * or {@link #recover} then swaps in the copy.
   *
   * @return false if there is not enough disk space for the copy
   */
  public static boolean copyEnd(PartitionDirectory directory, SegmentFile active, UnflushedTail from, int to)
      throws IOException {
    String name = SegmentNames.log(from.offset());
    try (SegmentFile copy = directory.open(name + SegmentNames.CLEANED_SUFFIX)) {
      copy.truncate(0); // an earlier startup may have left a partial copy
      ByteBuffer piece = ByteBuffer.allocate(Math.min(COPY_BYTES, to - from.position()));
      for (int at = from.position(); at < to; at += piece.limit()) {
        piece.clear().limit(Math.min(piece.capacity(), to - at));
        active.read(piece, at);
        copy.append(piece.flip());
      }
      copy.flush();
      copy.renameTo(name + SegmentNames.SWAP_SUFFIX);
      directory.flush();
      return true;
    } catch (StorageFullException e) {
      LOG.warn("partition={} has no disk space to copy its unflushed tail from offset {}: {}",
          directory.metadata().id(), from.offset(), e.getMessage());
      directory.delete(name + SegmentNames.CLEANED_SUFFIX);
      return false;
    }
  }

  /**
   * Durably swaps in the copy that {@link #copyEnd} has just committed. The copy of a whole segment replaces the data
   * file atomically, and keeps the indexes. The segments must be closed.
   */
  public static void replaceEnd(PartitionDirectory directory, UnflushedTail from, int indexIntervalBytes)
      throws IOException {
    if (from.position() > 0) {
      truncatePrecedingSegment(directory, from.offset(), indexIntervalBytes);
    }
    String name = SegmentNames.log(from.offset());
    try (SegmentFile copy = directory.open(name + SegmentNames.SWAP_SUFFIX)) {
      copy.renameTo(name);
    }
    directory.flush();
  }

  /** Completes the committed swaps that a crash interrupted, and deletes the files of uncommitted swaps. */
  public static void recover(PartitionDirectory directory, int indexIntervalBytes) throws IOException {
    boolean changed = remove(directory, SegmentNames.CLEANED_SUFFIX);
    long[] pendingSwaps =
        SegmentNames.baseOffsets(directory.list(), SegmentNames.LOG_SUFFIX + SegmentNames.SWAP_SUFFIX);
    if (pendingSwaps.length > 0) {
      // The process may have died before it flushed the rename. Flush it before the old files are deleted.
      directory.flush();
    }
    for (long base : pendingSwaps) {
      truncatePrecedingSegment(directory, base, indexIntervalBytes);
      finish(directory, base);
    }
    changed |= remove(directory, SegmentNames.SWAP_SUFFIX);
    if (changed) {
      directory.flush();
    }
  }

  private static boolean remove(PartitionDirectory directory, String suffix) throws IOException {
    boolean any = false;
    for (String name : directory.list()) {
      if (name.endsWith(suffix)) {
        directory.delete(name);
        any = true;
      }
    }
    return any;
  }

  private static void truncatePrecedingSegment(PartitionDirectory directory, long base, int indexIntervalBytes)
      throws IOException {
    long before = -1;
    for (long old : SegmentNames.baseOffsets(directory.list(), SegmentNames.LOG_SUFFIX)) {
      before = old < base ? old : before;
    }
    if (before < 0) {
      return;
    }
    Segment segment = Segment.open(directory, before);
    try {
      segment.index().load(segment.size());
      BatchWalk last = segment.walkTo(base - 1, segment.size());
      boolean contiguous = last.size() > 0 && last.problem() == null && last.lastOffset() == base - 1;
      if (contiguous) {
        // Truncate even if the size is already right, because the process may have died before it flushed an earlier
        // truncation.
        segment.truncate((int) last.endPosition(), base, indexIntervalBytes);
        segment.completeTimes();
      }
    } finally {
      segment.close();
    }
  }

  private static void finish(PartitionDirectory directory, long base) throws IOException {
    long end = endOf(directory, base);
    for (long old : SegmentNames.baseOffsets(directory.list(), SegmentNames.LOG_SUFFIX)) {
      if (old >= base && old < end) {
        directory.delete(SegmentNames.log(old));
        directory.delete(SegmentNames.index(old));
        directory.delete(SegmentNames.timeIndex(old));
      }
    }
    directory.flush();
    List<String> present = directory.list();
    // Rename the data file last. As long as it has the swap suffix, recovery repeats all of these steps.
    for (String name : List.of(SegmentNames.index(base), SegmentNames.timeIndex(base), SegmentNames.log(base))) {
      if (present.contains(name + SegmentNames.SWAP_SUFFIX)) {
        try (SegmentFile file = directory.open(name + SegmentNames.SWAP_SUFFIX)) {
          file.renameTo(name);
        }
      }
    }
    directory.flush();
  }

  /**
   * Returns the offset after the last batch of a swap file. The file was flushed before it was renamed; later
   * corruption is detected by the subsequent steps of recovery.
   */
  private static long endOf(PartitionDirectory directory, long base) throws IOException {
    try (SegmentFile file = directory.open(SegmentNames.log(base) + SegmentNames.SWAP_SUFFIX)) {
      BatchWalk walk = new BatchWalk(file, 0, file.size());
      walk.toEnd();
      return walk.size() == 0 ? base : walk.lastOffset() + 1;
    }
  }
}
