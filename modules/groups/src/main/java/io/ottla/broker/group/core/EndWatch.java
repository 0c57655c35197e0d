package io.ottla.broker.group.core;

import io.ottla.common.error.ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * A position in the sequence of transaction ends that one coordinator instance has processed. A request takes it before
 * it verifies its transaction, and can later detect that the transaction has ended in between.
 *
 * <p>The sequence is a singly linked list of which the coordinator keeps only the tail, so an end stays in memory only
 * as long as a request holds an earlier position. Guarded by the coordinator's lock.
 */
public final class EndWatch {
  private final long producerId;
  private final long serial;
  private @Nullable EndWatch next;

  private EndWatch(long producerId, long serial) {
    this.producerId = producerId;
    this.serial = serial;
  }

  static EndWatch start() {
    return new EndWatch(-1, 0);
  }

  /** Appends an end to this position, which must be the tail, and returns the new tail. */
  EndWatch append(long endedProducerId, long endedSerial) {
    EndWatch tail = new EndWatch(endedProducerId, endedSerial);
    next = tail;
    return tail;
  }

  /**
   * Checks that the transaction has not ended since this position.
   *
   * @param tail the current position of the coordinator that is about to stage offsets
   */
  @SuppressWarnings("ReferenceEquality")
  void requireOngoing(long ofProducerId, long ofSerial, EndWatch tail) {
    EndWatch last = this;
    for (EndWatch end = next; end != null; end = end.next) {
      if (end.producerId == ofProducerId && end.serial >= ofSerial) {
        // A client waits for its offsets before it ends a transaction, so a coordinator has aborted and fenced it.
        throw ErrorCode.PRODUCER_FENCED.exception("The transaction ended before its offsets reached the group.");
      }
      last = end;
    }
    if (last != tail) {
      throw ErrorCode.NOT_COORDINATOR.exception("The group's coordinator changed during the request.");
    }
  }
}
