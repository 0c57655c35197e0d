package io.ottla.broker.log.producer;

import io.ottla.broker.log.epoch.LeaderEpochCache;
import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.broker.log.producer.ProducerSnapshots.Snapshot;
import io.ottla.broker.log.segment.BatchWalk;
import io.ottla.broker.log.segment.LogView;
import io.ottla.broker.log.segment.Segment;
import io.ottla.broker.log.segment.SegmentNames;
import io.ottla.common.record.AbortedTransaction;
import io.ottla.common.record.MalformedBatchException;
import io.ottla.common.record.ProducerHeader;
import io.ottla.common.record.TransactionMarker;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Rebuilds a {@link ProducerTable} from a snapshot and the batch headers after it. An instance is used once. */
final class ProducerRebuild {
  private static final Logger LOG = LoggerFactory.getLogger(ProducerRebuild.class);
  /** A snapshot with this many producers is loaded regardless of the budget. */
  private static final int SMALL_SNAPSHOT = 1024;
  private static final long TO_END = Long.MAX_VALUE;

  private final PartitionDirectory directory;
  private final LogView view;
  private final LeaderEpochCache epochs;
  private final ProducerBudget budget;
  private final ProducerTable table;
  private final Runnable beforeLarge;
  private @Nullable String problem;
  private Snapshot derived = Snapshot.NONE;

  /**
   * @param table an empty table that no other thread reads, so that readers never see an intermediate state
   * @param beforeLarge runs before a large snapshot is loaded
   */
  ProducerRebuild(PartitionDirectory directory, LogView view, LeaderEpochCache epochs, ProducerBudget budget,
      ProducerTable table, Runnable beforeLarge) {
    this.directory = directory;
    this.view = view;
    this.epochs = epochs;
    this.budget = budget;
    this.table = table;
    this.beforeLarge = beforeLarge;
  }

  /**
   * If only the snapshots beyond the log end offset describe the deleted segments, derives a snapshot for the start of
   * the first segment from the oldest of them.
   */
  void deriveStartIfNeeded(List<String> names) throws IOException {
    long first = view.segments()[0].baseOffset();
    long end = view.logEndOffset();
    long[] offsets = SegmentNames.baseOffsets(names, SegmentNames.PRODUCERS_SUFFIX);
    if (first > 0 && offsets.length > 0 && offsets[offsets.length - 1] > end
        && nearest(_ -> true).offset() < first) {
      for (int i = 0; i < offsets.length && derived.offset() == 0; i++) {
        Snapshot later = offsets[i] > end ? read(offsets[i]) : null;
        if (later != null && !later.droppedProducers()) {
          derived = new Snapshot(first, -1, later.states().forLog(first), -1, later.highestEvictedId(), false);
          storeDerived();
        }
      }
    }
  }

  private void storeDerived() throws IOException {
    try {
      ProducerSnapshots.add(directory, derived, budget.nowMs());
    } catch (StorageFullException e) { // the rebuild still uses it, and the next snapshot makes the result durable
      LOG.debug("partition={} has no disk space for its producer snapshot: {}", directory.metadata().id(),
          e.getMessage());
    }
  }

  /** Returns the newest valid snapshot that is usable, or {@link Snapshot#NONE}. */
  Snapshot nearest(Predicate<Snapshot> usable) throws IOException {
    if (derived.offset() > 0) {
      return derived;
    }
    long[] offsets = ProducerSnapshots.offsets(directory);
    for (int i = offsets.length - 1; i >= 0; i--) {
      Snapshot snapshot = offsets[i] <= view.logEndOffset() ? read(offsets[i]) : null;
      if (snapshot != null && isOfThisLog(snapshot) && usable.test(snapshot)) {
        return snapshot;
      }
    }
    return Snapshot.NONE;
  }

  private @Nullable Snapshot read(long offset) {
    try {
      // A snapshot from a larger heap may be too large to load. Batch headers are read instead.
      return ProducerSnapshots.read(directory, offset, Math.max(SMALL_SNAPSHOT, 2 * budget.hardLimitEntries()),
          budget.nowMs(), beforeLarge);
    } catch (IOException e) {
      LOG.warn("partition={} cannot read its producer snapshot at offset {}", directory.metadata().id(), offset, e);
      return null;
    }
  }

  /**
   * Returns whether the snapshot matches this log's history. Records below the log start offset were committed and
   * cannot have diverged.
   */
  private boolean isOfThisLog(Snapshot snapshot) {
    return snapshot.offset() <= view.logStartOffset()
        || epochs.epochOf(snapshot.offset() - 1) == snapshot.epochBefore();
  }

