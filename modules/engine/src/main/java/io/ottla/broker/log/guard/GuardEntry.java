package io.ottla.broker.log.guard;

import io.ottla.common.record.WriteGuard;

/**
 * The marker of one guarded batch, and the batch's place in the log.
 *
 * @param count the number of offsets in the batch, which compaction does not change
 */
public record GuardEntry(WriteGuard guard, long baseOffset, int count) {

  /** Returns the offset after the batch's last record. */
  public long endOffset() {
    return baseOffset + count;
  }
}
