package io.ottla.broker.transaction;

import io.ottla.broker.admin.AdminGateway;
import io.ottla.broker.coordinator.CoordinatorRouter;
import io.ottla.broker.coordinator.RetryPolicy;
import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.coordinator.TransactionVerifier;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.transaction.core.TransactionDescription;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.admin.CreateTransactionTopicRequest;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Routes transaction requests to their coordinators, which are the leaders of the transaction state topic. */
public final class ClusterTransactionGateway implements TransactionGateway {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterTransactionGateway.class);
  private static final long ATTEMPT_MS = 10_000;
  /**
   * The rejections that tell the transaction's state, so that an unknown outcome of an earlier attempt no longer
   * matters.
   */
  private static final Set<ErrorCode> CONCLUSIVE =
      EnumSet.of(ErrorCode.CONCURRENT_TRANSACTIONS, ErrorCode.PRODUCER_FENCED,
          ErrorCode.INVALID_TXN_STATE, ErrorCode.IDEMPOTENCY_KEY_REUSED);

  private final BrokerView view;
  private final Executor executor;
  private final CoordinatorRouter<TransactionCalls> router;
  /** Limits the concurrent listings, whose memory is known only when they are complete. */
  private final Semaphore listings = new Semaphore(2, true);

  /**
   * @param peers returns the coordinators of the broker at an INTERNAL endpoint
   * @param executor runs tasks that block, each on its own thread
   */
  public ClusterTransactionGateway(BrokerView view, TransactionCalls local, Function<Endpoint, TransactionCalls> peers,
      AdminGateway admin, MonotonicClock clock, Executor executor) {
    this.view = view;
    this.executor = executor;
    this.router = new CoordinatorRouter<>(InternalTopic.TRANSACTIONS, view, local, peers,
        () -> admin.administer(new CreateTransactionTopicRequest()), clock);
  }

  @Override
  public Optional<BrokerRegistration> coordinator(String id) {
    router.createTopic();
    return router.coordinator(id);
  }

  @Override
  public <A> A call(TransactionCall<A> call) {
    if (call instanceof TransactionCall.BeginWrite) {
      router.createTopic();
    } else if (!router.hasTopic()) {
      throw call instanceof TransactionCall.Join ? StatePartition.notCoordinator()
          : ErrorCode.TRANSACTIONAL_ID_NOT_FOUND.exception("The transactional id does not exist or has expired.");
    }
    RetryPolicy policy =
        RetryPolicy.DEFAULT.withErrors(code -> isRetriable(call, code), code -> isConclusive(call, code));
    return router.call(call.id(), policy, () -> {},
        (coordinator, _, timeoutMs, _) -> coordinator.call(call, timeoutMs));
  }

  private static boolean isRetriable(TransactionCall<?> call, ErrorCode code) {
    // An atomic write blocks the readers of its partitions until it ends, so its end outlasts an overload.
    return (RetryPolicy.isTransient(code) && !isConclusive(call, code))
        || (call instanceof TransactionCall.EndWrite && code == ErrorCode.BUSY);
  }

  /** An operator's abort is not repeated after an unknown outcome, because it could abort the next transaction. */
  private static boolean isConclusive(TransactionCall<?> call, ErrorCode code) {
    // The coordinator rejects a key for lack of memory only if no attempt with that key is open or has committed.
    return CONCLUSIVE.contains(code) || (call instanceof TransactionCall.BeginWrite && code == ErrorCode.OVERLOADED)
        || (call instanceof TransactionCall.Abort && code.outcome() != Outcome.REFUSED);
  }

  @Override
  public CompletableFuture<Long> join(TransactionVerifier.Join request) {
    var call = new TransactionCall.Join(request.id(), request.producer(), request.participants(), request.add());
    CompletableFuture<Long> serial = new CompletableFuture<>();
    executor.execute(() -> {
      try {
        serial.complete(call(call));
      } catch (OttlaException e) {
        serial.completeExceptionally(e);
      } catch (RuntimeException e) {
        LOG.error("event=transaction_join_failed", e);
        serial.completeExceptionally(
            ErrorCode.INTERNAL.exception("The broker failed to verify the transaction. Its log has the cause."));
      }
    });
    return serial;
  }

  @Override
  public <A> A callLocal(TransactionCall<A> call, Runnable check) {
    check.run();
    return router.callLocal(CoordinatorRouter.LOAD_WAIT_MS, () -> router.isLocal(call.id()), check,
        coordinator -> coordinator.call(call, 0));
  }

  @Override
  public List<TransactionDescription> list(boolean onlyOpen) {
    return list(onlyOpen, false, _ -> true, ATTEMPT_MS);
  }

  @Override
  public List<TransactionDescription> listOpenConfirmed() {
    return list(true, true, _ -> true, ATTEMPT_MS);
  }

  @Override
  public List<Producer> findCommits(List<Producer> producers) {
    return router
        .queryAll(_ -> true, ATTEMPT_MS, (coordinators, partitions) -> coordinators
            .call(new TransactionCall.FindCommits(partitions, producers), ATTEMPT_MS))
        .stream().flatMap(commits -> commits.producers().stream()).toList();
  }

  @Override
  public List<TransactionDescription> listLocal(boolean onlyOpen) {
    return list(onlyOpen, false, leader -> leader == view.brokerId(), CoordinatorRouter.LOAD_WAIT_MS);
  }

  private List<TransactionDescription> list(boolean onlyOpen, boolean confirmed, IntPredicate brokers, long retryMs) {
    RetryPolicy policy = RetryPolicy.query(ATTEMPT_MS, retryMs,
        code -> CoordinatorRouter.isLoading(code) || code == ErrorCode.LEADER_NOT_AVAILABLE);
    return router.retry(policy, () -> listOnce(onlyOpen, confirmed, brokers));
  }

  private List<TransactionDescription> listOnce(boolean onlyOpen, boolean confirmed, IntPredicate brokers) {
    try {
      if (!listings.tryAcquire(ATTEMPT_MS, TimeUnit.MILLISECONDS)) {
        throw ErrorCode.BUSY.exception("Too many clients are listing transactions. Retry the request.");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ErrorCode.BUSY.exception("This broker is stopping.");
    }
    try {
      return router
          .queryAll(brokers, ATTEMPT_MS, (coordinators, partitions) -> coordinators
              .call(new TransactionCall.ListAll(partitions, onlyOpen, confirmed), ATTEMPT_MS))
          .stream().flatMap(listing -> listing.transactions().stream())
          .sorted(Comparator.comparing(TransactionDescription::id)).toList();
    } catch (OttlaException e) {
      throw e.code() != ErrorCode.LEADER_NOT_AVAILABLE ? e
          : e.code().exception("Cannot list all transactions, because a coordinator is unavailable.");
    } finally {
      listings.release();
    }
  }
}