  /**
   * Finds the producers that a snapshot lacks, in about {@code bytes} of the batches before the snapshot. If an older
   * version has dropped producers, the search also covers all batches whose producers may not have expired.
   */
  void findMissing(Snapshot snapshot, long bytes) throws IOException {
    long offsets = Math.max(0, snapshot.offset() - view.segments()[0].baseOffset());
    double share = Math.min(1, bytes / (view.sizeInBytes() + 1.0));
    long from = snapshot.offset() - (long) (offsets * share);
    if (snapshot.droppedProducers()) {
      from = Math.min(from, firstUnexpiredOffset());
      LOG.info("event=producer_search partition={} from={} to={}", directory.metadata().id(), from, snapshot.offset());
    }
    replay(from, snapshot.offset(), null);
    table.replace(table.states().withoutOpenTransactions());
    problem = null; // the snapshot has the transactions
  }

  /** Version 0.2.0 expires producers by the log's timestamps, which can be far behind the broker's clock. */
  private long firstUnexpiredOffset() {
    long newestMs = Arrays.stream(view.segments()).mapToLong(Segment::largestTimestamp).max().orElseThrow();
    long cutoffMs = Math.max(0, Math.min(newestMs, budget.nowMs())) - budget.expiryMs();
    return Arrays.stream(view.segments()).filter(segment -> segment.largestTimestamp() >= cutoffMs)
        .mapToLong(Segment::baseOffset).findFirst().orElse(0);
  }

  /**
   * Applies a snapshot and the batches after it, and returns the number of log bytes scanned.
   *
   * @param removalHorizon the offset below which compaction may have removed markers
   * @param aborts the index for the transactions that these batches abort, or null if it has them
   * @throws MalformedBatchException if an invalid batch hides the outcome of a transaction
   */
  long run(Snapshot start, long removalHorizon, @Nullable AbortIndex aborts) throws IOException {
    // If the batches after the snapshot are deleted or compacted, the markers of its open transactions may be gone. A
    // transaction that still has transactional records in the log is opened again by the first of them.
    boolean mayLackMarkers = start.offset() < Math.max(view.segments()[0].baseOffset(), removalHorizon);
    table.replace(table.states().updatedBy(mayLackMarkers ? start.states().withoutOpenTransactions() : start.states()));
    table.relieve();
    long bytes = replay(start.offset(), TO_END, aborts);
    if (problem != null) {
      if (table.states().hasTransactions()) {
        throw new MalformedBatchException("the state of the transactions cannot be rebuilt: " + problem);
      }
      // A later read of these records detects and handles the corruption. Here, it only means that known producers may
      // be treated as new.
      LOG.warn("partition={} found an invalid batch while rebuilding its producer state: {}", directory.metadata().id(),
          problem);
    }
    return bytes;
  }

  private long replay(long fromOffset, long toOffset, @Nullable AbortIndex aborts) throws IOException {
    long bytes = 0;
    for (int i = 0; i < view.segments().length && view.segments()[i].baseOffset() < toOffset; i++) {
      if (view.endOf(i) > fromOffset) {
        BatchWalk walk = view.segments()[i].walkTo(fromOffset, view.sizeOf(i));
        long from = walk.position();
        boolean more = walk.size() > 0 && walk.lastOffset() >= fromOffset;
        for (; more && walk.baseOffset() < toOffset; more = walk.next()) {
          // A producer that was evicted before the snapshot is not missing, and its entry already has this batch.
          if (toOffset == TO_END || !table.isEvictedWithin(walk.producerId(), walk.baseOffset(), toOffset)) {
            apply(walk, aborts);
          }
        }
        bytes += walk.endPosition() - from;
        problem = walk.problem() == null ? problem : walk.problem();
      }
    }
    return bytes;
  }

  private void apply(BatchWalk batch, @Nullable AbortIndex aborts) throws IOException {
    TransactionMarker marker = batch.isTransactionMarker() ? TransactionMarker.read(batch.verified(), 0) : null;
    ProducerHeader header = batch.producer();
    long writtenMs = budget.estimatedWriteMs(batch.maxTimestamp());
    if (marker != null) {
      Consumer<AbortedTransaction> aborted = aborts == null ? _ -> {} : aborts::add;
      table.restore(marker.producerId(), batch.baseOffset());
      table.apply(marker, batch.baseOffset(), writtenMs, aborted);
      if (aborts != null) {
        aborts.tryWrite();
      }
    } else if (header != null) {
      table.restore(header.producerId(), batch.baseOffset());
      table.apply(header, writtenMs, writtenMs);
    }
    table.relieve();
  }
}
