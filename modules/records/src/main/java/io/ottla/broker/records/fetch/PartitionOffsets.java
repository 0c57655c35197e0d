package io.ottla.broker.records.fetch;

import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.ReadOutcome;

/**
 * The readable offset range of a partition.
 *
 * @param beginning the first readable offset
 * @param end the last stable offset, which is the high watermark unless a transaction is open
 * @param highWatermark the offset of the next record to be committed
 */
public record PartitionOffsets(long beginning, long end, long highWatermark) {
  /** Creates the range of a partition without an open transaction. */
  public PartitionOffsets(long beginning, long end) {
    this(beginning, end, end);
  }

  public static PartitionOffsets of(ReadOutcome.Ok found) {
    return new PartitionOffsets(found.logStartOffset(), found.lastStableOffset(), found.highWatermark());
  }

  /** Returns the end of the offsets that a consumer with this isolation level can read. */
  public long end(Isolation isolation) {
    return isolation.end(end, highWatermark);
  }

  /** Returns how many offsets a consumer at this position can still read. Deleted records do not count. */
  public long lag(long position) {
    return Math.max(0, end - Math.max(position, beginning));
  }
}
