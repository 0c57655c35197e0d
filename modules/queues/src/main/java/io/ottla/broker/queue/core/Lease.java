package io.ottla.broker.queue.core;

import io.ottla.broker.coordinator.core.RecordReader;
import io.ottla.broker.coordinator.core.RecordWriter;
import io.ottla.common.metadata.queue.QueueDefinition;

/**
 * Identifies one delivery of a record.
 *
 * @param generation the partition's generation at the time of the delivery
 * @param holder a positive random number that is used for only one receive request
 */
public record Lease(int generation, int partition, long offset, long holder) {
  /** A placeholder that matches no record. */
  static final Lease NONE = new Lease(0, 0, -1, Entry.NO_HOLDER);

  static Lease read(RecordReader in) {
    return new Lease(in.natural(), in.natural(), in.number(), in.number());
  }

  RecordWriter write(RecordWriter out) {
    return out.number(generation).number(partition).number(offset).number(holder);
  }

  /** Returns false if a seek has repositioned the partition since the lease started. */
  public boolean isCurrentIn(QueueDefinition queue) {
    return partition >= 0 && generation == generationOf(queue, partition);
  }

  static int generationOf(QueueDefinition queue, int partition) {
    return Copies.areIn(partition) ? queue.generationOfCopies() : queue.generationOf(partition);
  }
}
