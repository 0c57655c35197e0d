package io.ottla.broker.transaction.core;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.Participants;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.TransactionMarker;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/** The state and the steps that the operations of a {@link TransactionCoordinator} share. Not thread-safe. */
final class TransactionContext {
  static final int MAX_PARTITIONS = 10_000;
  static final int MAX_GROUPS = 100;
  static final int MAX_NAME_LENGTH = 1_000;
  /** The highest epoch that a producer gets. The one above it is reserved for the markers that fence that producer. */
  static final short MAX_EPOCH = Short.MAX_VALUE - 1;

  private final TransactionStore store;
  private final ProducerIds producerIds;
  private final int coordinatorEpoch;
  private final int maxTimeoutMs;
  private final List<Decision> decisions = new ArrayList<>();
  /** The end offset of the latest commit decision, or of the log at the load. */
  private long commitOffset;

  TransactionContext(TransactionStore store, ProducerIds producerIds, int coordinatorEpoch, int maxTimeoutMs) {
    this.store = store;
    this.producerIds = producerIds;
    this.coordinatorEpoch = coordinatorEpoch;
    this.maxTimeoutMs = maxTimeoutMs;
    this.commitOffset = store.endOffset();
  }

  TransactionStore store() {
    return store;
  }

  /** Runs an operation on an id. A rejection also depends on the id's state, so it is a result like any other. */
  <A> CoordinatorResult<A> execute(String id, Supplier<A> operation) {
    if (store.isClosed()) {
      throw ErrorCode.NOT_COORDINATOR.exception("The transaction coordinator has moved. Retry the request.");
    }
    long before = store.endOffset();
    CoordinatorResult.Result<A> result;
    try {
      result = new CoordinatorResult.Accepted<>(operation.get());
    } catch (OttlaException e) {
      if (store.isClosed()) {
        throw e;
      }
      result = new CoordinatorResult.Rejected<>(e.code(), e.getMessage());
    }
    return new CoordinatorResult<>(result, store.offsetOf(id), store.endOffset() != before);
  }

  /** See {@link TransactionCoordinator#confirm}. */
  <A> CoordinatorResult<A> confirm(CoordinatorResult<A> result) {
    if (result.appended()) {
      return result;
    }
    CoordinatorResult<CoordinatorResult.Result<A>> proof = execute("", () -> {
      store.appendNoOp();
      return result.result();
    });
    return new CoordinatorResult<>(switch (proof.result()) {
      case CoordinatorResult.Accepted<CoordinatorResult.Result<A>> accepted -> accepted.value();
      case CoordinatorResult.Rejected<CoordinatorResult.Result<A>> rejected ->
          new CoordinatorResult.Rejected<A>(rejected.error(), rejected.message());
    }, store.endOffset(), proof.appended());
  }

  /** Like {@link #execute}, for an operation whose result is confirmed even if it is a rejection. */
  <A> CoordinatorResult<A> executeConfirmed(String id, Supplier<A> operation) {
    return confirm(execute(id, operation));
  }

  /** Like {@link #execute}, for an operation whose result is confirmed unless the client retries it. */
  <A> CoordinatorResult<A> executeConfirmedIfFinal(String id, Supplier<A> operation) {
    CoordinatorResult<A> result = execute(id, operation);
    boolean retried = result.result() instanceof CoordinatorResult.Rejected<A> rejected && rejected.error().retriable();
    return retried ? result : confirm(result);
  }

  Producer newProducer(boolean forBroker) {
    return new Producer(producerIds.next(forBroker), (short) 0);
  }

  /** Returns the producer with the next epoch, or a new producer if the epochs are exhausted. */
  Producer successor(Transaction value) {
    Producer current = value.producer();
    return current.epoch() < MAX_EPOCH ? new Producer(current.id(), (short) (current.epoch() + 1))
        : newProducer(value.write() != null);
  }

  /** Stores a prepared transaction, and queues its markers. */
  Transaction decide(Transaction prepared, Now now) {
    store.put(prepared, now);
    if (prepared.state().isCommitted()) {
      commitOffset = store.endOffset();
    }
    queueMarkers(prepared);
    return prepared;
  }

  CommitPause.Stamp stamp() {
    return new CommitPause.Stamp(coordinatorEpoch, commitOffset);
  }

  /** Aborts an ongoing transaction with the next epoch, so that its producer cannot continue it. */
  Transaction abort(Transaction ongoing, boolean recoverable, Now now) {
    return decide(ongoing.prepared(false, null, now.epochMs()).fencing(successor(ongoing), recoverable), now);
  }

  void queueMarkers(Transaction prepared) {
    decisions
        .add(new Decision(prepared.id(), markerOf(prepared), prepared.participants(), store.offsetOf(prepared.id())));
  }

  TransactionMarker markerOf(Transaction prepared) {
    Producer ending = Objects.requireNonNull(prepared.ending());
    return new TransactionMarker(ending.id(), ending.epoch(), coordinatorEpoch, prepared.serial(),
        prepared.state().isCommitted());
  }

  List<Decision> takeDecisions() {
    List<Decision> taken = List.copyOf(decisions);
    decisions.clear();
    return taken;
  }

  /** Returns the state of an id that has, or has just had, this producer id. */
  Transaction require(String id, Producer producer) {
    Transaction value = store.get(id);
    if (value == null || (value.producer().id() != producer.id() && !producer.equals(value.previous()))) {
      throw ErrorCode.INVALID_PRODUCER_ID_MAPPING.exception("Producer id " + producer.id()
          + " does not belong to the transactional id, which may have expired. Create a new producer.");
    }
    return value;
  }

  int maxTimeoutMs() {
    return maxTimeoutMs;
  }

  void checkTimeout(int timeoutMs) {
    if (timeoutMs <= 0 || timeoutMs > maxTimeoutMs) {
      throw ErrorCode.INVALID_TRANSACTION_TIMEOUT.exception("The transaction timeout is " + timeoutMs
          + " ms, but must be between 1 and " + maxTimeoutMs + " ms (transaction.max.timeout.ms).");
    }
  }

  static void checkSize(Participants participants) {
    if (participants.partitions().size() > MAX_PARTITIONS || participants.groups().size() > MAX_GROUPS) {
      throw ErrorCode.INVALID_REQUEST.exception("A transaction can include at most " + MAX_PARTITIONS
          + " partitions and " + MAX_GROUPS + " consumer groups.");
    }
    if (participants.groups().stream().anyMatch(group -> group.isEmpty() || group.length() > MAX_NAME_LENGTH)) {
      throw ErrorCode.INVALID_GROUP_ID.exception("The group id is empty or too long.");
    }
  }

  static OttlaException fenced() {
    return ErrorCode.PRODUCER_FENCED
        .exception("The transaction was aborted, or a newer producer uses the same transactional id.");
  }

  static OttlaException concurrent() {
    return ErrorCode.CONCURRENT_TRANSACTIONS
        .exception("The previous transaction with this id has not ended yet. Retry the request.");
  }
}
