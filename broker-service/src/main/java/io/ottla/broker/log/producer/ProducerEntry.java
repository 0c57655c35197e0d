package io.ottla.broker.log.producer;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.Sequence;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of one idempotent producer in a log.
 *
 * @param epoch the newest producer epoch in which the producer has written
 * @param batches the most recent batches of that epoch, oldest first; at least one and at most {@link #REMEMBERED}
 */
public record ProducerEntry(short epoch, List<ProducerBatch> batches) {
  /** The number of batches retained per producer, which is the number that a producer may have in flight. */
  public static final int REMEMBERED = 5;

  public ProducerEntry {
    batches = List.copyOf(batches);
  }

  public ProducerBatch last() {
    return batches.getLast();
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
    int expected = header.epoch() > epoch ? 0 : Sequence.plus(last().lastSequence(), 1);
    if (header.firstSequence() == expected) {
      return;
    }
    if (header.epoch() == epoch && !Sequence.isAfter(header.lastSequence(), last().lastSequence())) {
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
    return new ProducerEntry(epoch, batches.stream().map(batch -> batch.later(ms)).toList());
  }

  /** Returns this entry with a batch added. The batch is already in the log, so its sequence is not validated. */
  ProducerEntry with(short newEpoch, ProducerBatch batch) {
    if (newEpoch != epoch) {
      return new ProducerEntry(newEpoch, List.of(batch));
    }
    ProducerBatch[] next = new ProducerBatch[Math.min(REMEMBERED, batches.size() + 1)];
    int kept = next.length - 1;
    for (int i = 0; i < kept; i++) {
      next[i] = batches.get(batches.size() - kept + i);
    }
    next[kept] = batch;
    return new ProducerEntry(epoch, List.of(next));
  }
}
