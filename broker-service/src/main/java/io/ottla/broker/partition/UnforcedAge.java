package io.ottla.broker.partition;

import io.ottla.broker.log.PartitionLog;

/**
 * How long appends of a log have waited for a force that no ack waits for ({@code flush.ms}): at least as long as they
 * really have, by no more than the time between two looks. One thread.
 */
final class UnforcedAge {
  private final PartitionLog log;
  private long seenEndOffset;
  private long lastLookMs;
  private long sinceMs;

  UnforcedAge(PartitionLog log) {
    this.log = log;
  }

  /** Whether something has waited for as long as the topic allows. */
  boolean isOver(long nowMs) {
    if (log.durableOffset() >= seenEndOffset) {
      // All that was there at the last look is forced, so what is not came after it.
      seenEndOffset = log.logEndOffset();
      sinceMs = lastLookMs;
    }
    lastLookMs = nowMs;
    return log.durableOffset() < seenEndOffset && nowMs - sinceMs >= log.config().flushing().ms();
  }
}
