package io.ottla.broker.transaction.core;

import io.ottla.broker.coordinator.core.Participants;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.common.record.TransactionMarker;
import org.jspecify.annotations.Nullable;

/**
 * The stored state of one transactional id.
 *
 * @param user the principal whose memory limit the id counts against, or an empty string without authentication
 * @param producer the only producer that may use the id
 * @param previous the producer that {@code producer} has replaced, as long as its retries must be recognized. It is
 *     null after a new instance has fenced it.
 * @param serial the number of the latest transaction; see {@link TransactionMarker#serial}
 * @param ending the producer of the markers while the state is prepared. It differs from {@code producer} if the epochs
 *     of its producer id are exhausted.
 * @param startMs when the open transaction started, or -1
 * @param result the response to a committed atomic write
 */
record Transaction(String id, String user, Producer producer, @Nullable Producer previous, int timeoutMs,
    TransactionState state, long serial, @Nullable Producer ending, Participants participants, long startMs,
    long updatedMs, @Nullable AtomicWrite write, @Nullable String result) {

  Transaction {
    if (state.isPrepared() != (ending != null) || (!state.isOpen() && !participants.equals(Participants.NONE))) {
      throw new IllegalStateException(
          "transaction " + id + " is " + state + " with markers from " + ending + " and " + participants);
    }
  }

  static Transaction empty(String id, String user, Producer producer, @Nullable Producer previous, int timeoutMs,
      long serial, long nowMs) {
    return new Transaction(id, user, producer, previous, timeoutMs, TransactionState.EMPTY, serial, null,
        Participants.NONE, -1, nowMs, null, null);
  }

  /** Returns whether no transaction has started in the producer's epoch. */
  boolean hasUnusedEpoch() {
    return state == TransactionState.EMPTY || previous != null;
  }

  /** Returns this id with a new ongoing transaction. */
  Transaction begun(Participants first, @Nullable AtomicWrite request, long nowMs) {
    return new Transaction(id, user, producer, null, timeoutMs, TransactionState.ONGOING, serial + 1, null, first,
        nowMs, nowMs, request, null);
  }

  Transaction joinedBy(Participants more, long nowMs) {
    return new Transaction(id, user, producer, previous, timeoutMs, state, serial, ending, participants.plus(more),
        startMs, nowMs, write, result);
  }

  /** Returns this id with a decision, whose markers have the producer's current epoch. */
  Transaction prepared(boolean commit, @Nullable String response, long nowMs) {
    return new Transaction(id, user, producer, previous, timeoutMs,
        commit ? TransactionState.PREPARE_COMMIT : TransactionState.PREPARE_ABORT, serial, producer, participants,
        startMs, nowMs, write, response);
  }

  /**
   * Returns this prepared transaction with markers of the next epoch, which fence the producer in every partition.
   *
   * @param recoverable whether the fenced producer may continue as {@code next}
   */
  Transaction fencing(Producer next, boolean recoverable) {
    return new Transaction(id, user, next, recoverable ? producer : null, timeoutMs, state, serial,
        new Producer(producer.id(), (short) (producer.epoch() + 1)), participants, startMs, updatedMs, write, result);
  }

  Transaction completed(long nowMs) {
    return new Transaction(id, user, producer, previous, timeoutMs,
        state.isCommitted() ? TransactionState.COMPLETE_COMMIT : TransactionState.COMPLETE_ABORT, serial, null,
        Participants.NONE, -1, nowMs, write, result);
  }

  TransactionDescription describe(boolean withParticipants) {
    return new TransactionDescription(id, ending == null ? producer : ending, state, timeoutMs, startMs,
        withParticipants ? participants : Participants.NONE);
  }
}
