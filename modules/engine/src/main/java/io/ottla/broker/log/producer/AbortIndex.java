package io.ottla.broker.log.producer;

import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.SegmentFile;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.AbortedTransaction;
import io.ottla.common.record.MalformedBatchException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.PVector;
import org.pcollections.TreePVector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The index of a log's aborted transactions, like Kafka's transaction index, but with one file for the whole log. The
 * newest entries are buffered in memory, and a log without aborts has no file. The index is derived from the log, and
 * {@link ProducerTracker} rebuilds what a crash has lost.
 *
 * <p>Only the log's appending thread may make changes. Any thread may call {@link #overlapping}, which takes no lock.
 */
public final class AbortIndex {
  public static final String FILE = "aborted-transactions";
  private static final String TEMPORARY = FILE + ".new";
  private static final Logger LOG = LoggerFactory.getLogger(AbortIndex.class);
  /** The number of buffered entries at which they are written to the file. */
  private static final int BUFFERED = 32;

  private final PartitionDirectory directory;
  private volatile View view = new View(null, TreePVector.empty(), 0, 0);
  private volatile long compactedBelow;
  private boolean unflushed;
  private boolean nameUnflushed;

  /**
   * @param buffered the entries after those in the file
   * @param floor the offset below which entries may have been deleted
   * @param generation increases before the file is truncated, replaced or deleted
   */
  private record View(@Nullable AbortSlots stored, PVector<AbortedTransaction> buffered, long floor, int generation) {}

  AbortIndex(PartitionDirectory directory) {
    this.directory = directory;
  }

  /** Opens the intact part of the file, if it exists. The caller must then call {@link #truncate}. */
  void load(List<String> names) throws IOException {
    if (names.contains(TEMPORARY)) {
      directory.delete(TEMPORARY);
    }
    if (names.contains(FILE)) {
      SegmentFile file = directory.open(FILE);
      view = new View(new AbortSlots(file), TreePVector.empty(), 0, 0); // so that close() finds the file after an error
      view = new View(AbortSlots.load(file), TreePVector.empty(), 0, 0);
    }
  }

  /** Implements {@code LogReader.abortedTransactions}. */
  public List<AbortedTransaction> overlapping(long from, long to) throws IOException {
    while (true) {
      View seen = view;
      try {
        List<AbortedTransaction> found = overlapping(seen, from, to);
        if (view.generation() == seen.generation()) {
          return found;
        }
      } catch (IOException | MalformedBatchException e) {
        if (view.generation() == seen.generation()) {
          throw e;
        }
      }
    }
  }

  private static List<AbortedTransaction> overlapping(View seen, long from, long to) throws IOException {
    if (from < seen.floor()) {
      throw new OttlaException(ErrorCode.OFFSET_TRIMMED, "offset " + from + " is below the log start");
    }
    if (from >= to || from > lastOffset(seen)) {
      return List.of();
    }
    List<AbortedTransaction> found = new ArrayList<>();
    AbortSlots stored = seen.stored();
    if (stored != null) {
      stored.collect(from, to, found);
    }
    for (AbortedTransaction entry : seen.buffered()) {
      if (entry.lastOffset() >= from && entry.firstOffset() < to) {
        found.add(entry);
      }
    }
    return found;
  }

  /** Returns the offset of the newest entry's marker, or -1 if the index is empty. */
  long lastOffset() {
    return lastOffset(view);
  }

  private static long lastOffset(View seen) {
    AbortSlots stored = seen.stored();
    return !seen.buffered().isEmpty() ? seen.buffered().getLast().lastOffset()
        : stored == null ? -1 : stored.lastOffset();
  }

  void add(AbortedTransaction entry) {
    View now = view;
    view = new View(now.stored(), now.buffered().plus(entry), now.floor(), now.generation());
  }

  /** Writes a full buffer to the file. If this method throws, the append must fail, which bounds the buffer. */
  public void beforeAppend() throws IOException {
    if (view.buffered().size() >= BUFFERED) {
      write();
    }
  }

  /** Writes a full buffer to the file, unless the disk is full. */
  void tryWrite() throws IOException {
    try {
      beforeAppend();
    } catch (StorageFullException e) {
      LOG.debug("partition={} has no disk space for its aborted transactions: {}", directory.metadata().id(),
          e.getMessage());
    }
  }

