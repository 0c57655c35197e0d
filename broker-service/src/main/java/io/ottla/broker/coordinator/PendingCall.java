package io.ottla.broker.coordinator;

import io.ottla.broker.group.Answer;
import io.ottla.broker.group.Answer.Accepted;
import io.ottla.broker.group.Answer.Refused;
import io.ottla.broker.group.GroupError;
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
        case Refused<?>(GroupError error, String message) -> fail(new OttlaException(codeOf(error), message));
      }
    });
  }

  void fail(OttlaException failure) {
    answer.completeExceptionally(failure);
  }

  /** What brokers and clients are told. */
  private static ErrorCode codeOf(GroupError error) {
    return switch (error) {
      case COORDINATOR_LOADING -> ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
      case NOT_COORDINATOR -> ErrorCode.NOT_COORDINATOR;
      case UNKNOWN_GROUP -> ErrorCode.GROUP_ID_NOT_FOUND;
      case UNKNOWN_MEMBER -> ErrorCode.UNKNOWN_MEMBER_ID;
      case MEMBER_EXISTS -> ErrorCode.MEMBER_EXISTS;
      case CONCURRENT_POLL, POLL_OVER -> ErrorCode.CONCURRENT_POLL;
      case FENCED_MEMBER, STALE_MEMBER_EPOCH, NOT_ASSIGNED, NOT_SUBSCRIBED, SUBSCRIPTION_CONFLICT, GROUP_NOT_EMPTY,
          TOO_MANY_MEMBERS, UNREADABLE_GROUP, UNEXPECTED_OFFSET ->
          ErrorCode.ILLEGAL_GROUP_STATE;
      case UNKNOWN_TOPIC -> ErrorCode.UNKNOWN_TOPIC;
      case UNKNOWN_PARTITION -> ErrorCode.UNKNOWN_PARTITION;
      case INVALID_OFFSET, INVALID_PATTERN -> ErrorCode.INCOMPLETE_REQUEST;
      case INVALID_NAME -> ErrorCode.INVALID_GROUP_ID;
      case TOO_LARGE -> ErrorCode.RECORD_TOO_LARGE;
      case COORDINATOR_FULL -> ErrorCode.BUSY;
    };
  }
}
