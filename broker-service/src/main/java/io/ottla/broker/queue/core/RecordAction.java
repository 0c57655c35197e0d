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
    LEASED,
    /** The record is settled or dead, or the queue does not deliver this offset. */
    SETTLED,
    /** The queue has not read the offset. */
    UNREAD,
    /** The offset is beyond the end of the partition. */
    NO_OFFSET
  }

  /** @param number a partition of the topic, or of the {@link Copies} */
  public Result apply(QueueState queue, int number, long offset, Now now) {
    queue.expire(now);
    QueuePartition partition = queue.existing(number);
    Entry entry = partition == null ? null : partition.entry(offset);
    if (partition == null || entry == null || entry.state == Entry.State.DYING) {
      return Copies.areIn(number) || offset < queue.next(number) ? Result.SETTLED : Result.UNREAD;
    }
    if (queue.rules().isInUse(entry)) {
      return Result.LEASED;
    }
    switch (this) {
      case CANCEL -> partition.deliveries().cancel(entry);
      case DUE -> partition.deliveries().endDelay(entry, now);
    }
    return Result.DONE;
  }
}
