package io.ottla.broker.log.producer;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.Sequence;
import io.ottla.common.record.TransactionMarker;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of one idempotent producer in a log.
 *
 * @param epoch the newest producer epoch of a batch or a transaction marker
 * @param batches the most recent batches of that epoch, oldest first; at most {@link #REMEMBERED}, and none only
 *     if the entry has a marker
 * @param openOffset the first offset of the producer's open transaction, or {@link #NOT_OPEN}
 * @param marker the producer's last transaction marker, or null if none is known
 */
public record ProducerEntry(short epoch, List<ProducerBatch> batches, long openOffset, @Nullable LastMarker marker) {
  /** The number of batches retained per producer, which is the number that a producer may have in flight. */
  public static final int REMEMBERED = 5;
  public static final long NOT_OPEN = -1;

  /**
   * What a log retains of a producer's last transaction marker.
   *
   * @param timestamp the producer clock after the marker
   * @param raisedEpoch whether the marker is known to have started a new epoch, whose first sequence must be 0
   */
  public record LastMarker(long serial, int coordinatorEpoch, long offset, long timestamp, boolean raisedEpoch) {}

  public ProducerEntry {
    batches = List.copyOf(batches);
  }

  /** Creates the entry of a producer without transactions. */
  public ProducerEntry(short epoch, List<ProducerBatch> batches) {
    this(epoch, batches, NOT_OPEN, null);
  }

  /** Returns the newest batch. The entry must have one. */
  public ProducerBatch last() {
    return batches.getLast();
  }

  /** Returns the last sequence of the current epoch, or -1 if none is known. */
  public int lastSequence() {
    return batches.isEmpty() ? -1 : last().lastSequence();
  }

  /** Returns the producer clock at the producer's last batch or marker. */
  public long lastTimestamp() {
    return Math.max(batches.isEmpty() ? Long.MIN_VALUE : last().timestamp(),
        marker == null ? Long.MIN_VALUE : marker.timestamp());
  }

  long lastOffset() {
    return Math.max(batches.isEmpty() ? -1 : last().lastOffset(), marker == null ? -1 : marker.offset());
  }

  public boolean hasOpenTransaction() {
    return openOffset != NOT_OPEN;
  }

  /** Returns the serial of the last marker, or 0 if none is known. */
  public long serial() {
    return marker == null ? 0 : marker.serial();
  }

  /** Returns the coordinator epoch of the last marker, or -1 if none is known. */
  public int coordinatorEpoch() {
    return marker == null ? -1 : marker.coordinatorEpoch();
  }

  /**
   * Returns whether this entry determines the sequence of a batch. It does not if the log has only a marker of the
   * batch's epoch, because earlier batches of that epoch may have been evicted or deleted.
   */
  boolean knowsSequence(ProducerHeader header) {
    return header.epoch() != epoch || !batches.isEmpty() || (marker != null && marker.raisedEpoch());
  }

  /** Returns the retained batch with the same epoch and sequence range as {@code header}, or null if there is none. */
  @Nullable
  ProducerBatch duplicate(ProducerHeader header) {
    if (header.epoch() != epoch) {
      return null;
    }
    for (ProducerBatch batch : batches) {
      if (batch.firstSequence() == header.firstSequence() && batch.lastSequence() == header.lastSequence()) {
        return batch;
      }
    }
    return null;
  }

  /** Throws if the producer epoch or sequence number of a batch is invalid. The caller has ruled out a known retry. */
  void check(long producerId, ProducerHeader header) {
    if (header.epoch() < epoch) {
      throw new OttlaException(ErrorCode.INVALID_PRODUCER_EPOCH, "producer " + producerId + " sent epoch "
          + header.epoch() + ", which is older than its current epoch " + epoch);
    }
    if (hasOpenTransaction() && (!header.transactional() || header.epoch() > epoch)) {
      throw new OttlaException(ErrorCode.INVALID_TXN_STATE,
          "producer " + producerId + " sent a batch that is not part of its open transaction, which started at offset "
              + openOffset + " in epoch " + epoch);
    }
    boolean first = header.epoch() > epoch || batches.isEmpty();
    int expected = first ? 0 : Sequence.plus(lastSequence(), 1);
    if (header.firstSequence() == expected) {
      return;
    }
    if (!first && !Sequence.isAfter(header.lastSequence(), last().lastSequence())) {
      throw new OttlaException(ErrorCode.DUPLICATE_SEQUENCE, "producer " + producerId + " has already written "
          + "sequences "
          + header.firstSequence() + " to " + header.lastSequence() + ", and their offsets are no longer known; its "
          + "last sequence is "
          + last().lastSequence());
    }
    throw new OttlaException(ErrorCode.OUT_OF_ORDER_SEQUENCE, "producer " + producerId + " sent sequence "
        + header.firstSequence() + " in epoch " + header.epoch() + ", but the expected sequence is " + expected);
  }

  ProducerEntry later(long ms) {
    return new ProducerEntry(epoch, batches.stream().map(batch -> batch.later(ms)).toList(), openOffset,
        marker == null ? null : new LastMarker(marker.serial(), marker.coordinatorEpoch(), marker.offset(),
            marker.timestamp() + ms, marker.raisedEpoch()));
  }

  /** Returns this entry with a batch added. The batch is already in the log, so its sequence is not validated. */
  ProducerEntry with(ProducerHeader header, ProducerBatch batch) {
    long open = header.transactional() && !hasOpenTransaction() ? batch.firstOffset() : openOffset;
    ProducerBatch[] next = new ProducerBatch[header.epoch() != epoch ? 1 : Math.min(REMEMBERED, batches.size() + 1)];
    int kept = next.length - 1;
    for (int i = 0; i < kept; i++) {
      next[i] = batches.get(batches.size() - kept + i);
    }
    next[kept] = batch;
    return new ProducerEntry(header.epoch(), List.of(next), open, marker);
  }

  /** Returns this entry after a marker that is already in the log. */
  ProducerEntry with(TransactionMarker end, long offset, long clock) {
    boolean raises = end.producerEpoch() > epoch;
    boolean stillUnused = batches.isEmpty() && marker != null && marker.raisedEpoch();
    return new ProducerEntry(raises ? end.producerEpoch() : epoch, raises ? List.of() : batches, NOT_OPEN,
        new LastMarker(Math.max(serial(), end.serial()), end.coordinatorEpoch(), offset, clock, raises || stillUnused));
  }

  /** Returns what remains after the eviction of the batches: the epoch and the marker, or null without a marker. */
  @Nullable
  ProducerEntry withoutBatches() {
    return marker == null ? null : new ProducerEntry(epoch, List.of(), NOT_OPEN,
        new LastMarker(marker.serial(), marker.coordinatorEpoch(), lastOffset(), lastTimestamp(), false));
  }
}
