package io.ottla.broker.remote.upload;

import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.partition.LeaderOffsets;

/** A leader's log, and its offsets at one moment. */
record Leader(PartitionLog log, LeaderOffsets offsets, Fence fence) {
  /** See {@link io.ottla.broker.partition.LocalReplica#fenceForAdoption}. */
  interface Fence {
    boolean stopAppends(int leaderEpoch, long logEndOffset);
  }

  int epoch() {
    return offsets.leaderEpoch();
  }

  long stableEnd() {
    return offsets.lastStableOffset();
  }

  /** Returns whether the local log has the offset. */
  boolean has(long offset) {
    return log.logStartOffset() <= offset && offset < log.logEndOffset();
  }

  /** Returns whether the high watermark has reached the records of this epoch, and so includes all earlier commits. */
  boolean hasCaughtUp() {
    return offsets.highWatermark() >= log.logEndOffset() || log.epochOf(offsets.highWatermark()) >= epoch();
  }
}
