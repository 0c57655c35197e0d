package io.ottla.broker.http.api;

import io.ottla.broker.coordinator.TransactionVerifier;
import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.coordinator.core.StateLog;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.broker.transaction.TransactionCall;
import io.ottla.broker.transaction.TransactionGateway;
import io.ottla.broker.transaction.core.TransactionCoordinator;
import io.ottla.broker.transaction.core.TransactionDescription;
import io.ottla.broker.transaction.core.TransactionMemory;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.BrokerRegistration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A gateway to one real transaction coordinator, whose log commits immediately. It writes no markers. */
final class FakeTransactions implements TransactionGateway {
  private final TransactionCoordinator core;
  private long endOffset;
  private long nextProducerId;
  private long nowMs = FakeCluster.ARRIVAL;

  FakeTransactions() {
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
    core = new TransactionCoordinator(new TransactionCoordinator.Log(log, 0, 0, 1), List.of(), _ -> nextProducerId++,
        TransactionMemory.unlimited(), 900_000, now());
  }

  private Now now() {
    return new Now(nowMs, nowMs);
  }

  synchronized void skip(long ms) {
    nowMs += ms;
  }

  /** Completes the prepared transactions, as if their markers had been written. */
  synchronized void complete() {
    core.takeDecisions().forEach(decision -> core.complete(decision, now()));
  }

  @Override
  public Optional<BrokerRegistration> coordinator(String id) {
    throw new UnsupportedOperationException("the REST API does not look up coordinators");
  }

  @Override
  @SuppressWarnings("unchecked")
  public synchronized <A> A call(TransactionCall<A> call) {
    CoordinatorResult<?> result = switch (call) {
      case TransactionCall.Init init ->
          core.clients().init(init.id(), init.user(), init.timeoutMs(), init.expected(), now());
      case TransactionCall.Join join -> core.clients().add(join.id(), join.producer(), join.participants(), now());
      case TransactionCall.End end -> core.clients().end(end.id(), end.producer(), end.commit(), end.newEpoch(), now());
      case TransactionCall.Abort abort -> core.abort(abort.id(), now());
      case TransactionCall.Describe describe -> core.describe(describe.id());
      default -> throw new UnsupportedOperationException(call.toString());
    };
    return (A) value(result);
  }

  private static <A> A value(CoordinatorResult<A> result) {
    return switch (result.result()) {
      case CoordinatorResult.Accepted<A>(A value) -> value;
      case CoordinatorResult.Rejected<A>(ErrorCode error, String message) -> throw error.exception(message);
    };
  }

  @Override
  public <A> A callLocal(TransactionCall<A> call, Runnable check) {
    check.run();
    return call(call);
  }

  @Override
  public CompletableFuture<Long> join(TransactionVerifier.Join call) {
    throw new UnsupportedOperationException("the REST API does not verify transactions");
  }

  @Override
  public synchronized List<TransactionDescription> list(boolean onlyOpen) {
    return value(core.list(onlyOpen)).stream().sorted(Comparator.comparing(TransactionDescription::id)).toList();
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
}
