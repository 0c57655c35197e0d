package io.ottla.broker.log.producer;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.ProducerHeader;
import io.ottla.common.record.Sequence;
import io.ottla.common.record.TransactionMarker;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state of one idempotent producer in a log.
 *
 * @param epoch the newest producer epoch of a batch or a transaction marker
 * @param batches the most recent batches of that epoch, oldest first; at most {@link #REMEMBERED}, and none only
 *     if the entry has a marker, or its open transaction started below the log start offset
 * @param openOffset the first offset of the producer's open transaction, or {@link #NOT_OPEN}
 * @param marker the producer's last transaction marker, or null if none is known
 * @param lastTimestamp the broker's time of the last batch or marker
 */
public record ProducerEntry(short epoch, List<ProducerBatch> batches, long openOffset, @Nullable LastMarker marker,
    long lastTimestamp) {
  /** The number of batches retained per producer, which is the number in flight on one connection. */
  public static final int REMEMBERED = 5;
  public static final long NOT_OPEN = -1;

  /**
   * What a log retains of a producer's last transaction marker.
   *
   * @param raisedEpoch whether the marker is known to have started a new epoch, whose first sequence must be 0
   */
  public record LastMarker(long serial, int coordinatorEpoch, long offset, boolean raisedEpoch) {}

  public ProducerEntry {
    batches = List.copyOf(batches);
  }

  /** Returns the entry of a producer before its first batch or marker. */
  static ProducerEntry empty(short epoch) {
    return new ProducerEntry(epoch, List.of(), NOT_OPEN, null, Long.MIN_VALUE);
  }

  /** Returns the newest batch. The entry must have one. */
  public ProducerBatch last() {
    return batches.getLast();
  }

  /** Returns the last sequence of the current epoch, or -1 if none is known. */
  public int lastSequence() {
    return batches.isEmpty() ? -1 : last().lastSequence();
  }

  long lastOffset() {
    return Math.max(batches.isEmpty() ? -1 : last().lastOffset(), marker == null ? -1 : marker.offset());
  }

  public boolean hasOpenTransaction() {
    return openOffset != NOT_OPEN;
  }

  /** Returns whether the producer's batch at this offset belongs to its open transaction. */
  public boolean isOpenAt(long offset) {
    return hasOpenTransaction() && openOffset <= offset;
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
   * batch's epoch, because earlier batches of that epoch may have expired or been deleted.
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
      if (!batch.isFence() && batch.firstSequence() == header.firstSequence()
          && batch.lastSequence() == header.lastSequence()) {
        return batch;
      }
    }
    return null;
  }

  /** Returns whether the batch has this entry's epoch, and precedes all retained batches. */
  public boolean hasOvertaken(ProducerHeader header) {
    return header.epoch() == epoch && !batches.isEmpty()
        && Sequence.isAfter(batches.getFirst().firstSequence(), header.lastSequence());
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
    if (!first && !mayLack(header) && !Sequence.isAfter(header.lastSequence(), last().lastSequence())) {
      throw new OttlaException(ErrorCode.DUPLICATE_SEQUENCE, "producer " + producerId + " has already written "
          + "sequences "
          + header.firstSequence() + " to " + header.lastSequence() + ", and their offsets are no longer known; its "
          + "last sequence is "
          + last().lastSequence());
    }
    throw new OttlaException(ErrorCode.OUT_OF_ORDER_SEQUENCE, "producer " + producerId + " sent sequence "
        + header.firstSequence() + " in epoch " + header.epoch() + ", but the expected sequence is " + expected);
  }

  /**
   * Returns whether the log may never have received a batch whose sequences precede the last batch. A fence proves
   * nothing. Nor do fewer batches than can be in flight, because the log may have started with one that overtook it.
   */
  private boolean mayLack(ProducerHeader header) {
    return last().isFence() || (batches.size() < REMEMBERED && hasOvertaken(header));
  }

  /** Returns whether the producer has sent batches between the last one of this entry and the given one. */
  boolean hasGapBefore(ProducerHeader header) {
    if (header.epoch() == epoch && !batches.isEmpty()) {
      return Sequence.isAfter(header.firstSequence(), Sequence.plus(lastSequence(), 1));
    }
    return header.epoch() >= epoch && header.firstSequence() != 0;
  }

  /** Returns this entry with a batch added. The batch is already in the log, so its sequence is not validated. */
  ProducerEntry with(ProducerHeader header, long writtenMs) {
    ProducerBatch batch =
        new ProducerBatch(header.firstSequence(), header.lastSequence(), header.firstOffset(), header.lastOffset());
    long open = header.transactional() && !hasOpenTransaction() ? batch.firstOffset() : openOffset;
    ProducerBatch[] next = new ProducerBatch[header.epoch() != epoch ? 1 : Math.min(REMEMBERED, batches.size() + 1)];
    int kept = next.length - 1;
    for (int i = 0; i < kept; i++) {
      next[i] = batches.get(batches.size() - kept + i);
    }
    next[kept] = batch;
    return new ProducerEntry(header.epoch(), List.of(next), open, marker, Math.max(lastTimestamp, writtenMs));
  }

  /** Returns this entry after a marker that is already in the log. */
  ProducerEntry with(TransactionMarker end, long offset, long writtenMs) {
    boolean raises = end.producerEpoch() > epoch;
    boolean stillUnused = batches.isEmpty() && marker != null && marker.raisedEpoch();
    return new ProducerEntry(raises ? end.producerEpoch() : epoch, raises ? List.of() : batches, NOT_OPEN,
        new LastMarker(Math.max(serial(), end.serial()), end.coordinatorEpoch(), offset, raises || stillUnused),
        Math.max(lastTimestamp, writtenMs));
  }

  /**
   * Returns an evicted entry without its batches and its marker from {@code offset} on, or null if nothing remains. A
   * transaction that was open at that offset is not restored.
   */
  @Nullable
  ProducerEntry below(long offset) {
    if (lastOffset() < offset) {
      return this;
    }
    List<ProducerBatch> earlier = batches.stream().filter(batch -> batch.lastOffset() < offset).toList();
    // The epoch may have had more batches than the entry retains, so its next sequence need not be 0.
    LastMarker last = marker == null || marker.offset() >= offset ? null
        : new LastMarker(marker.serial(), marker.coordinatorEpoch(), marker.offset(), false);
    return earlier.isEmpty() && last == null ? null : new ProducerEntry(epoch, earlier, NOT_OPEN, last, lastTimestamp);
  }

  /** Like {@link #below}, but keeps a transaction that started below the offset and is still open. */
  private @Nullable ProducerEntry forLogFrom(long offset) {
    ProducerEntry rest = below(offset);
    if (!hasOpenTransaction() || openOffset >= offset) {
      return rest;
    }
    return rest == null ? new ProducerEntry(epoch, List.of(), openOffset, null, lastTimestamp)
        : new ProducerEntry(epoch, rest.batches, openOffset, rest.marker, lastTimestamp);
  }

  /**
   * Like {@link #forLogFrom}, for an entry whose newest batches or marker a truncation can remove. They may have
   * replaced older ones, which are then unknown. A fence without an offset takes the place of those, so that the log
   * rejects the earlier epochs, sequences and markers, and still accepts a retry of the removed ones. The producer
   * no longer needs the fenced ones: it has at most {@link #REMEMBERED} batches in flight, and a transaction starts
   * only after the previous marker is committed.
   */
  private ProducerEntry fencedBelow(long offset) {
    ProducerEntry rest = Objects.requireNonNullElse(forLogFrom(offset), empty(epoch));
    List<ProducerBatch> earlier = rest.batches;
    if (earlier.isEmpty() && !batches.isEmpty()) {
      int sequence = Sequence.plus(batches.getFirst().firstSequence(), -1);
      earlier = List.of(new ProducerBatch(sequence, sequence, ProducerBatch.NO_OFFSET, ProducerBatch.NO_OFFSET));
    }
    LastMarker last = marker == null || rest.marker != null ? rest.marker
        : new LastMarker(Math.max(0, marker.serial() - 1), marker.coordinatorEpoch(), ProducerBatch.NO_OFFSET,
            marker.raisedEpoch());
    return new ProducerEntry(epoch, earlier, rest.openOffset, last, lastTimestamp);
  }

  /** Returns the entry for a log that starts at {@code startOffset} and keeps its batches below {@code keptOffset}. */
  @Nullable
  ProducerEntry forLog(long startOffset, long keptOffset) {
    return lastOffset() < keptOffset ? forLogFrom(startOffset) : fencedBelow(startOffset);
  }
}