  private void write() throws IOException {
    View now = view;
    AbortSlots stored = now.stored();
    if (stored == null) {
      stored = new AbortSlots(directory.open(FILE));
      nameUnflushed = true;
      view = new View(stored, now.buffered(), now.floor(), now.generation());
    }
    stored.truncateFile(); // A full disk may have left a part of the previous write.
    unflushed = true;
    view = new View(stored.append(now.buffered()), TreePVector.empty(), now.floor(), now.generation());
  }

  /** Makes all entries durable. */
  void flush() throws IOException {
    if (!view.buffered().isEmpty()) {
      write();
    }
    AbortSlots stored = view.stored();
    if (stored != null && unflushed) {
      stored.file().flush();
      if (nameUnflushed) {
        directory.flush();
      }
      unflushed = false;
      nameUnflushed = false;
    }
  }

  /** Durably removes the entries whose markers are at or above the offset. */
  void truncate(long offset) throws IOException {
    compactedBelow = Math.min(compactedBelow, offset);
    View now = view;
    AbortSlots stored = now.stored();
    AbortSlots kept = stored == null ? null : stored.below(offset);
    view = new View(kept, TreePVector.from(now.buffered().stream().filter(one -> one.lastOffset() < offset).toList()),
        now.floor(), now.generation() + 1);
    if (kept != null) {
      kept.truncateFile();
    }
  }

  /**
   * Deletes the entries whose markers are below the log's first segment, once they fill half of the file. Does nothing
   * if the disk is too full for a copy of the other entries.
   */
  public void startAt(long firstSegmentOffset) throws IOException {
    AbortSlots stored = view.stored();
    removeFirst(stored == null ? 0 : stored.countBelow(firstSegmentOffset), firstSegmentOffset);
  }

  /**
   * Like {@link #startAt}, for the entries below an offset whose records compaction has removed. The newest of them
   * stays, because a producer snapshot may name it.
   */
  public void compactBelow(long offset) throws IOException {
    compactedBelow = Math.max(compactedBelow, offset);
    AbortSlots stored = view.stored();
    removeFirst(stored == null ? 0 : stored.countBelow(offset) - 1, view.floor());
  }

  /** Returns the offset below which compaction may have removed entries. It is raised before they are removed. */
  public long compactedBelow() {
    return compactedBelow;
  }

  private void removeFirst(long obsolete, long newFloor) throws IOException {
    View now = view;
    AbortSlots stored = now.stored();
    if (stored == null || obsolete <= 0 || 2 * obsolete < stored.count()) {
      return;
    }
    AbortSlots rest;
    try {
      rest = obsolete == stored.count() ? null : copy(stored, obsolete);
    } catch (StorageFullException e) {
      directory.delete(TEMPORARY);
      LOG.debug("partition={} has no disk space to shorten its aborted transactions: {}", directory.metadata().id(),
          e.getMessage());
      return;
    }
    // The old file is closed before it is replaced, because an idle file is reopened by name.
    view = new View(rest, now.buffered(), newFloor, now.generation() + 1);
    stored.file().close();
    if (rest == null) {
      directory.delete(FILE);
    } else {
      rest.file().renameTo(FILE);
    }
    directory.flush();
  }

  private AbortSlots copy(AbortSlots stored, long fromSlot) throws IOException {
    SegmentFile file = directory.open(TEMPORARY);
    try {
      AbortSlots rest = stored.copy(fromSlot, file);
      file.flush();
      return rest;
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  /** Empties the index and closes its file. Must be called before a log reset deletes the file. */
  public void reset(long newStartOffset) throws IOException {
    compactedBelow = 0;
    View now = view;
    view = new View(null, TreePVector.empty(), Math.min(Math.max(now.floor(), lastOffset(now) + 1), newStartOffset),
        now.generation() + 1);
    AbortSlots stored = now.stored();
    if (stored != null) {
      stored.file().close();
    }
  }

  /** Closes the file without flushing it. */
  public void close() {
    AbortSlots stored = view.stored();
    try {
      if (stored != null) {
        stored.file().close();
      }
    } catch (IOException e) {
      LOG.warn("partition={} cannot close its aborted transactions", directory.metadata().id(), e);
    }
  }
}
