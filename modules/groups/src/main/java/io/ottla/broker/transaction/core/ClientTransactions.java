package io.ottla.broker.transaction.core;

import static io.ottla.broker.transaction.core.TransactionContext.concurrent;
import static io.ottla.broker.transaction.core.TransactionContext.fenced;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.Participants;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.coordinator.core.RequestOrigin;
import io.ottla.broker.coordinator.core.TransactionalIds;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import org.jspecify.annotations.Nullable;

/** The operations of Kafka clients on a {@link TransactionCoordinator}, whose threading and lifecycle rules apply. */
public final class ClientTransactions {
  private final TransactionContext context;
  private final TransactionStore store;

  ClientTransactions(TransactionContext context) {
    this.context = context;
    this.store = context.store();
  }

  /**
   * Fences the id's earlier producers and returns the new one. If a transaction is ongoing, the operation aborts it and
   * is rejected with CONCURRENT_TRANSACTIONS until the markers are written.
   *
   * @param expected the caller's current producer, or null for a new instance
   */
  public CoordinatorResult<Producer> init(String id, String user, int timeoutMs, @Nullable Producer expected, Now now) {
    CoordinatorResult<Producer> result = context.execute(id, () -> {
      checkId(id);
      context.checkTimeout(timeoutMs);
      Transaction value = store.get(id);
      if (value == null) {
        return start(Transaction.empty(id, user, context.newProducer(false), expected, timeoutMs, 0, now.epochMs()),
            now);
      }
      boolean recovers = expected != null && expected.equals(value.previous());
      if (expected != null && !recovers && !expected.equals(value.producer())) {
        throw fenced();
      }
      if (value.state() == TransactionState.ONGOING) {
        value = context.abort(value, expected != null, now);
      }
      if (value.state().isPrepared()) {
        throw concurrent();
      }
      return recovers ? value.producer()
          : start(
              Transaction.empty(id, user, context.successor(value), expected, timeoutMs, value.serial(), now.epochMs()),
              now);
    });
    // A replaced coordinator does not know the epochs that its successor has assigned.
    boolean isFenced = result.result() instanceof CoordinatorResult.Rejected<Producer> rejected
        && rejected.error() == ErrorCode.PRODUCER_FENCED;
    return isFenced ? context.confirm(result) : result;
  }

  private Producer start(Transaction empty, Now now) {
    store.put(empty, now);
    return empty.producer();
  }

  /** Adds participants to the producer's transaction, which starts if none is ongoing. Returns its serial number. */
  public CoordinatorResult<Long> add(String id, Producer producer, Participants participants, Now now) {
    return add(id, producer, participants, null, now);
  }

  /** @param origin the client's connection, or null if a broker adds the participants, as in KIP-890 */
  public CoordinatorResult<Long> add(String id, Producer producer, Participants participants,
      @Nullable RequestOrigin origin, Now now) {
    return context.executeConfirmedIfFinal(id, () -> {
      checkId(id);
      Transaction value = current(id, producer);
      if (value.state().isPrepared()) {
        throw concurrent();
      }
      if (origin != null && value.hasUnusedEpoch()) {
        store.connections().admit(producer.id(), origin, now);
      } else if (origin != null && participants.partitions().isEmpty()) { // kafkajs does not retry AddOffsetsToTxn
        store.connections().observe(producer.id(), origin, now);
      } else if (origin != null) {
        store.connections().check(producer.id(), origin, participants.hashCode(), now);
      }
      boolean ongoing = value.state() == TransactionState.ONGOING;
      if (!ongoing || !value.participants().containsAll(participants)) {
        value = ongoing ? value.joinedBy(participants, now.epochMs()) : value.begun(participants, null, now.epochMs());
        TransactionContext.checkSize(value.participants());
        store.put(value, now);
      }
      return value.serial();
    });
  }

  /** Returns the serial number of the producer's ongoing transaction, provided that it has these participants. */
  public CoordinatorResult<Long> verify(String id, Producer producer, Participants participants) {
    return context.executeConfirmedIfFinal(id, () -> {
      Transaction value = current(id, producer);
      if (value.state() != TransactionState.ONGOING || !value.participants().containsAll(participants)) {
        throw ErrorCode.INVALID_TXN_STATE.exception("The partition or group is not part of an ongoing transaction.");
      }
      return value.serial();
    });
  }

  /**
   * Decides the ongoing transaction, and returns the producer of the next one. A repeated request gets the same result.
   *
   * @param newEpoch whether the end raises the epoch, so that no delayed request can affect the next transaction
   */
  public CoordinatorResult<Producer> end(String id, Producer producer, boolean commit, boolean newEpoch, Now now) {
    return end(id, producer, commit, newEpoch, null, now);
  }

  /** @param origin the client's connection, which identifies the transaction unless the end raises the epoch */
  public CoordinatorResult<Producer> end(String id, Producer producer, boolean commit, boolean newEpoch,
      @Nullable RequestOrigin origin, Now now) {
    return context.executeConfirmed(id, () -> {
      checkId(id);
      Transaction value = context.require(id, producer);
      if (newEpoch && producer.equals(value.previous())) {
        if (value.state() == TransactionState.EMPTY || (commit && value.state().isAborted())) {
          throw fenced();
        }
        return repeated(value, commit);
      }
      if (!producer.equals(value.producer())) {
        throw fenced();
      }
      if (value.state() == TransactionState.ONGOING) {
        if (origin != null && !newEpoch) {
          store.connections().check(producer.id(), origin, Boolean.hashCode(commit), now);
        }
        Transaction prepared = value.prepared(commit, null, now.epochMs());
        return context.decide(newEpoch ? prepared.fencing(context.successor(value), true) : prepared, now).producer();
      }
      if (origin != null && !newEpoch && !commit) { // the transaction's first request may still be in flight
        store.connections().fenceAll(producer.id(), now);
      }
      return newEpoch ? endUnknown(value, commit, now) : repeated(value, commit);
    });
  }

  private static Producer repeated(Transaction value, boolean commit) {
    if (!(commit ? value.state().isCommitted() : value.state().isAborted())) {
      throw invalidEnd(value, commit);
    }
    return value.producer();
  }

  /**
   * Ends a transaction of which no request has arrived. Its requests may still be in flight, so an abort must raise the
   * epoch.
   */
  private Producer endUnknown(Transaction value, boolean commit, Now now) {
    if (value.state().isPrepared()) {
      throw concurrent();
    }
    if (commit) {
      throw invalidEnd(value, true);
    }
    return start(
        value.prepared(false, null, now.epochMs()).fencing(context.successor(value), true).completed(now.epochMs()),
        now);
  }

  private static OttlaException invalidEnd(Transaction value, boolean commit) {
    return ErrorCode.INVALID_TXN_STATE.exception("Cannot " + (commit ? "commit" : "abort")
        + " the transaction, because its state is " + value.state().label() + ".");
  }

  private Transaction current(String id, Producer producer) {
    Transaction value = context.require(id, producer);
    if (!producer.equals(value.producer())) {
      throw fenced();
    }
    return value;
  }

  private static void checkId(String id) {
    if (id.isEmpty() || id.length() > TransactionContext.MAX_NAME_LENGTH
        || id.startsWith(TransactionalIds.ATOMIC_WRITE_PREFIX)) {
      throw ErrorCode.INVALID_REQUEST.exception("A transactional id must have 1 to "
          + TransactionContext.MAX_NAME_LENGTH + " characters, and must not start with "
          + TransactionalIds.ATOMIC_WRITE_PREFIX + ".");
    }
  }
}
