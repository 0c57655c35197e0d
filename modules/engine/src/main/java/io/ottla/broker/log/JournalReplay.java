package io.ottla.broker.log;

import io.ottla.broker.log.epoch.LeaderEpochCache;
import io.ottla.broker.log.journal.JournalScan;
import io.ottla.broker.log.journal.JournalScan.Found;
import io.ottla.broker.log.port.JournalFile;
import io.ottla.broker.log.port.LogDirectory;
import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.SegmentFile;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.broker.log.segment.BatchWalk;
import io.ottla.broker.log.segment.Segment;
import io.ottla.broker.log.segment.SegmentNames;
import io.ottla.broker.log.segment.SegmentSwap;
import io.ottla.broker.log.segment.UnflushedTail;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.MalformedBatchException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replays the {@link Journal} before log recovery, to restore the batches that segments lost in a power failure. An
 * interrupted replay can safely be repeated. An instance is used once, and replays the logs concurrently.
 */
final class JournalReplay implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(JournalReplay.class);

  private final List<JournalFile> files = new ArrayList<>();
  /** The entries that are not cancelled, oldest first, by the random id (incarnation) of their log. */
  private final Map<UUID, List<Found>> entries = new HashMap<>();
  private final List<String> corruptions = Collections.synchronizedList(new ArrayList<>());
  private final Map<TopicIdPartition, Long> endOffsets = new ConcurrentHashMap<>();
  private final Map<TopicIdPartition, String> unflushed = new ConcurrentHashMap<>();
  private final LongAdder restoredBytes = new LongAdder();

  /**
   * The result of a replay.
   *
   * @param corruptions descriptions of the journal files that are missing or corrupt, or that contradict a log
   * @param endOffsets the offset that each replica's log had reached according to its entries
   * @param unflushed the segment file of each replica that the replay has left for log recovery to flush
   */
  record Outcome(List<String> corruptions, Map<TopicIdPartition, Long> endOffsets,
      Map<TopicIdPartition, String> unflushed) {
    /** Flushes the replayed segments of the logs that recovery has not opened, before the journal is removed. */
    void flushUnopened(LogDirectory directory, Collection<PartitionDirectory> unopened) throws IOException {
      forEach(directory, unopened, replica -> {
        String name = unflushed.get(replica.metadata().id());
        if (name != null && replica.list().contains(name)) {
          try (SegmentFile segment = replica.open(name)) {
            segment.flush();
          }
          replica.flush();
        }
      });
    }

    /** Describes each recovered log that ends before its journal entries. */
    List<String> shortLogs(List<RecoveryReport> recoveries) {
      List<String> all = new ArrayList<>();
      for (RecoveryReport log : recoveries) {
        long expected = endOffsets.getOrDefault(log.id(), 0L);
        if (!log.isCorrupt() && log.logEndOffset() < expected) {
          all.add("the log of " + log.id() + " ends at offset " + log.logEndOffset()
              + ", although the journal has its records up to offset " + expected);
        }
      }
      return all;
    }
  }

  private JournalReplay() {
  }

  /**
   * Replays the journal entries of the given replicas.
   *
   * @param failedBefore whether the directory failed during an earlier run of the broker, in which case its logs will
   *     not be recovered
   */
  static Outcome run(LogDirectory directory, List<PartitionDirectory> replicas, RecoveryPoints recoveryPoints,
      boolean failedBefore) throws IOException {
    try (JournalReplay journal = new JournalReplay()) {
      journal.read(directory);
      forEach(directory, replicas,
          replica -> journal.replayLog(replica, recoveryPoints.get(replica.metadata().id()), failedBefore));
      if (!journal.endOffsets.isEmpty()) {
        LOG.info("event=journal_replayed directoryId={} partitions={} entries={} restoredBytes={}",
            directory.directoryId(), journal.endOffsets.size(),
            journal.entries.values().stream().mapToInt(List::size).sum(), journal.restoredBytes.sum());
      }
      return new Outcome(journal.corruptions, journal.endOffsets, journal.unflushed);
    }
  }

  private interface ReplicaTask {
    void run(PartitionDirectory replica) throws IOException;
  }

  private static void forEach(LogDirectory directory, Collection<PartitionDirectory> replicas, ReplicaTask task)
      throws IOException {
    try {
      directory.concurrently(replicas, replica -> {
        try {
          task.run(replica);
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      });
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private void replayLog(PartitionDirectory replica, long recoveryPoint, boolean failedBefore) throws IOException {
    List<Found> all = entries.get(replica.metadata().replicaIncarnation());
    if (all == null) {
      return;
    }
    endOffsets.put(replica.metadata().id(), all.stream().mapToLong(Found::nextOffset).max().orElseThrow());
    try {
      replay(replica, all, recoveryPoint, failedBefore);
    } catch (StorageFullException e) {
      throw new IOException("not enough disk space to restore acknowledged records from the journal; free some "
          + "space and restart the broker", e);
    } catch (IOException e) {
      if (!failedBefore) {
        throw e;
      }
      // The directory has failed before, so the log is treated as corrupt anyway.
      LOG.error("partition={} cannot be restored from the journal", replica.metadata().id(), e);
    }
  }

  /**
   * Opens and scans the journal files. Unless {@link LogDirectory#isJournalRequired} is true, only entries in the
   * legacy format 1 are valid; files in the current format are then leftovers and yield no entries.
   */
  private void read(LogDirectory directory) throws IOException {
    boolean required = directory.isJournalRequired();
    List<JournalScan> scans = new ArrayList<>();
    for (String name : Journal.FILES) {
      if (directory.hasJournal(name)) {
        files.add(directory.openJournal(name));
        JournalScan scan = required ? JournalScan.of(files.getLast()) : JournalScan.ofFormat1(files.getLast());
        scans.add(scan);
        if (scan.corruption() != null) {
          corruptions.add(name + " " + scan.corruption());
        }
      } else if (required) {
        corruptions.add(name + " is missing");
      }
    }
    scans.sort(Comparator.comparingLong(JournalScan::round));
    for (JournalScan scan : scans) {
      for (Found entry : scan.entries()) {
        if (entry.isCancellation()) {
          entries.remove(entry.incarnation());
        } else {
          entries.computeIfAbsent(entry.incarnation(), _ -> new ArrayList<>()).add(entry);
        }
      }
    }
  }

  private void replay(PartitionDirectory replica, List<Found> all, long recoveryPoint, boolean failedBefore)
      throws IOException {
    // Replay only the newest segment. Earlier segments were flushed when they were rolled, and may have been compacted
    // since.
    long active = all.getLast().segment();
    List<Found> due = all.stream().filter(one -> one.segment() == active && one.nextOffset() > recoveryPoint).toList();
    if (due.isEmpty() || !isRestorable(replica, due.getFirst())) {
      return;
    }
    try (SegmentFile segment = replica.open(SegmentNames.log(active))) {
      UnflushedTail from = restore(replica, segment, due, recoveryPoint);
      if (!failedBefore) {
        unflushed.put(replica.metadata().id(), segment.name());
        return;
      }
      // After a failed fsync, the unwritten data is still readable from the page cache, but no later fsync writes it.
      // Recovery rewrites such data only in the logs that it opens, so rewrite it here.
      if (from != null) {
        if (from.position() > 0 && from.offset() > recoveryPoint) {
          // The file may lack the epochs of the batches before the copy, so recovery must rebuild it.
          replica.deleteCheckpoint(LeaderEpochCache.FILE);
        }
        SegmentSwap.copyEnd(replica, segment, from, (int) segment.size());
      }
      segment.flush();
    }
    replica.flush(); // the replay may have created the segment file
  }

  /**
   * Returns whether a journal entry can be replayed: it belongs to the last segment, or starts a segment whose empty
   * file was lost in a power failure. Returns false if an earlier startup has already replayed the journal and written
   * a durable copy of the log's tail.
   */
  private static boolean isRestorable(PartitionDirectory replica, Found first) throws IOException {
    List<String> names = replica.list();
    long[] logs = SegmentNames.baseOffsets(names, SegmentNames.LOG_SUFFIX);
    long[] swaps = SegmentNames.baseOffsets(names, SegmentNames.LOG_SUFFIX + SegmentNames.SWAP_SUFFIX);
    if (swaps.length > 0 && swaps[swaps.length - 1] >= first.segment()) {
      return false;
    }
    long last = logs.length == 0 ? -1 : logs[logs.length - 1];
    return first.segment() == last || (first.segment() > last && first.position() == 0);
  }

  /**
   * Writes the entries' batches to the segment wherever its content differs. Returns the start of the first entry, or
   * null if the segment ends before that entry. {@link Outcome#shortLogs} reports such a gap.
   */
  private @Nullable UnflushedTail restore(PartitionDirectory replica, SegmentFile segment, List<Found> due,
      long recoveryPoint) throws IOException {
    UnflushedTail from = null;
    long restored = 0;
    for (Found entry : due) {
      if (segment.size() < entry.position()) {
        break;
      }
      ByteBuffer batches = entry.batches();
      from = from == null ? new UnflushedTail(entry.position(), BatchFormat.baseOffset(batches, 0)) : from;
      ByteBuffer there = ByteBuffer.allocate(batches.remaining());
      segment.read(there, entry.position());
      int same = there.flip().mismatch(batches);
      // Only the first difference is checked: after a torn batch, the segment has no flushed batch to protect.
      if (restored == 0 && same >= 0 && same < there.limit()
          && isInIntactBatch(replica, entry.segment(), entry.position() + same, recoveryPoint)) {
        corruptions.add("the log of " + replica.metadata().id() + " has an intact batch that differs from the journal"
            + " at byte " + (entry.position() + same) + " of " + segment.name());
        endOffsets.remove(replica.metadata().id()); // report the log only once
        break;
      }
      // Never truncate: the difference may be bit rot, and later acknowledged batches may have bypassed the journal.
      if (same >= 0) {
        segment.write(batches.duplicate().position(same), (long) entry.position() + same);
        restored += batches.remaining() - same;
      }
    }
    if (restored > 0 && from != null && from.offset() < recoveryPoint) {
      segment.flush(); // recovery rewrites nothing below the recovery point
    }
    restoredBytes.add(restored);
    return from;
  }

  /**
   * Returns whether a byte of a segment belongs to a valid batch with the expected offset. A power failure cannot make
   * such a batch differ from an entry, but a truncation can, if corruption has destroyed its cancellation. The entry
   * may then start in the middle of a batch, so the search starts at an indexed batch below the recovery point.
   */
  private static boolean isInIntactBatch(PartitionDirectory replica, long baseOffset, int position, long recoveryPoint)
      throws IOException {
    Segment segment = Segment.open(replica, baseOffset);
    try {
      segment.index().load(segment.size());
      BatchWalk indexed = segment.walkAhead(Math.max(baseOffset, recoveryPoint), position, segment.size());
      BatchWalk walk = new BatchWalk(segment.file(), indexed == null ? 0 : indexed.position(), segment.size());
      long expected = indexed == null ? baseOffset : indexed.baseOffset();
      while (walk.next()) {
        if (walk.endPosition() > position) {
          return BatchFormat.baseOffset(walk.verified(), 0) == expected;
        }
        expected = walk.lastOffset() + 1;
      }
      return false;
    } catch (MalformedBatchException e) {
      return false;
    } finally {
      segment.close();
    }
  }

  @Override
  public void close() throws IOException {
    for (JournalFile file : files) {
      file.close();
    }
  }
}
