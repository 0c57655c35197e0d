package io.ottla.broker.gateway.fetch;

/**
 * @param beginning first readable offset
 * @param end the high watermark: the offset the next committed record will get
 */
public record PartitionOffsets(long beginning, long end) {
  /** Returns how many offsets a consumer at this position can still read. Deleted records do not count. */
  public long lag(long position) {
    return Math.max(0, end - Math.max(position, beginning));
  }
}
