package io.ottla.broker.coordinator;

import io.ottla.broker.runtime.RetryBackoff;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.Outcome;
import java.util.function.Predicate;

/**
 * The time limits of a request to a coordinator, and how {@link CoordinatorRouter} treats its errors.
 *
 * @param waitMs how long the coordinator may wait before it responds, in all attempts together
 * @param attemptMs the time for one attempt, in addition to the remaining wait
 * @param retryMs the time for retries, in addition to the wait. It exceeds the time that a new leader needs to take
 *     over and load its state
 * @param retriable selects the errors after which the request is sent again
 * @param conclusive selects the rejections that are reported even if an earlier attempt had an unknown outcome
 */
public record RetryPolicy(long waitMs, long attemptMs, long retryMs, Predicate<ErrorCode> retriable,
    Predicate<ErrorCode> conclusive) {
  /** The policy for an idempotent request that changes state. */
  public static final RetryPolicy DEFAULT = new RetryPolicy(0, 10_000, 15_000, RetryPolicy::isTransient, _ -> false);

  /** Returns whether a failover can cause an error. An internal error is not transient, because it would recur. */
  public static boolean isTransient(ErrorCode code) {
    return code.outcome() == Outcome.REFUSED ? RetryBackoff.isRetriableRejection(code) : code != ErrorCode.INTERNAL;
  }

  /** Returns the policy for a request that changes nothing, so that every rejection is conclusive. */
  public static RetryPolicy query(long attemptMs, long retryMs, Predicate<ErrorCode> retriable) {
    return new RetryPolicy(0, attemptMs, retryMs, retriable, _ -> true);
  }

  public RetryPolicy withWait(long ms) {
    return new RetryPolicy(ms, attemptMs, retryMs, retriable, conclusive);
  }

  public RetryPolicy withErrors(Predicate<ErrorCode> newRetriable, Predicate<ErrorCode> newConclusive) {
    return new RetryPolicy(waitMs, attemptMs, retryMs, newRetriable, newConclusive);
  }
}
