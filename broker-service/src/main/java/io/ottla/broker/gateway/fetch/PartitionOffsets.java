package io.ottla.broker.gateway.fetch;

/**
 * The readable offset range of a partition.
 *
 * @param beginning the first readable offset
 * @param end the high watermark, which is the offset of the next record to be committed
 */
public record PartitionOffsets(long beginning, long end) {
  /** Returns how many offsets a consumer at this position can still read. Deleted records do not count. */
  public long lag(long position) {
    return Math.max(0, end - Math.max(position, beginning));
  }
}
