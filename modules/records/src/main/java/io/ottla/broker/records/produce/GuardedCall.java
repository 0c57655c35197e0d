package io.ottla.broker.records.produce;

import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.GuardOptions;
import io.ottla.broker.partition.GuardedOutcome;
import io.ottla.broker.records.routing.LeaderRouter;
import io.ottla.broker.runtime.RetryBackoff;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.Outcome;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.formats.Backoff;
import org.jspecify.annotations.Nullable;

/**
 * The retry state of one guarded append or lookup. The batch's marker lets any leader detect a duplicate, so the call
 * is retried with exponential back-off after rejections and after unknown outcomes. Only the request's thread uses it.
 */
public final class GuardedCall {
  private static final Backoff BACKOFF = new Backoff(5, 50);

  private final TopicIdPartition partition;
  private final int bytes;
  private final long expectedOffset;
  private final boolean hasSuccessor;
  private final AppendAttempt.Call<GuardedOutcome> call;
  private final Listener listener;
  private @Nullable AppendAttempt<GuardedOutcome> attempt;
  private AppendOutcome.@Nullable Failed unknown;
  private long backoffMs = BACKOFF.firstMs();
  private long retryAtMs = Long.MIN_VALUE;

  /** Receives the final outcome on the request's thread. */
  public interface Listener {
    /** @param unknown the failure of an attempt of this call that may have written the batch, or null */
    void ended(GuardedOutcome outcome, AppendOutcome.@Nullable Failed unknown);
  }

  /**
   * @param bytes the size of the batch, or 0 for a lookup
   * @param expectedOffset see {@link GuardOptions}
   * @param hasSuccessor whether another batch waits for this call's outcome
   */
  public GuardedCall(TopicIdPartition partition, int bytes, long expectedOffset, boolean hasSuccessor,
      AppendAttempt.Call<GuardedOutcome> call, Listener listener) {
    this.partition = partition;
    this.bytes = bytes;
    this.expectedOffset = expectedOffset;
    this.hasSuccessor = hasSuccessor;
    this.call = call;
    this.listener = listener;
  }

  TopicIdPartition partition() {
    return partition;
  }

  int bytes() {
    return bytes;
  }

  AppendAttempt.Call<GuardedOutcome> call() {
    return call;
  }

  /** Returns whether the request's thread has to act on this outcome before its other calls have ended. */
  boolean isUrgent(GuardedOutcome outcome) {
    return hasSuccessor || outcome instanceof GuardedOutcome.Plain(AppendOutcome.Failed _);
  }

  /** Returns the time of the next attempt, or {@link Long#MAX_VALUE} while an attempt is in flight. */
  long dueAtMs() {
    return attempt == null ? retryAtMs : Long.MAX_VALUE;
  }

  AppendAttempt<GuardedOutcome> nextAttempt(LeaderRouter router, long deadlineMs) {
    AppendAttempt<GuardedOutcome> next =
        new AppendAttempt<>(router, partition, true, deadlineMs, GuardedOutcome.Plain::new);
    attempt = next;
    return next;
  }

  /** Examines the attempt in flight. Returns true if the call has ended and its listener has received the outcome. */
  boolean poll(long nowMs, long deadlineMs) {
    AppendAttempt<GuardedOutcome> current = attempt;
    if (current == null) {
      return false;
    }
    if (!current.outcome().isDone()) {
      current.check(nowMs);
      if (!current.outcome().isDone()) {
        return false;
      }
    }
    GuardedOutcome outcome = current.outcome().join();
    if (isAheadOfLog(outcome) && !current.confirmLeader()) {
      outcome = GuardedOutcome.failed(ErrorCode.NOT_LEADER, "The request is ahead of the partition's log, but no "
          + "controller has confirmed that this log belongs to the current leader. Retry the request.");
    }
    if (outcome instanceof GuardedOutcome.Plain(AppendOutcome.Failed failed)) {
      ErrorCode code = failed.code();
      // IDEMPOTENCY_KEY_IN_USE concerns an earlier attempt. The attempt that receives it has written nothing.
      if (bytes > 0 && code.outcome() != Outcome.REFUSED && code != ErrorCode.IDEMPOTENCY_KEY_IN_USE) {
        unknown = failed;
      }
      if (nowMs < deadlineMs && isRetriable(code)) {
        attempt = null;
        retryAtMs = Math.min(deadlineMs, nowMs + backoffMs);
        backoffMs = BACKOFF.nextMs(backoffMs);
        return false;
      }
    }
    listener.ended(outcome, unknown);
    return true;
  }

  /**
   * Returns whether the leader rejected the batch because its log lacks earlier records. A deposed leader may also lack
   * records that its successor has committed.
   */
  private boolean isAheadOfLog(GuardedOutcome outcome) {
    return outcome instanceof GuardedOutcome.SequenceGap
        || (outcome instanceof GuardedOutcome.OffsetMismatch(long end) && end < expectedOffset);
  }

  private boolean isRetriable(ErrorCode code) {
    // Memory for a key can take a minute to become free. Only an unknown outcome is worth waiting for.
    if (code == ErrorCode.OVERLOADED) {
      return unknown != null;
    }
    // A batch with a stale partition count has to be routed again, which only the whole request can do.
    return (code != ErrorCode.STALE_PARTITION_COUNT || bytes == 0)
        && (RetryBackoff.isRetriableRejection(code) || LeaderRouter.isRetriableAfterUnknown(code, false));
  }

  /** Ends the call because the broker is stopping. */
  void abandon() {
    AppendOutcome.Failed stopping = new AppendOutcome.Failed(ErrorCode.INDETERMINATE,
        "The broker is stopping; the records may have been written.");
    listener.ended(new GuardedOutcome.Plain(stopping), bytes > 0 ? stopping : null);
  }
}
