package io.ottla.broker.partition;

/** A consumer's isolation level, as in Kafka's {@code isolation.level}. */
public enum Isolation {
  /** Reads below the last stable offset, without the records of aborted transactions. */
  READ_COMMITTED,
  /** Reads all records below the high watermark. */
  READ_UNCOMMITTED;

  /** Returns the offset below which a consumer may read. */
  public long end(long lastStableOffset, long highWatermark) {
    return this == READ_COMMITTED ? lastStableOffset : highWatermark;
  }
}
