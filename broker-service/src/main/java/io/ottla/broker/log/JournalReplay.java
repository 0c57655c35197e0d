package io.ottla.broker.log;

import io.ottla.broker.log.journal.JournalScan;
import io.ottla.broker.log.journal.JournalScan.Found;
import io.ottla.broker.log.port.JournalFile;
import io.ottla.broker.log.port.LogDirectory;
import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.SegmentFile;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.broker.log.segment.SegmentNames;
import io.ottla.broker.log.segment.SegmentSwap;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.record.BatchFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives segments back what a power cut took and the {@link Journal} has, before their logs are recovered. It may be
 * interrupted and begun again. One use, one thread.
 */
final class JournalReplay implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(JournalReplay.class);

  private final List<JournalFile> files = new ArrayList<>();
  /** By the incarnation of their replica. */
  private final Map<UUID, List<Found>> entries = new HashMap<>();
  private final List<String> corruptions = new ArrayList<>();

  /**
   * The result of a replay.
   *
   * @param corruptions descriptions of the journal files that are missing or corrupt
   * @param endOffsets the offset that each replica's log had reached according to its entries
   */
  record Outcome(List<String> corruptions, Map<TopicIdPartition, Long> endOffsets) {
    /**
     * Returns the corruptions of the files, and one for each recovered log that has a gap before one of its entries.
     */
    List<String> corruptionsAfter(List<RecoveryReport> recoveries) {
      List<String> all = new ArrayList<>(corruptions);
      for (RecoveryReport log : recoveries) {
        long expected = endOffsets.getOrDefault(log.id(), 0L);
        if (!log.isDamaged() && log.logEndOffset() < expected) {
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
   * Replays what the journal has of these replicas.
   *
   * @param failedBefore whether the directory failed under an earlier process, so that its logs are not going to be
   *     recovered
   */
  static Outcome run(LogDirectory directory, List<PartitionDirectory> replicas, RecoveryPoints recoveryPoints,
      boolean failedBefore) throws IOException {
    try (JournalReplay journal = new JournalReplay()) {
      journal.read(directory);
      Map<TopicIdPartition, Long> endOffsets = new HashMap<>();
      for (PartitionDirectory replica : replicas) {
        List<Found> all = journal.entries.get(replica.metadata().replicaIncarnation());
        if (all == null) {
          continue;
        }
        all.forEach(one -> endOffsets.merge(replica.metadata().id(), one.nextOffset(), Math::max));
        try {
          replay(replica, all, recoveryPoints.get(replica.metadata().id()), failedBefore);
        } catch (StorageFullException e) {
          throw new IOException("no room to restore acknowledged records from the journal; free some, and start again",
              e);
        } catch (IOException e) {
          if (!failedBefore) {
            throw e;
          }
          // it counts as damaged
          LOG.error("partition={} cannot be restored from the journal", replica.metadata().id(), e);
        }
      }
      return new Outcome(journal.corruptions, endOffsets);
    }
  }

  /**
   * A directory without the mark can only have entries in format 1. Files in the current format are leftovers there,
   * and scan as empty.
   */
  private void read(LogDirectory directory) throws IOException {
    boolean required = directory.isJournalRequired();
    for (String name : Journal.FILES) {
      if (directory.hasJournal(name)) {
        files.add(directory.openJournal(name));
        JournalScan scan = required ? JournalScan.of(files.getLast()) : JournalScan.ofFormat1(files.getLast());
        scan.entries().forEach(one -> entries.computeIfAbsent(one.incarnation(), _ -> new ArrayList<>()).add(one));
        if (scan.corruption() != null) {
          corruptions.add(name + " " + scan.corruption());
        }
      } else if (required) {
        corruptions.add(name + " is missing");
      }
    }
  }

  private static void replay(PartitionDirectory replica, List<Found> all, long recoveryPoint, boolean failedBefore)
      throws IOException {
    // Earlier segments were forced when they were rolled, and may have been cleaned since.
    long active = all.stream().mapToLong(Found::segment).max().orElseThrow();
    List<Found> due = all.stream().filter(one -> one.segment() == active && one.nextOffset() > recoveryPoint)
        .sorted(Comparator.comparingLong(Found::round)).toList();
    if (due.isEmpty() || !isRestorable(replica, due.getFirst())) {
      return;
    }
    try (SegmentFile segment = replica.open(SegmentNames.log(active))) {
      TailScan.Unproven from = restore(replica, segment, due);
      // What a force has failed to write can still be read, and no later one writes it. Recovery copies it only in logs
      // that it opens.
      if (from != null && failedBefore) {
        SegmentSwap.copyEnd(replica, segment, from, (int) segment.size());
      }
      segment.force();
    }
    replica.force(); // the segment may be new
  }

  /**
   * Whether the entry belongs to the last segment, or starts a segment whose empty file a power cut has lost. False if
   * an earlier start has replayed the journal and made a durable copy of the log's end.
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
   * Returns where the entries begin; null if the segment ends before them. {@link Outcome#corruptionsAfter} reports
   * such a gap.
   */
  private static TailScan.@Nullable Unproven restore(PartitionDirectory replica, SegmentFile segment, List<Found> due)
      throws IOException {
    TailScan.Unproven from = null;
    long restored = 0;
    for (Found entry : due) {
      if (segment.size() < entry.position()) {
        break;
      }
      ByteBuffer batches = entry.batches();
      from = from == null ? new TailScan.Unproven(entry.position(), BatchFormat.baseOffset(batches, 0)) : from;
      ByteBuffer there = ByteBuffer.allocate(batches.remaining());
      segment.read(there, entry.position());
      int same = there.flip().mismatch(batches);
      if (same >= 0) { // so the segment was not forced since, and nothing behind this was promised but by later entries
        segment.truncate((long) entry.position() + same);
        segment.append(batches.duplicate().position(same));
        restored += batches.remaining() - same;
      }
    }
    LOG.info("event=journal_replayed partition={} entries={} restoredBytes={}", replica.metadata().id(), due.size(),
        restored);
    return from;
  }

  @Override
  public void close() throws IOException {
    for (JournalFile file : files) {
      file.close();
    }
  }
}
