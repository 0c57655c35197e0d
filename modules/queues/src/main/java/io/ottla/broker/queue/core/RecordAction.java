package io.ottla.broker.queue.core;

import io.ottla.broker.coordinator.core.Now;

/**
 * A change of one waiting record, which a client selects by its position instead of a receipt. Brokers exchange it as
 * JSON, so its names must not change.
 */
public enum RecordAction {
  /** Settles the record without a delivery or a dead letter. */
  CANCEL,
  /** Ends the record's delay. In an ordered queue, the record still waits for its key. */
  DUE;

  /** Only {@link #DONE} has changed the record. */
  public enum Result {
    DONE,
    /** An earlier request has cancelled the record. */
    CANCELLED,
    LEASED,
    /** The record was not cancelled. It is settled or dead, or the queue does not deliver this offset. */
    SETTLED,
    /** The record does not wait, and the queue no longer knows whether it was cancelled. */
    FORGOTTEN,
    /** The queue has not read the offset. */
    UNREAD,
    /** The offset is beyond the end of the partition. */
    NO_OFFSET
  }

  /** @param deliveries the record's delivery count, or 0 unless the result is DONE or CANCELLED */
  public record Response(Result result, int deliveries) {}

  /** @param number a partition of the topic, or of the {@link Copies} */
  public Response apply(QueueState queue, int number, long offset, Now now) {
    queue.expire(now);
    QueuePartition partition = queue.existing(number);
    Entry entry = partition == null ? null : partition.entry(offset);
    if (partition == null || entry == null) {
      return Copies.areIn(number) || offset < queue.next(number) ? ofSettled(queue.cancellations(), number, offset)
          : new Response(Result.UNREAD, 0);
    }
    // The queue is not writing the letter of a suspended dead record.
    if (entry.state == Entry.State.DYING && !(this == CANCEL && partition.entries().suspended().contains(entry))) {
      return new Response(Result.SETTLED, 0);
    }
    if (queue.rules().isInUse(entry)) {
      return new Response(Result.LEASED, 0);
    }
    switch (this) {
      case CANCEL -> queue.cancellations().cancel(partition, entry);
      case DUE -> partition.deliveries().endDelay(entry, now);
    }
    return new Response(Result.DONE, entry.deliveries);
  }

  private static Response ofSettled(Cancellations cancellations, int number, long offset) {
    Cancellations.Cancelled earlier = cancellations.find(number, offset);
    return earlier != null ? new Response(Result.CANCELLED, earlier.deliveries())
        : new Response(cancellations.mayHaveForgotten(number, offset) ? Result.FORGOTTEN : Result.SETTLED, 0);
  }
}
