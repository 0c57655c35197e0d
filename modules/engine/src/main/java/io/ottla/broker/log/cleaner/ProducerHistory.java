package io.ottla.broker.log.cleaner;

import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.producer.ProducerEntry;
import io.ottla.common.record.RecordBatch;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides which batch headers and markers a replica needs to rebuild its producer state from a compacted log: the last
 * committed batch and the last committed marker of each producer that has not expired. Not thread-safe.
 *
 * <p>The producer state shows only a producer's newest batches, which a truncation may still remove. For the most
 * recent producers, this class therefore also records the last offsets in the dirty range of the pass.
 */
final class ProducerHistory {
  private static final int MAX_RECENT = 8_192;

  private final PartitionLog log;
  private final long highWatermark;
  private final SequencedMap<Long, Long> lastBatches = new LinkedHashMap<>();
  private final SequencedMap<Long, Long> lastMarkers = new LinkedHashMap<>();

  ProducerHistory(PartitionLog log, long highWatermark) {
    this.log = log;
    this.highWatermark = highWatermark;
  }

  /** Records a committed batch. Batches must be added in the order of their offsets. */
  void add(RecordBatch batch) {
    if (batch.producerId() >= 0 && (!batch.isControl() || batch.isTransactional())) {
      SequencedMap<Long, Long> recent = batch.isControl() ? lastMarkers : lastBatches;
      recent.putLast(batch.producerId(), batch.lastOffset());
      if (recent.size() > MAX_RECENT) {
        recent.pollFirstEntry();
      }
    }
  }

  /** Returns whether a batch of records may be the last committed one of a producer that has not expired. */
  boolean needsHeader(RecordBatch batch) {
    ProducerEntry entry = unlessFollowed(batch, lastBatches);
    if (entry == null) {
      return false;
    }
    return entry.batches().isEmpty() ? !hasLaterMarker(entry, batch)
        : entry.batches().stream().noneMatch(later -> isCommittedAfter(later.lastOffset(), batch));
  }

  /** Returns whether a marker may be the last committed one of its producer, which fences delayed requests. */
  boolean needsMarker(RecordBatch marker) {
    ProducerEntry entry = unlessFollowed(marker, lastMarkers);
    return entry != null && !hasLaterMarker(entry, marker);
  }

  private @Nullable ProducerEntry unlessFollowed(RecordBatch batch, SequencedMap<Long, Long> recent) {
    boolean followed = batch.producerId() < 0 || recent.getOrDefault(batch.producerId(), -1L) > batch.lastOffset();
    return followed ? null : log.producers().find(batch.producerId());
  }

  private boolean hasLaterMarker(ProducerEntry entry, RecordBatch batch) {
    ProducerEntry.LastMarker marker = entry.marker();
    return marker != null && isCommittedAfter(marker.offset(), batch);
  }

  private boolean isCommittedAfter(long offset, RecordBatch batch) {
    return offset > batch.lastOffset() && offset < highWatermark;
  }
}
