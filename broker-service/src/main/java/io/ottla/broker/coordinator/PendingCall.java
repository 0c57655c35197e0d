package io.ottla.broker.coordinator;

import io.ottla.broker.group.Answer;
import io.ottla.broker.group.Answer.Accepted;
import io.ottla.broker.group.Answer.Refused;
import io.ottla.broker.partition.Leadership;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.concurrent.CompletableFuture;

/** A call at its coordinator, until it is answered. */
final class PendingCall {
  private final GroupCall<?> call;
  private final long deadlineMs;
  private final CompletableFuture<Object> answer = new CompletableFuture<>();

  /** @param deadlineMs when it waits no longer for something to change */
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

  /** Whether nobody waits for it any more, or only for any answer. */
  boolean isDue(long nowMs) {
    return answer.isDone() || nowMs >= deadlineMs;
  }

  /** Gives an answer out, once nothing that it rests on can be lost. */
  void give(Answer<?> decided, Leadership leadership) {
    leadership.committed(decided.offset()).thenAccept(committed -> {
      if (!committed || !(decided.appended() || leadership.isCertain())) {
        fail(decided.appended()
            ? new OttlaException(ErrorCode.INDETERMINATE, "The group's coordinator changed before the answer.")
            : new OttlaException(ErrorCode.NOT_COORDINATOR, "This broker may not coordinate the group any more."));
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
