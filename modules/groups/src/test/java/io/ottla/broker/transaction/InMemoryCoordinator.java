package io.ottla.broker.transaction;

import io.ottla.broker.coordinator.TransactionVerifier;
import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.coordinator.core.StateLog;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.broker.transaction.core.Decision;
import io.ottla.broker.transaction.core.TransactionCoordinator;
import io.ottla.broker.transaction.core.TransactionDescription;
import io.ottla.broker.transaction.core.TransactionMemory;
import io.ottla.common.metadata.BrokerRegistration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A real transaction coordinator behind the port, with a log in memory. A test can make its calls fail. */
public final class InMemoryCoordinator implements TransactionGateway {
  final List<Decision> decisions = new ArrayList<>();
  /**
   * Receives each call before the coordinator, and after it. Either can throw to reject the call or lose its response.
   */
  Consumer<TransactionCall<?>> before = _ -> {};
  Consumer<TransactionCall<?>> after = _ -> {};

  private final TransactionCoordinator core;
  private final Consumer<Decision> markers;
  private long endOffset;
  private long producerIds;
  private Now now = new Now(1_000_000, 1_000_000);

  public InMemoryCoordinator(Consumer<Decision> markers) {
    this.markers = markers;
    StateLog log = new StateLog() {
      @Override
      public long append(List<StateRecord> records) {
        endOffset += records.size();
        return endOffset;
      }

      @Override
      public long highWatermark() {
        return endOffset;
      }
    };
    core = new TransactionCoordinator(new TransactionCoordinator.Log(log, 0, 0, 1), List.of(), _ -> 2 * producerIds++,
        TransactionMemory.unlimited(), 900_000, now);
  }

  @Override
  @SuppressWarnings("unchecked") // each case returns the type that its request declares
  public <A> A call(TransactionCall<A> call) {
    before.accept(call);
    CoordinatorResult<?> result = switch (call) {
      case TransactionCall.BeginWrite begin ->
          core.writes().begin(begin.id(), begin.user(), begin.write(), begin.timeoutMs(), begin.participants(), now);
      case TransactionCall.EndWrite end ->
          core.writes().end(end.id(), end.producer(), end.result(), end.producerRejected(), now);
      default -> throw new UnsupportedOperationException(call.toString());
    };
    completeDecisions();
    if (result.result() instanceof CoordinatorResult.Rejected<?> rejected) {
      throw rejected.error().exception(rejected.message());
    }
    after.accept(call);
    return ((CoordinatorResult.Accepted<A>) result.result()).value();
  }

  /** Lets all open transactions time out. */
  void timeOut() {
    now = new Now(now.monotonicMs() + 1_000_000, now.epochMs() + 1_000_000);
    core.tick(now, _ -> true);
    completeDecisions();
  }

  private void completeDecisions() {
    for (Decision decision : core.takeDecisions()) {
      decisions.add(decision);
      markers.accept(decision);
      core.complete(decision, now);
    }
  }

  /** Returns whether each decision so far was a commit. */
  List<Boolean> outcomes() {
    return decisions.stream().map(decision -> decision.marker().commit()).toList();
  }

  @Override
  public Optional<BrokerRegistration> coordinator(String id) {
    throw new UnsupportedOperationException();
  }

  @Override
  public <A> A callLocal(TransactionCall<A> call, Runnable check) {
    check.run();
    return call(call);
  }

  @Override
  public List<TransactionDescription> list(boolean onlyOpen) {
    return ((CoordinatorResult.Accepted<List<TransactionDescription>>) core.list(onlyOpen).result()).value();
  }

  @Override
  public List<TransactionDescription> listOpenConfirmed() {
    return list(true);
  }

  @Override
  public List<Producer> findCommits(List<Producer> producers) {
    throw new UnsupportedOperationException();
  }

  @Override
  public List<TransactionDescription> listLocal(boolean onlyOpen) {
    return list(onlyOpen);
  }

  @Override
  public CompletableFuture<Long> join(TransactionVerifier.Join call) {
    throw new UnsupportedOperationException();
  }
}
