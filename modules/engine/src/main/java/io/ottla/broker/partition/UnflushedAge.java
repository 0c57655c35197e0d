package io.ottla.broker.partition;

import io.ottla.broker.log.PartitionLog;

/**
 * Tracks the age of a log's oldest unflushed append, to enforce {@code flush.ms} when acknowledgements do not wait for
 * flushes. The age is never underestimated, and is overestimated by at most the time between two checks. Not
 * thread-safe.
 */
final class UnflushedAge {
  private final PartitionLog log;
  private long seenEndOffset;
  private long lastCheckMs;
  private long sinceMs;

  UnflushedAge(PartitionLog log) {
    this.log = log;
  }

  /** Returns whether an append has remained unflushed for at least the topic's {@code flush.ms}. */
  boolean isFlushDue(long nowMs) {
    if (log.durableOffset() >= seenEndOffset) {
      // All records seen so far are flushed, so any unflushed record was appended after the previous check.
      seenEndOffset = log.logEndOffset();
      sinceMs = lastCheckMs;
    }
    lastCheckMs = nowMs;
    return log.durableOffset() < seenEndOffset && nowMs - sinceMs >= log.config().flushPolicy().ms();
  }
}
