package io.ottla.broker.queue;

import io.ottla.broker.queue.core.Copies;
import io.ottla.broker.queue.core.QueuePartition;
import io.ottla.broker.queue.core.RecordAction;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.queue.QueueDefinition;

/** Converts the results of a {@link RecordAction} to the errors that a client sees. */
final class RecordErrors {
  private RecordErrors() {
  }

  static String describe(QueueDefinition queue, QueueCall.RecordPosition at) {
    return (Copies.areIn(at.partition()) ? "copy" : "record") + " at offset " + at.offset() + " of partition "
        + Copies.topicPartition(at.partition()) + " in " + queue.kind().label() + " " + queue.name();
  }

  /**
   * Throws {@link OttlaException} unless the action has succeeded.
   *
   * @param afterUnknown whether an earlier attempt may have taken effect, and so may have caused this result
   */
  static void requireDone(RecordAction action, RecordAction.Result result, boolean afterUnknown, String record) {
    boolean cancels = action == RecordAction.CANCEL;
    if (result == RecordAction.Result.DONE || (cancels && result == RecordAction.Result.CANCELLED)) {
      return;
    }
    // Only SETTLED proves that an earlier attempt to cancel has had no effect, and can no longer have one.
    if (afterUnknown && !(cancels && result == RecordAction.Result.SETTLED)) {
      throw ErrorCode.INDETERMINATE.exception("The coordinator did not confirm the change of the " + record
          + ". The change may have taken effect. Repeat the request to learn the record's present state.");
    }
    throw switch (result) {
      case DONE -> throw new IllegalStateException("the change has succeeded");
      case CANCELLED -> ErrorCode.RECORD_SETTLED.exception("The " + record + " is cancelled.");
      case FORGOTTEN -> ErrorCode.RECORD_OUTCOME_EXPIRED.exception("The " + record + " does not wait for a "
          + "delivery. Because of later cancellations or a seek, it is no longer known whether it was cancelled.");
      case LEASED -> ErrorCode.RECORD_LEASED.exception("The " + record + " is leased, so a worker may be "
          + "processing it. Retry after the lease has ended. To prevent another delivery, pause first.");
      case SETTLED -> ErrorCode.RECORD_SETTLED.exception("The " + record + " does not wait, and was not "
          + "cancelled: it is acknowledged, filtered or dead, it was skipped, or the offset has no record.");
      case UNREAD -> ErrorCode.RECORD_NOT_REACHED.exception("The " + record + " has not been read yet, because "
          + "a transaction is open or too many records wait before it (at most " + QueuePartition.MAX_WAITING
          + "). Retry when the backlog is smaller.");
      case NO_OFFSET -> ErrorCode.RECORD_NOT_FOUND
          .exception("There is no " + record + ": the offset is beyond the end of the partition.");
    };
  }
}
