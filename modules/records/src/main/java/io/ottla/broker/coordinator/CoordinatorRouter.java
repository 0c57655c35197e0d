package io.ottla.broker.coordinator;

import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.runtime.Futures;
import io.ottla.broker.runtime.RetryBackoff;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.time.MonotonicClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/**
 * Routes requests to the coordinators on an internal topic, and retries them during a failover. Thread-safe; methods
 * block, and fail with an {@link OttlaException}.
 *
 * <p>An attempt with an unknown outcome may have taken effect. If a later attempt is rejected, the request therefore
 * fails with the unknown outcome, unless its {@link RetryPolicy} declares the rejection conclusive.
 *
 * @param <C> the interface to the coordinators on one broker
 */
public final class CoordinatorRouter<C> {
  /** How long a Kafka client's request waits for a coordinator that is loading, which spares the client a back-off. */
  public static final long LOAD_WAIT_MS = 1_000;
  /** The time between two checks for a new coordinator while a response is outstanding. */
  private static final long CHECK_INTERVAL_MS = 50;
  /** Long polls are checked less often, because thousands of them can wait on one broker. */
  private static final long LONG_POLL_CHECK_INTERVAL_MS = 500;
  private static final long LOCAL_CHECK_INTERVAL_MS = 250;

  private final InternalTopic topic;
  private final BrokerView view;
  private final C local;
  private final Function<Endpoint, C> peers;
  private final Runnable topicCreation;
  private final MonotonicClock clock;

  /**
   * @param <C> the interface to the coordinators on one broker
   * @param <A> the type of the response
   */
  @FunctionalInterface
  public interface Attempt<C, A> {
    /**
     * Sends the request once, or aborts it by throwing.
     *
     * @param afterUnknown whether an earlier attempt may have taken effect
     */
    CompletableFuture<A> send(C coordinator, MetadataImage image, long timeoutMs, boolean afterUnknown);
  }

  /**
   * @param local the coordinators on this broker
   * @param peers returns the coordinators of the broker at an INTERNAL endpoint
   * @param topicCreation requests the internal topic from the controller
   */
  public CoordinatorRouter(InternalTopic topic, BrokerView view, C local,
      Function<Endpoint, C> peers, Runnable topicCreation, MonotonicClock clock) {
    this.topic = topic;
    this.view = view;
    this.local = local;
    this.peers = peers;
    this.topicCreation = topicCreation;
    this.clock = clock;
  }

  /** Creates a router for an internal topic that exists before its first request. */
  public CoordinatorRouter(InternalTopic topic, BrokerView view, C local, Function<Endpoint, C> peers,
      MonotonicClock clock) {
    this(topic, view, local, peers, () -> {}, clock);
  }

  public boolean hasTopic() {
    return view.image().topic(topic).isPresent();
  }

  /** Creates the internal topic unless it exists. */
  public void createTopic() {
    if (!hasTopic()) {
      topicCreation.run();
    }
  }

  /** Returns the broker that coordinates a key, if there is one. */
  public Optional<BrokerRegistration> coordinator(String key) {
    MetadataImage image = view.image();
    return image.broker(leader(key, image));
  }

  /** Returns whether this broker coordinates a key according to its metadata. */
  public boolean isLocal(String key) {
    return leader(key, view.image()) == view.brokerId();
  }

  /** Returns the partitions of the internal topic that this broker leads. */
  public List<Integer> localPartitions() {
    return partitionsByLeader(view.image()).getOrDefault(view.brokerId(), List.of());
  }

  /**
   * Sends a request to the coordinator of a key, and creates the internal topic if it is missing.
   *
   * @param check runs before each retry and at least twice a second, and aborts the request by throwing
   */
  public <A> A call(String key, RetryPolicy policy, Runnable check, Attempt<C, A> attempt) {
    long waitUntilMs = clock.millis() + policy.waitMs();
    long intervalMs = policy.waitMs() > 0 ? LONG_POLL_CHECK_INTERVAL_MS : CHECK_INTERVAL_MS;
    return retry(policy, check, (image, afterUnknown) -> {
      long timeoutMs = Math.max(0, waitUntilMs - clock.millis()) + policy.attemptMs();
      CompletableFuture<A> response =
          send(key, image, coordinator -> attempt.send(coordinator, image, timeoutMs, afterUnknown));
      long deadlineMs = clock.millis() + timeoutMs;
      return await(response, intervalMs, check,
          () -> clock.millis() >= deadlineMs || !epoch(key, view.image()).equals(epoch(key, image)));
    });
  }

