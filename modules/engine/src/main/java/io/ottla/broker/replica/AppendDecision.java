package io.ottla.broker.replica;

import io.ottla.common.error.ErrorCode;

/** The result of a leader's attempt to append a producer's batch. */
public sealed interface AppendDecision {
  /**
   * The batch was appended to the log, but may not be acknowledged yet.
   *
   * @param endOffset the offset after the batch's last record
   */
  record Appended(long baseOffset, long endOffset, int leaderEpoch) implements AppendDecision {}

  /**
   * Nothing was appended, because the log already contains this batch from an idempotent producer. Like the original,
   * the duplicate is acknowledged once the original is committed.
   *
   * @param leaderEpoch the current leader epoch, in which the request waits for the acknowledgement
   */
  record Duplicate(long baseOffset, long endOffset, int leaderEpoch) implements AppendDecision {}

  /** The batch was rejected, and nothing was appended. */
  record Rejected(ErrorCode code, String message) implements AppendDecision {}
}
