package io.ottla.broker.log;

import io.ottla.broker.log.epoch.EpochEntry;
import io.ottla.broker.log.epoch.LeaderEpochCache;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.record.BatchCleaning;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.BatchValidator;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Batches that a follower has fetched from the leader and appends unchanged, with the checks that precede the append.
 *
 * @param leaderEpoch the epoch of that leader; no batch may have a higher epoch
 */
record FollowerBatches(TopicIdPartition id, ByteBuffer bytes, int leaderEpoch) {
  /**
   * Returns whether the first batch starts before the end offset of an empty log and contains that offset. This happens
   * when the leader's log start offset lies inside the batch.
   */
  boolean beginBefore(long logEndOffset) {
    boolean begins = straddles(logEndOffset);
    if (begins) {
      check(bytes.position(), firstOffset(), -1);
    }
    return begins;
  }

  private boolean straddles(long offset) {
    return BatchValidator.headerProblem(bytes, bytes.position(), bytes.limit()) == null && firstOffset() < offset
        && BatchFormat.lastOffset(bytes, bytes.position()) >= offset;
  }

  long firstOffset() {
    return BatchFormat.baseOffset(bytes, bytes.position());
  }

  /**
   * Trims the first batch to start at {@code logEndOffset} if it is an empty placeholder for compacted offsets and
   * straddles that offset. The leader's cleaner may have merged a range of removed offsets into one placeholder,
   * although this log already holds the first part of the range.
   */
  void trimVacancy(long logEndOffset) {
    int at = bytes.position();
    if (straddles(logEndOffset) && BatchValidator.problem(bytes, at, bytes.limit()) == null
        && BatchCleaning.isVacancy(bytes, at)) {
      BatchCleaning.beginAt(bytes, at, logEndOffset);
    }
  }

  /**
   * Validates the batches. They must be intact and continue exactly at the log end offset, and their leader epochs must
   * not decrease.
   *
   * @param lastEpoch the leader epoch of the log's last record
   * @return the log's epoch entries after these batches have been appended
   */
  List<EpochEntry> check(long logEndOffset, int lastEpoch, List<EpochEntry> epochs) {
    List<EpochEntry> next = epochs;
    long offset = logEndOffset;
    int epoch = lastEpoch;
    for (int at = bytes.position(); at < bytes.limit(); at += BatchFormat.sizeInBytes(bytes, at)) {
      check(at, offset, epoch);
      epoch = BatchFormat.partitionLeaderEpoch(bytes, at);
      next = LeaderEpochCache.with(next, epoch, offset);
      offset = BatchFormat.lastOffset(bytes, at) + 1;
    }
    return next;
  }

  private void check(int at, long offset, int epochBefore) {
    String problem = problem(at, offset, epochBefore);
    if (problem != null) {
      throw new OttlaException(ErrorCode.CORRUPT_BATCH, id + ": " + problem);
    }
  }

  private @Nullable String problem(int at, long offset, int epochBefore) {
    String problem = BatchValidator.problem(bytes, at, bytes.limit());
    if (problem != null) {
      return problem;
    }
    if (BatchFormat.baseOffset(bytes, at) != offset) {
      return "batch at offset " + BatchFormat.baseOffset(bytes, at) + " does not continue the log at " + offset;
    }
    int epoch = BatchFormat.partitionLeaderEpoch(bytes, at);
    return epoch < epochBefore || epoch < 0 || epoch > leaderEpoch
        ? "batch epoch " + epoch + " is not between " + epochBefore + " and " + leaderEpoch
        : null;
  }
}
