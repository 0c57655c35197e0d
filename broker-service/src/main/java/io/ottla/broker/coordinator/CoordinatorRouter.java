package io.ottla.broker.coordinator;

import io.ottla.broker.records.routing.LeaderRouter;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.runtime.Futures;
import io.ottla.broker.runtime.RetryBackoff;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.time.MonotonicClock;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Routes requests to the coordinators on an internal topic, and retries them during a failover. Requests must be
 * idempotent, because they are also retried after an unknown outcome. Thread-safe; methods block.
 *
 * @param <C> the interface to the coordinators on one broker
 */
public final class CoordinatorRouter<C> {
  /** The time for retries. It exceeds the time that a new leader needs to take over and load its state. */
  public static final long RETRY_TIMEOUT_MS = 15_000;
  private static final long ATTEMPT_MS = 10_000;
  private static final long CHECK_INTERVAL_MS = 500;

  private final InternalTopic topic;
  private final BrokerView view;
  private final C local;
  private final Function<Endpoint, C> peers;
  private final MonotonicClock clock;

  /**
   * @param <C> the interface to the coordinators on one broker
   * @param <A> the type of the response
   */
  @FunctionalInterface
  public interface Attempt<C, A> {
    /** @param afterUnknown whether an earlier attempt may have taken effect */
    CompletableFuture<A> send(C coordinator, MetadataImage image, long timeoutMs, boolean afterUnknown);
  }

  /** @param peers returns the coordinators of the broker at an INTERNAL endpoint */
  public CoordinatorRouter(InternalTopic topic, BrokerView view, C local, Function<Endpoint, C> peers,
      MonotonicClock clock) {
    this.topic = topic;
    this.view = view;
    this.local = local;
    this.peers = peers;
    this.clock = clock;
  }

  /**
   * Sends a request to the coordinator of a key.
   *
   * @param waitMs how long the coordinator may wait before it responds
   * @param check runs about twice a second, and aborts the request by throwing
   */
  public <A> A call(String key, long waitMs, Runnable check, Attempt<C, A> attempt) {
    long waitUntilMs = clock.millis() + waitMs;
    RetryBackoff backoff = new RetryBackoff(view);
    OttlaException unknown = null;
    while (true) {
      MetadataImage image = view.image();
      long timeoutMs = Math.max(0, waitUntilMs - clock.millis()) + ATTEMPT_MS;
      C coordinator = find(key, image);
      CompletableFuture<A> response = coordinator == null
          ? CompletableFuture.failedFuture(
              ErrorCode.LEADER_NOT_AVAILABLE.exception("No broker is available to coordinate " + key + "."))
          : attempt.send(coordinator, image, timeoutMs, unknown != null);
      OttlaException failure = await(response, key, image, timeoutMs, check);
      if (failure == null) {
        return response.join();
      }
      boolean rejected = failure.code().outcome() == Outcome.REFUSED;
      unknown = rejected ? unknown : failure;
      boolean retriable =
          rejected ? LeaderRouter.isRetriableRejection(failure.code()) : failure.code() != ErrorCode.INTERNAL;
      if (!retriable || !backoff.await(image, waitUntilMs + RETRY_TIMEOUT_MS - clock.millis())) {
        throw unknown == null ? failure : unknown;
      }
      check.run();
    }
  }

  /** Returns the failure of an attempt, or null if it has succeeded. */
  private @Nullable OttlaException await(CompletableFuture<?> response, String key, MetadataImage image, long timeoutMs,
      Runnable check) {
    long deadlineMs = clock.millis() + timeoutMs;
    while (!Futures.await(response, CHECK_INTERVAL_MS)) {
      check.run();
      if (clock.millis() >= deadlineMs || !partition(key, view.image()).map(PartitionState::leaderEpoch)
          .equals(partition(key, image).map(PartitionState::leaderEpoch))) {
        return ErrorCode.INDETERMINATE.exception("The coordinator did not respond.");
      }
    }
    return response.isCompletedExceptionally() && response.exceptionNow() instanceof OttlaException failure ? failure
        : null;
  }

  /** Returns the coordinators of the broker that coordinates a key, or null if there is none at the moment. */
  public @Nullable C find(String key, MetadataImage image) {
    int leader = partition(key, image).map(PartitionState::leader).orElse(PartitionState.NO_LEADER);
    return leader == view.brokerId() ? local
        : image.broker(leader).flatMap(broker -> broker.endpoint(Endpoint.INTERNAL)).map(peers).orElse(null);
  }

  private Optional<PartitionState> partition(String key, MetadataImage image) {
    return image.topic(topic)
        .map(found -> found.partitions().get(StatePartition.partitionOf(key, found.partitions().size())));
  }
}
