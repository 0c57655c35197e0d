package io.ottla.broker.partition;

import io.ottla.common.error.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a guarded append or of a lookup. Every result that reports records reports committed records. */
public sealed interface GuardedOutcome {
  static GuardedOutcome failed(ErrorCode code, String message) {
    return new Plain(new AppendOutcome.Failed(code, message));
  }

  /** The batch was appended and acknowledged, or it failed like any other batch. */
  record Plain(AppendOutcome outcome) implements GuardedOutcome {}

  /**
   * Nothing was appended, because an earlier attempt wrote these runs.
   *
   * @param runs all known runs of the request in this partition, by ordinal; empty if a lookup found none
   */
  record Known(List<Run> runs) implements GuardedOutcome {}

  /** The session has used the sequence number, but that request's offsets and checksum are no longer known. */
  record Superseded(long lastSequence) implements GuardedOutcome {}

  /** The session's request was rejected, because it does not have the next sequence number. */
  record SequenceGap(long expectedSequence) implements GuardedOutcome {}

  /** The session's request was rejected, because the session has a higher epoch. */
  record Fenced(long currentEpoch) implements GuardedOutcome {}

  /** The batch was rejected, because the log does not end at the expected offset. */
  record OffsetMismatch(long endOffset) implements GuardedOutcome {}

  /**
   * Any other outcome, with the partition's window at the time of the response.
   *
   * @param windowMs the partition knows every idempotency key that was received less than this long ago
   */
  record WithWindow(GuardedOutcome outcome, long windowMs) implements GuardedOutcome {}

  /**
   * Consecutive records that one batch of a request wrote.
   *
   * @param time the timestamp that the leader assigned, or null if it assigned none or the value is no longer known
   */
  record Run(int firstOrdinal, int count, long baseOffset, int partitionCount, @Nullable AssignedTimestamp time) {}
}
