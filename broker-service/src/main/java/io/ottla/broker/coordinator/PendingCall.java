package io.ottla.broker.coordinator;

import io.ottla.broker.group.Answer;
import io.ottla.broker.group.Answer.Accepted;
import io.ottla.broker.group.Answer.Refused;
import io.ottla.broker.partition.Leadership;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.concurrent.CompletableFuture;

/** A request that its coordinator has received but not yet responded to. */
final class PendingCall {
  private final GroupCall<?> call;
  private final long deadlineMs;
  private final CompletableFuture<Object> answer = new CompletableFuture<>();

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

  CompletableFuture<Object> answer() {
    return answer;
  }

  /** Returns whether the request should stop waiting, because its future is already done or its deadline has passed. */
  boolean isDue(long nowMs) {
    return answer.isDone() || nowMs >= deadlineMs;
  }

  /** Completes the request with this result once the records that the result depends on are committed. */
  void give(Answer<?> decided, Leadership leadership) {
    leadership.committed(decided.offset()).thenAccept(committed -> {
      if (!committed || !(decided.appended() || leadership.isCertain())) {
        fail(decided.appended()
            ? new OttlaException(ErrorCode.INDETERMINATE, "The group's coordinator changed before the request was committed, so the outcome is unknown.")
            : new OttlaException(ErrorCode.NOT_COORDINATOR, "This broker may no longer be the group's coordinator."));
        return;
      }
      switch (decided.result()) {
        case Accepted<?>(Object value) -> answer.complete(value);
        case Refused<?>(ErrorCode error, String message) -> fail(new OttlaException(error, message));
      }
    });
  }

  void fail(OttlaException failure) {
    answer.completeExceptionally(failure);
  }
}
