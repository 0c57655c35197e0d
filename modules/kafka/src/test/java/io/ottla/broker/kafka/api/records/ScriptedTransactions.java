package io.ottla.broker.kafka.api.records;

import io.ottla.broker.coordinator.TransactionVerifier;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.transaction.TransactionCall;
import io.ottla.broker.transaction.TransactionGateway;
import io.ottla.broker.transaction.core.TransactionDescription;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.BrokerRegistration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/** The port to the transaction coordinators. It records the requests, and the test supplies the responses. */
final class ScriptedTransactions implements TransactionGateway {
  /** A verification that waits for the test's response. */
  record Pending(TransactionVerifier.Join call, CompletableFuture<Long> response) {}

  final Queue<Pending> verifications = new ConcurrentLinkedQueue<>();
  final List<TransactionCall<?>> calls = new ArrayList<>();
  final List<TransactionDescription> known = new ArrayList<>();
  /** The failure of every blocking request, or null if they succeed. */
  @Nullable
  ErrorCode failure;
  /** Runs after each listing. */
  Runnable onListed = () -> {};
  int lookups;

  @Override
  public CompletableFuture<Long> join(TransactionVerifier.Join call) {
    Pending pending = new Pending(call, new CompletableFuture<>());
    verifications.add(pending);
    return pending.response();
  }

  @Override
  public Optional<BrokerRegistration> coordinator(String id) {
    lookups++;
    failIfScripted();
    return Optional.empty();
  }

  @Override
  @SuppressWarnings("unchecked")
  public <A> A call(TransactionCall<A> call) {
    calls.add(call);
    failIfScripted();
    return (A) switch (call) {
      case TransactionCall.Join _ -> 1L;
      case TransactionCall.Abort _ -> true;
      case TransactionCall.Describe(String id, _) -> known.stream().filter(one -> one.id().equals(id)).findFirst()
          .orElseThrow(() -> ErrorCode.TRANSACTIONAL_ID_NOT_FOUND.exception("unknown"));
      default -> new Producer(7, (short) 9);
    };
  }

  @Override
  public <A> A callLocal(TransactionCall<A> call, Runnable check) {
    check.run();
    return call(call);
  }

  @Override
  public List<TransactionDescription> list(boolean onlyOpen) {
    failIfScripted();
    onListed.run();
    return known.stream().filter(one -> !onlyOpen || one.state().isOpen()).toList();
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

  private void failIfScripted() {
    if (failure != null) {
      throw failure.exception("scripted");
    }
  }
}
