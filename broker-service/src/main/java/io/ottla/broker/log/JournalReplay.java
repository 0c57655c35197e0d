package io.ottla.broker.log;

import io.ottla.broker.log.port.JournalFile;
import io.ottla.broker.log.port.LogDirectory;
import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.SegmentFile;
import io.ottla.broker.log.port.StorageFullException;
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
 * Gives segments back what a power cut took and the {@link Journal} has, before their logs are recovered. It may be interrupted and begun again. One
 * use, one thread.
 */
final class JournalReplay implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(JournalReplay.class);

  private final List<JournalFile> files = new ArrayList<>();
  /** By the incarnation of their replica. */
  private final Map<UUID, List<Found>> entries = new HashMap<>();

  /** Where an entry lies; its batches are read again in their turn, since all together may be much. */
  private record Found(JournalFile file, long at, long round, long segment, long nextOffset) {}

  private JournalReplay() {
  }

  /**
   * Replays what the journal has of these replicas.
   *
   * @param failedBefore whether the directory failed under an earlier process, so that its logs are not going to be recovered
   */
  static void run(LogDirectory directory, List<PartitionDirectory> replicas, RecoveryPoints recoveryPoints,
      boolean failedBefore) throws IOException {
    try (JournalReplay journal = new JournalReplay()) {
      for (String name : Journal.FILES) {
        if (directory.hasJournal(name)) {
          journal.read(directory.openJournal(name));
        }
      }
      for (PartitionDirectory replica : replicas) {
        try {
          journal.replay(replica, recoveryPoints.get(replica.metadata().id()), failedBefore);
        } catch (StorageFullException e) {
          throw new IOException("no room to restore acknowledged records from the journal; free some, and start again",
              e);
        } catch (IOException e) {
          if (!failedBefore) {
            throw e;
          }
          LOG.error("partition={} cannot be restored from the journal", replica.metadata().id(), e); // it counts as damaged
        }
      }
    }
  }

  private void read(JournalFile file) throws IOException {
    files.add(file);
    JournalEntry entry = JournalEntry.read(file, 0);
    long round = entry == null ? 0 : entry.round();
    for (long at = 0; entry != null && entry.round() == round; entry = JournalEntry.read(file, at)) {
      entries.computeIfAbsent(entry.incarnation(), _ -> new ArrayList<>())
          .add(new Found(file, at, round, entry.segment(), entry.nextOffset()));
      at += entry.sizeInBytes();
    }
  }

  private void replay(PartitionDirectory replica, long recoveryPoint, boolean failedBefore) throws IOException {
    List<Found> all = entries.get(replica.metadata().replicaIncarnation());
    if (all == null) {
      return;
    }
    // Earlier segments were forced when they were rolled, and may have been cleaned since.
    long active = activeSegment(replica);
    List<Found> due = all.stream().filter(one -> one.segment() == active && one.nextOffset() > recoveryPoint)
        .sorted(Comparator.comparingLong(Found::round)).toList();
    if (due.isEmpty()) {
      return;
    }
    try (SegmentFile segment = replica.open(SegmentNames.log(active))) {
      TailScan.Unproven from = restore(replica, segment, due);
      // What a force has failed to write can still be read, and no later one writes it. Recovery copies it only in logs that it opens.
      if (from != null && failedBefore) {
        SegmentSwap.copyEnd(replica, segment, from, (int) segment.size());
      }
      segment.force();
    }
  }

  /** Its base offset; -1 when an earlier start has replayed the journal, and has made a durable copy of the log's end that is to take its place. */
  private static long activeSegment(PartitionDirectory replica) throws IOException {
    List<String> names = replica.list();
    long[] logs = SegmentNames.baseOffsets(names, SegmentNames.LOG_SUFFIX);
    long[] swaps = SegmentNames.baseOffsets(names, SegmentNames.LOG_SUFFIX + SegmentNames.SWAP_SUFFIX);
    long last = logs.length == 0 ? -1 : logs[logs.length - 1];
    return swaps.length > 0 && swaps[swaps.length - 1] >= last ? -1 : last;
  }

  /** Returns where the entries begin; null if the segment ends before, of which recovery tells. */
  private static TailScan.@Nullable Unproven restore(PartitionDirectory replica, SegmentFile segment, List<Found> due)
      throws IOException {
    TailScan.Unproven from = null;
    long restored = 0;
    for (Found found : due) {
      JournalEntry entry = JournalEntry.read(found.file(), found.at());
      if (entry == null) {
        throw new IOException("the journal's entry at " + found.at() + " cannot be read again");
      }
      if (segment.size() < entry.position()) {
        break;
      }
      from = from == null ? new TailScan.Unproven(entry.position(), BatchFormat.baseOffset(entry.batches(), 0)) : from;
      ByteBuffer there = ByteBuffer.allocate(entry.batches().remaining());
      segment.read(there, entry.position());
      int same = there.flip().mismatch(entry.batches());
      if (same >= 0) { // so the segment was not forced since, and nothing behind this was promised but by later entries
        segment.truncate((long) entry.position() + same);
        segment.append(entry.batches().duplicate().position(same));
        restored += entry.batches().remaining() - same;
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
