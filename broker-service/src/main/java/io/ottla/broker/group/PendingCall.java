package io.ottla.broker.group;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.CoordinatorResult.Accepted;
import io.ottla.broker.coordinator.core.CoordinatorResult.Rejected;
import io.ottla.broker.group.core.Progress;
import io.ottla.broker.group.core.VerifiedTransaction;
import io.ottla.broker.partition.Leadership;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A request that its coordinator has received but not yet responded to. */
final class PendingCall {
  private final GroupCall<?> call;
  private long deadlineMs;
  private final CompletableFuture<Object> response = new CompletableFuture<>();
  private Progress.@Nullable Waiting<?> suspended;
  private @Nullable VerifiedTransaction transaction;

  /**
   * @param deadlineMs the time at which the request stops waiting for a group change
   */
  PendingCall(GroupCall<?> call, long deadlineMs) {
    this.call = call;
    this.deadlineMs = deadlineMs;
  }

  GroupCall<?> call() {
    return call;
  }

  CompletableFuture<Object> response() {
    return response;
  }

  /** Returns how an operation that returns {@link Progress} continues, or null if it has not waited yet. */
  Progress.@Nullable Waiting<?> suspended() {
    return suspended;
  }

  void suspend(Progress.Waiting<?> next) {
    suspended = next;
  }

  /** Returns the transaction of a {@link GroupCall.Staging} request, which must have been verified. */
  VerifiedTransaction transaction() {
    return Objects.requireNonNull(transaction, "the transaction has not been verified");
  }

  /** Records the result of the verification, and restarts the wait. */
  void verified(VerifiedTransaction verified, long nowMs) {
    transaction = verified;
    deadlineMs = nowMs + call.waitMs();
  }

  /** Returns whether the request should stop waiting, because its future is already done or its deadline has passed. */
  boolean isDue(long nowMs) {
    return response.isDone() || nowMs >= deadlineMs;
  }

  /** Completes the request with this result once the records that the result depends on are committed. */
  void completeWhenCommitted(CoordinatorResult<?> decided, Leadership leadership) {
    leadership.committed(decided.offset()).thenAccept(committed -> {
      if (!committed || !(decided.appended() || leadership.isCertain())) {
        fail(decided.appended()
            ? new OttlaException(ErrorCode.INDETERMINATE, "The group's coordinator changed before the request was "
                + "committed, so the outcome is unknown.")
            : new OttlaException(ErrorCode.NOT_COORDINATOR, "This broker may no longer be the group's coordinator."));
        return;
      }
      switch (decided.result()) {
        case Accepted<?>(Object value) -> response.complete(value);
        case Rejected<?>(ErrorCode error, String message) -> fail(new OttlaException(error, message));
      }
    });
  }

  void fail(OttlaException failure) {
    response.completeExceptionally(failure);
  }
}
