package io.ottla.broker.records.tail;

import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.common.error.OttlaException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The observer of a tail's events. An {@code id} is the position at which a client resumes after the event, or null if
 * the event has none. A method can end the tail by throwing.
 */
public interface TailEvents {
  void position(List<ReadPosition> id, boolean caughtUp);

  void gap(Gap gap, @Nullable List<ReadPosition> id);

  /** Reports skipped records before the position passes them. The event has no id, so a resumed tail can repeat it. */
  void skipped(Skipped records);

  /** Prepares the record events of one partition as part of the current page, without sending them. */
  Records encode(String topic, PartitionRecords part);

  /** Lets {@link #encode} prepare records of the current page again, with the same result. */
  default void repeatPage() {
    // without decoding, the result is always the same
  }

  /** Releases the memory of the records that {@link #encode} has prepared. The next call starts a new page. */
  default void endPage() {
    // without decoding, a page holds no memory
  }

  /** Reports that the tail has sent everything that the client requested. */
  void end();

  /** The offsets from {@code from} up to but excluding {@code to}, which were removed before the tail read them. */
  record Gap(String topic, int partition, long from, long to) {}

  /**
   * The records of one partition in one read whose filter cannot be evaluated.
   *
   * @param offset the offset of the first of these records
   * @param problem the cause for the first record, without any part of that record
   */
  record Skipped(int partition, long offset, int count, String problem) {
    Skipped plusOne() {
      return new Skipped(partition, offset, count + 1, problem);
    }
  }

  /** Consecutive records of one partition in the client's format. */
  interface Records {
    /** Returns the number of leading records that the format can represent, and that fit into the page. */
    int encodable();

    /** Returns the error for the page's first record if it is not encodable. A retry may resolve a retriable error. */
    OttlaException problem();

    void send(int index, @Nullable List<ReadPosition> id);
  }
}