  /** Sends a request that changes nothing to the coordinator of one partition of the existing internal topic. */
  public <A> A query(int partition, RetryPolicy policy, Function<C, CompletableFuture<A>> request) {
    return retry(policy, () -> {}, (image, _) -> {
      int leader = image.topic(topic).flatMap(found -> found.partition(partition)).map(PartitionState::leader)
          .orElse(PartitionState.NO_LEADER);
      long deadlineMs = clock.millis() + policy.attemptMs();
      return await(sendTo(leader, image, request), CHECK_INTERVAL_MS, () -> {}, () -> clock.millis() >= deadlineMs);
    });
  }

  /** Like {@link #call}, but makes one attempt and does not wait for the response. */
  public <A> CompletableFuture<A> send(String key, Function<C, CompletableFuture<A>> request) {
    return send(key, view.image(), request);
  }

  private <A> CompletableFuture<A> send(String key, MetadataImage image, Function<C, CompletableFuture<A>> request) {
    return image.topic(topic).isPresent() ? sendTo(leader(key, image), image, request)
        : CompletableFuture.failedFuture(missingTopic());
  }

  /** Creates the internal topic, and returns the error for the attempt that has found it missing. */
  private OttlaException missingTopic() {
    try {
      topicCreation.run();
    } catch (OttlaException e) {
      // If the outcome of the creation is unknown, the request itself has still not been sent.
      if (e.code().outcome() == Outcome.REFUSED || !RetryPolicy.isTransient(e.code())) {
        return e;
      }
    }
    return ErrorCode.NOT_COORDINATOR
        .exception("The internal topic for " + topic.contents() + " is being created. Retry the request.");
  }

  /** Sends a request once to the coordinators on this broker, and does not wait for the response. */
  public <A> CompletableFuture<A> sendLocal(Function<C, CompletableFuture<A>> request) {
    return sendTo(view.brokerId(), view.image(), request);
  }

  private <A> CompletableFuture<A> sendTo(int broker, MetadataImage image, Function<C, CompletableFuture<A>> request) {
    C coordinator = broker == view.brokerId() ? local
        : image.broker(broker).flatMap(found -> found.endpoint(Endpoint.INTERNAL)).map(peers).orElse(null);
    return coordinator != null ? request.apply(coordinator) : CompletableFuture.failedFuture(
        ErrorCode.LEADER_NOT_AVAILABLE.exception("No broker is available as the coordinator. Retry the request."));
  }

  /**
   * Executes the request of a client that has looked up its coordinator itself. The request is never forwarded, and is
   * repeated only while the coordinator is loading.
   *
   * @param isLeader returns whether this broker is still expected to load the coordinator
   * @param check runs before each retry and while the response is outstanding, and aborts the request by throwing
   */
  public <A> A callLocal(long loadWaitMs, BooleanSupplier isLeader, Runnable check,
      Function<C, CompletableFuture<A>> request) {
    RetryPolicy policy = RetryPolicy.query(0, loadWaitMs, code -> isLoading(code) && isLeader.getAsBoolean());
    return retry(policy, check, (_, _) -> {
      CompletableFuture<A> response = sendLocal(request);
      try {
        return await(response, LOCAL_CHECK_INTERVAL_MS, check, () -> false);
      } finally {
        response.cancel(false); // lets the coordinator drop an operation that is still waiting
      }
    });
  }

  /** Returns whether an error can mean that a broker has not loaded the coordinator yet. */
  public static boolean isLoading(ErrorCode code) {
    return code == ErrorCode.NOT_COORDINATOR || code == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
  }

