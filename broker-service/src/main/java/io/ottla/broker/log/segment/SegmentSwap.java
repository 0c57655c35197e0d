package io.ottla.broker.log.segment;

import io.ottla.broker.log.CleanedGroup;
import io.ottla.broker.log.TailScan;
import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.SegmentFile;
import io.ottla.broker.log.port.StorageFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts a cleaned segment in the place of others so that a crash at any step leaves the old ones or the new one: the new
 * files, forced, get the suffix {@code .swap}, the log's last; from when that name is durable the new segment counts.
 * Then the old files go, then the new ones get their names. Each of the three is forced before the next. Stateless.
 *
 * <p>The new one may also begin inside an old one, when a start has copied the end of a log: then the old one is cut
 * there.
 */
public final class SegmentSwap {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentSwap.class);
  private static final int COPY_BYTES = 1024 * 1024;

  private SegmentSwap() {
  }

  /** Swaps the files; the old segments stay open under the names of removed files. */
  public static void swap(PartitionDirectory directory, CleanedGroup group) throws IOException {
    group.fresh().renameTo(SegmentNames.SWAP_SUFFIX);
    directory.force();
    for (Segment segment : group.old()) {
      segment.retire();
    }
    directory.force();
    group.fresh().renameTo("");
    directory.force();
  }

  /**
   * Copies the end of the active segment, up to a position, to a segment of its own, which {@link #recover} puts in its
   * place.
   *
   * @return false if there is no room for it
   */
  public static boolean copyEnd(PartitionDirectory directory, SegmentFile active, TailScan.Unproven from, int to)
      throws IOException {
    String name = SegmentNames.log(from.offset());
    try (SegmentFile copy = directory.open(name + SegmentNames.CLEANED_SUFFIX)) {
      copy.truncate(0); // an earlier start may have begun it
      ByteBuffer piece = ByteBuffer.allocate(Math.min(COPY_BYTES, to - from.position()));
      for (int at = from.position(); at < to; at += piece.limit()) {
        piece.clear().limit(Math.min(piece.capacity(), to - at));
        active.read(piece, at);
        copy.append(piece.flip());
      }
      copy.force();
      copy.renameTo(name + SegmentNames.SWAP_SUFFIX);
      directory.force();
      return true;
    } catch (StorageFullException e) {
      LOG.warn("partition={} has no room to copy what was not forced from {} on; it is forced in place: {}",
          directory.metadata().id(), from.offset(), e.getMessage());
      directory.delete(name + SegmentNames.CLEANED_SUFFIX);
      return false;
    }
  }

  /** Finishes or forgets what a crash interrupted. */
  public static void recover(PartitionDirectory directory, int indexIntervalBytes) throws IOException {
    boolean changed = remove(directory, SegmentNames.CLEANED_SUFFIX);
    long[] begun = SegmentNames.baseOffsets(directory.list(), SegmentNames.LOG_SUFFIX + SegmentNames.SWAP_SUFFIX);
    if (begun.length > 0) {
      // The process may have died between the renaming and its force, and now the old files go.
      directory.force();
    }
    for (long base : begun) {
      cutBefore(directory, base, indexIntervalBytes);
      finish(directory, base);
    }
    changed |= remove(directory, SegmentNames.SWAP_SUFFIX);
    if (changed) {
      directory.force();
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

  private static void cutBefore(PartitionDirectory directory, long base, int indexIntervalBytes) throws IOException {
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
      boolean leadsUp = last.size() > 0 && last.problem() == null && last.lastOffset() == base - 1;
      if (leadsUp) {
        // Also when there is nothing left to cut: the process may have died between the cut and its force.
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
    directory.force();
    List<String> present = directory.list();
    // The log last: while its name says swap, all of this is done again.
    for (String name : List.of(SegmentNames.index(base), SegmentNames.timeIndex(base), SegmentNames.log(base))) {
      if (present.contains(name + SegmentNames.SWAP_SUFFIX)) {
        try (SegmentFile file = directory.open(name + SegmentNames.SWAP_SUFFIX)) {
          file.renameTo(name);
        }
      }
    }
    directory.force();
  }

  /**
   * Offset after the last batch. The file was forced before it got its name; one that rotted since is found by what
   * follows.
   */
  private static long endOf(PartitionDirectory directory, long base) throws IOException {
    try (SegmentFile file = directory.open(SegmentNames.log(base) + SegmentNames.SWAP_SUFFIX)) {
      BatchWalk walk = new BatchWalk(file, 0, file.size());
      walk.toEnd();
      return walk.size() == 0 ? base : walk.lastOffset() + 1;
    }
  }
}
