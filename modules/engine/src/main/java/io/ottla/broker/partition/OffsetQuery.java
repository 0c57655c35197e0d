package io.ottla.broker.partition;

/** Specifies the offset that a client looks up. Only committed records count. */
public sealed interface OffsetQuery {
  /** The log start offset. */
  record Earliest() implements OffsetQuery {}

  /** The high watermark. */
  record Latest() implements OffsetQuery {}

  /** The first offset on the leader's disk. */
  record EarliestLocal() implements OffsetQuery {}

  /** The last offset in the bucket, if there is one. */
  record LastUploaded() implements OffsetQuery {}

  /** The offset after {@link LastUploaded}, if there is one. */
  record FirstToUpload() implements OffsetQuery {}

  /** The first of the records that have the largest timestamp. */
  record MaxTimestamp() implements OffsetQuery {}

  /** The first record whose timestamp is at least the given one. */
  record AtTime(long timestamp) implements OffsetQuery {}
}
