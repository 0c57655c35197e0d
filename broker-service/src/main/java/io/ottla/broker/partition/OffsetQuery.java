package io.ottla.broker.partition;

/** Specifies the offset that a client looks up. Only committed records count. */
public sealed interface OffsetQuery {
  /** The log start offset. */
  record Earliest() implements OffsetQuery {}

  /** The high watermark. */
  record Latest() implements OffsetQuery {}

  /** An offset that only a topic with tiered storage has. No record matches. */
  record InRemoteStorage() implements OffsetQuery {}

  /** The first of the records that have the largest timestamp. */
  record MaxTimestamp() implements OffsetQuery {}

  /** The first record whose timestamp is at least the given one. */
  record AtTime(long timestamp) implements OffsetQuery {}
}
