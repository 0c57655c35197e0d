package io.ottla.broker.transaction;

import io.ottla.broker.admin.AdminGateway;
import io.ottla.broker.coordinator.CoordinatorRouter;
import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.coordinator.TransactionVerifier;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.runtime.Futures;
import io.ottla.broker.runtime.RetryBackoff;
import io.ottla.broker.transaction.core.TransactionDescription;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.admin.CreateTransactionTopicRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Routes transaction requests to their coordinators, which are the leaders of the transaction state topic. */
public final class ClusterTransactionGateway implements TransactionGateway {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterTransactionGateway.class);
  private static final long ATTEMPT_MS = 10_000;
  /** How long a Kafka client's request waits for a coordinator that is loading, which spares the client a back-off. */
  private static final long LOAD_WAIT_MS = 1_000;
  /**
   * The rejections that tell the transaction's state, so that an unknown outcome of an earlier attempt no longer
   * matters.
   */
  private static final Set<ErrorCode> CONCLUSIVE =
      EnumSet.of(ErrorCode.CONCURRENT_TRANSACTIONS, ErrorCode.PRODUCER_FENCED,
          ErrorCode.INVALID_TXN_STATE, ErrorCode.IDEMPOTENCY_KEY_REUSED);

  private final BrokerView view;
  private final TransactionCalls local;
  private final Function<Endpoint, TransactionCalls> peers;
  private final AdminGateway admin;
  private final MonotonicClock clock;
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
    this.local = local;
    this.peers = peers;
    this.admin = admin;
    this.clock = clock;
    this.executor = executor;
    this.router = new CoordinatorRouter<>(InternalTopic.TRANSACTIONS, view, local, peers, clock);
  }

  @Override
  public Optional<BrokerRegistration> coordinator(String id) {
    createTopic();
    return view.image().broker(leaderOf(id));
  }

  private void createTopic() {
    if (hasTopic()) {
      return;
    }
    int level = view.image().level();
    if (level < MetadataLevel.KAFKA_PROTOCOL) {
      throw ErrorCode.UNSUPPORTED_LEVEL
          .exception("Transactions require " + MetadataLevel.FEATURE + " " + MetadataLevel.KAFKA_PROTOCOL
              + ", but the cluster has " + level + ". To raise the level, run: ottla features upgrade.");
    }
    admin.administer(new CreateTransactionTopicRequest());
  }

  private boolean hasTopic() {
    return view.image().topic(InternalTopic.TRANSACTIONS).isPresent();
  }

  private int leaderOf(String id) {
    return view.image().topic(InternalTopic.TRANSACTIONS)
        .map(topic -> topic.partitions().get(StatePartition.partitionOf(id, topic.partitions().size())).leader())
        .orElse(PartitionState.NO_LEADER);
  }

  @Override
  public <A> A call(TransactionCall<A> call) {
    if (call instanceof TransactionCall.BeginWrite) {
      createTopic();
    } else if (!hasTopic()) {
      throw call instanceof TransactionCall.Join ? StatePartition.notCoordinator()
          : ErrorCode.TRANSACTIONAL_ID_NOT_FOUND.exception("The transactional id does not exist or has expired.");
    }
    // The router neither retries a conclusive rejection nor replaces it, because it is wrapped as a result.
    CompletableFuture<A> outcome = router.call(call.id(), 0, () -> {}, (coordinator, _, timeoutMs, _) -> {
      CompletableFuture<A> response = coordinator.call(call, timeoutMs);
      return response.handle((_, failure) -> {
        if (failure != null && response.exceptionNow() instanceof OttlaException e && !isConclusive(call, e.code())) {
          // An atomic write blocks the readers of its partitions until it ends, so its end outlasts an overload.
          throw call instanceof TransactionCall.EndWrite && e.code() == ErrorCode.BUSY
              ? ErrorCode.LEADER_NOT_AVAILABLE.exception(e.getMessage()) : e;
        }
        return response;
      });
    });
    return Futures.result(outcome);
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
  public <A> A callLocal(TransactionCall<A> call) {
    return callLocal(call, () -> {});
  }

  @Override
  public <A> A callLocal(TransactionCall<A> call, Runnable check) {
    return whenLoaded(() -> {
      check.run();
      return Futures.result(local.call(call, 0));
    }, () -> leaderOf(call.id()) == view.brokerId(),
        LOAD_WAIT_MS);
  }

  /** Repeats a request while its coordinator is not loaded and {@code expected} holds. */
  private <A> A whenLoaded(Supplier<A> request, BooleanSupplier expected, long waitMs) {
    RetryBackoff backoff = new RetryBackoff(view);
    long deadlineMs = clock.millis() + waitMs;
    while (true) {
      MetadataImage image = view.image();
      try {
        return request.get();
      } catch (OttlaException e) {
        boolean moving = e.code() == ErrorCode.NOT_COORDINATOR || e.code() == ErrorCode.LEADER_NOT_AVAILABLE;
        if (!moving || !expected.getAsBoolean() || !backoff.await(image, deadlineMs - clock.millis())) {
          throw e;
        }
      }
    }
  }

  @Override
  public List<TransactionDescription> list(boolean onlyOpen) {
    return whenLoaded(() -> list(onlyOpen, false, _ -> true), () -> true, ATTEMPT_MS);
  }

  @Override
  public List<TransactionDescription> listOpenConfirmed() {
    return whenLoaded(() -> list(true, true, _ -> true), () -> true, ATTEMPT_MS);
  }

  @Override
  public List<TransactionDescription> listLocal(boolean onlyOpen) {
    return whenLoaded(() -> list(onlyOpen, false, leader -> leader == view.brokerId()), () -> true, LOAD_WAIT_MS);
  }

  private List<TransactionDescription> list(boolean onlyOpen, boolean confirmed, IntPredicate brokers) {
    try {
      if (!listings.tryAcquire(ATTEMPT_MS, TimeUnit.MILLISECONDS)) {
        throw ErrorCode.BUSY.exception("Too many clients are listing transactions. Retry the request.");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ErrorCode.BUSY.exception("This broker is stopping.");
    }
    try {
      return collect(onlyOpen, confirmed, brokers);
    } finally {
      listings.release();
    }
  }

  private List<TransactionDescription> collect(boolean onlyOpen, boolean confirmed, IntPredicate brokers) {
    MetadataImage image = view.image();
    List<PartitionState> partitions =
        image.topic(InternalTopic.TRANSACTIONS).map(TopicImage::partitions).orElse(List.of());
    List<TransactionDescription> found = new ArrayList<>();
    IntStream.range(0, partitions.size()).boxed()
        .collect(Collectors.groupingBy(number -> partitions.get(number).leader()))
        .forEach((leader, numbers) -> {
          if (brokers.test(leader)) {
            found.addAll(listAt(leader, image, new TransactionCall.ListAll(numbers, onlyOpen, confirmed)));
          }
        });
    found.sort(Comparator.comparing(TransactionDescription::id));
    return found;
  }

  private List<TransactionDescription> listAt(int leader, MetadataImage image, TransactionCall.ListAll call) {
    TransactionCalls coordinators = leader == view.brokerId() ? local
        : image.broker(leader).flatMap(broker -> broker.endpoint(Endpoint.INTERNAL)).map(peers).orElse(null);
    CompletableFuture<TransactionCall.Listing> response =
        coordinators == null ? null : coordinators.call(call, ATTEMPT_MS);
    if (response == null || !Futures.await(response, ATTEMPT_MS)
        || (response.isCompletedExceptionally() && response.exceptionNow() instanceof OttlaException e
            && e.code().outcome() != Outcome.REFUSED)) {
      throw ErrorCode.LEADER_NOT_AVAILABLE
          .exception("Cannot list all transactions, because a coordinator is unavailable.");
    }
    return Futures.result(response).transactions();
  }
}