  /**
   * Sends one query to each selected broker that leads partitions of the internal topic, in parallel, and returns all
   * responses or fails. It makes one attempt; see {@link #retry(RetryPolicy, Supplier)}.
   *
   * @param query is given a broker's coordinators and the numbers of its partitions
   */
  public <A> List<A> queryAll(IntPredicate brokers, long timeoutMs,
      BiFunction<C, List<Integer>, CompletableFuture<A>> query) {
    MetadataImage image = view.image();
    SortedMap<Integer, List<Integer>> byLeader = partitionsByLeader(image);
    List<CompletableFuture<A>> responses = new ArrayList<>();
    byLeader.forEach((leader, partitions) -> {
      if (brokers.test(leader)) {
        responses.add(sendTo(leader, image, coordinators -> query.apply(coordinators, partitions)));
      }
    });
    long deadlineMs = clock.millis() + timeoutMs;
    try {
      return responses.stream().map(response -> Futures.result(await(response, CHECK_INTERVAL_MS, () -> {},
          () -> clock.millis() >= deadlineMs || !partitionsByLeader(view.image()).equals(byLeader)))).toList();
    } catch (OttlaException e) {
      throw e.code().outcome() == Outcome.REFUSED ? e : ErrorCode.LEADER_NOT_AVAILABLE.exception(e.getMessage());
    }
  }

  /** Repeats an operation that throws, as the policy specifies. */
  public <A> A retry(RetryPolicy policy, Supplier<A> operation) {
    return retry(policy, () -> {}, (_, _) -> {
      try {
        return CompletableFuture.completedFuture(operation.get());
      } catch (OttlaException e) {
        return CompletableFuture.failedFuture(e);
      }
    });
  }

  /** @param attempt is given the metadata and whether an earlier outcome is unknown; returns a completed future */
  private <A> A retry(RetryPolicy policy, Runnable check,
      BiFunction<MetadataImage, Boolean, CompletableFuture<A>> attempt) {
    long deadlineMs = clock.millis() + policy.waitMs() + policy.retryMs();
    RetryBackoff backoff = new RetryBackoff(view);
    OttlaException unknown = null;
    while (true) {
      MetadataImage image = view.image();
      CompletableFuture<A> outcome = attempt.apply(image, unknown != null);
      try {
        return Futures.result(outcome);
      } catch (OttlaException e) {
        unknown = e.code().outcome() == Outcome.REFUSED ? unknown : e;
        if (!policy.retriable().test(e.code()) || !backoff.await(image, deadlineMs - clock.millis())) {
          throw unknown == null || policy.conclusive().test(e.code()) ? e : unknown;
        }
      }
      check.run();
    }
  }

  /**
   * Returns the response once it has completed, or an unknown outcome.
   *
   * @param isObsolete returns whether the time is up or the coordinator has changed
   */
  private static <A> CompletableFuture<A> await(CompletableFuture<A> response, long intervalMs, Runnable check,
      BooleanSupplier isObsolete) {
    do {
      try {
        if (Futures.await(response, intervalMs)) {
          return response;
        }
      } catch (OttlaException interrupted) {
        return CompletableFuture.failedFuture(ErrorCode.INDETERMINATE.exception(interrupted.getMessage()));
      }
      check.run();
    } while (!isObsolete.getAsBoolean());
    return CompletableFuture.failedFuture(ErrorCode.INDETERMINATE.exception("The coordinator did not respond."));
  }

  private SortedMap<Integer, List<Integer>> partitionsByLeader(MetadataImage image) {
    List<PartitionState> partitions = image.topic(topic).map(TopicImage::partitions).orElse(List.of());
    SortedMap<Integer, List<Integer>> byLeader = new TreeMap<>();
    for (int number = 0; number < partitions.size(); number++) {
      byLeader.computeIfAbsent(partitions.get(number).leader(), _ -> new ArrayList<>()).add(number);
    }
    return byLeader;
  }

  private int leader(String key, MetadataImage image) {
    return partition(key, image).map(PartitionState::leader).orElse(PartitionState.NO_LEADER);
  }

  private Optional<Integer> epoch(String key, MetadataImage image) {
    return partition(key, image).map(PartitionState::leaderEpoch);
  }

  private Optional<PartitionState> partition(String key, MetadataImage image) {
    return image.topic(topic)
        .map(found -> found.partitions().get(StatePartition.partitionOf(key, found.partitions().size())));
  }
}
