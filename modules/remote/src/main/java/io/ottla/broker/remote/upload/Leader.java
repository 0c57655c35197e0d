package io.ottla.broker.remote.upload;

import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.partition.LeaderOffsets;
import java.util.concurrent.Executor;

/**
 * A leader's log, and its offsets at one moment.
 *
 * @param locked runs an action in the calling thread, serialized with the changes to the log
 */
record Leader(PartitionLog log, LeaderOffsets offsets, Fence fence, Executor locked) {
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
