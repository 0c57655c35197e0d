package io.ottla.broker.records.routing;

import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.PartitionReader;
import io.ottla.broker.partition.PartitionService;
import io.ottla.broker.partition.ReadOutcome;
import io.ottla.broker.partition.ReplicaChoice;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.runtime.Futures;
import io.ottla.broker.runtime.RetryBackoff;
import io.ottla.broker.security.AccessCheck;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.security.Caller;
import io.ottla.common.time.MonotonicClock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Routes requests to a partition's leader, and retries those that certainly had no effect until the caller's deadline.
 * During a failover a client therefore sees latency, not an error. {@code InFlightBatch} retries appends. Methods
 * block.
 */
public final class LeaderRouter {
  public static final long RESPONSE_GRACE_MS = 1_000;
  /** How long a read retries while the bucket is unavailable, even if its timeout is longer. */
  public static final long MAX_BUCKET_WAIT_MS = 20_000;

  private final BrokerView view;
  private final Supplier<@Nullable PartitionService> local;
  private final BiFunction<Endpoint, List<Caller>, PartitionService> peers;
  private final MonotonicClock clock;
  private final PollWaits polls;
  private final List<Caller> callers;

  public LeaderRouter(BrokerView view, Supplier<@Nullable PartitionService> local,
      BiFunction<Endpoint, List<Caller>, PartitionService> peers,
      MonotonicClock clock, PollWaits polls, List<Caller> callers) {
    this.view = view;
    this.local = local;
    this.peers = peers;
    this.clock = clock;
    this.polls = polls;
    this.callers = callers;
  }

  public LeaderRouter forCallers(List<Caller> others) {
    return new LeaderRouter(view, local, peers, clock, polls, others);
  }

  public List<Caller> callers() {
    return callers;
  }

  /** Ends all current and future waits for records. */
  public void endPolls() {
    polls.end();
  }

  public boolean pollsEnded() {
    return polls.ended();
  }

  public MetadataImage image() {
    return view.image();
  }

  /** See {@link BrokerView#recordTimeMs}. */
  public long recordTimeMs() {
    return view.recordTimeMs();
  }

  /** Waits briefly for the latest committed metadata, and returns whether it arrived. */
  public boolean catchUp() {
    try {
      return view.catchUp(Duration.ofMillis(RESPONSE_GRACE_MS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  public boolean isLocal(int leader) {
    return leader == view.brokerId();
  }

  public long nowMs() {
    return clock.millis();
  }

  /**
   * Returns a future that completes when any of these futures completes or {@link #endPolls} is called. A caller that
   * stops waiting must complete the returned future.
   */
  public CompletableFuture<Object> anyOrPollsEnd(List<CompletableFuture<?>> responses) {
    return polls.any(responses);
  }

  public void awaitAnyOrPollsEnd(List<CompletableFuture<?>> responses, long maxWaitMs) {
    CompletableFuture<Object> any = anyOrPollsEnd(responses);
    Futures.await(any, maxWaitMs);
    any.complete(true);
  }

  public ReadOutcome read(TopicIdPartition partition, ReplicaChoice replica, OffsetSpec from, Isolation isolation,
      int maxBytes, int minBytes,
      long maxWaitMs,
      long deadlineMs, HeldMemory memory, AccessCheck check) {
    long before = memory.bytes();
    long beginMs = clock.millis();
    RetryBackoff backoff = backoff();
    while (true) {
      MetadataImage image = view.image();
      Source source = source(image, partition, replica, from);
      long wait = pollsEnded() ? 0 : Math.min(maxWaitMs, remaining(deadlineMs));
      ReadOutcome outcome = switch (source) {
        case Target.None none -> new ReadOutcome.Failed(none.code(), none.message());
        case Source.At at -> {
          CompletableFuture<ReadOutcome> response =
              at.reader().read(partition, from, isolation, maxBytes, minBytes, wait, memory);
          if (wait > 0 && !comesBeforePollsEnd(response, deadlineMs)) {
            response = at.reader().read(partition, from, isolation, maxBytes, minBytes, 0, memory);
          }
          yield Futures.await(response, remaining(deadlineMs) + RESPONSE_GRACE_MS) ? response.join()
              : new ReadOutcome.Failed(ErrorCode.REQUEST_TIMED_OUT, "The leader did not respond in time.");
        }
      };
      // A read changes nothing, so it is also retried after an unknown outcome.
      boolean again = outcome instanceof ReadOutcome.Failed failed && failed.code().retriable()
          && failed.code() != ErrorCode.BUSY
          && !(failed.code().awaitsBucket() && clock.millis() - beginMs >= MAX_BUCKET_WAIT_MS);
      if (!again || !backoff.await(image, remaining(deadlineMs))) {
        return outcome;
      }
      memory.hold(before); // releases a partial response
      check.run();
    }
  }

  private boolean comesBeforePollsEnd(CompletableFuture<ReadOutcome> response, long deadlineMs) {
    awaitAnyOrPollsEnd(List.of(response), remaining(deadlineMs));
    return response.isDone() || !pollsEnded();
  }

  /** Deletes the records below the offset. This is idempotent, so it is also retried after an unknown outcome. */
  public long deleteRecords(TopicIdPartition partition, long offset, long deadlineMs) {
    OttlaException unknown = null;
    RetryBackoff backoff = backoff();
    while (true) {
      MetadataImage image = view.image();
      try {
        return switch (target(image, partition)) {
          case Target.None none -> throw new OttlaException(none.code(), none.message());
          case Target.At at -> at.access().deleteRecords(partition, offset);
        };
      } catch (OttlaException e) {
        unknown = e.code().outcome() == Outcome.REFUSED ? unknown : e;
        if (!(RetryBackoff.isRetriableRejection(e.code()) || isRetriableAfterUnknown(e.code(), true))
            || !backoff.await(image, remaining(deadlineMs))) {
          throw unknown == null ? e : unknown;
        }
      }
    }
  }

  /**
   * Returns whether to retry a request that may already have been applied. An internal error is not retried, because it
   * would recur. OUT_OF_ORDER_SEQUENCE is retried if an earlier attempt had an unknown outcome: the error can come from
   * a broker that has not yet learned that it lost and regained leadership, and so lacks the batches written in
   * between.
   */
  public static boolean isRetriableAfterUnknown(ErrorCode code, boolean wasUnknown) {
    return (code.outcome() == Outcome.UNKNOWN && code != ErrorCode.INTERNAL)
        || (wasUnknown && code == ErrorCode.OUT_OF_ORDER_SEQUENCE);
  }

  /** Returns the broker that serves a read: the leader, or with NEAREST this broker if its replica can serve it. */
  public Source source(MetadataImage image, TopicIdPartition partition, ReplicaChoice replica, OffsetSpec from) {
    PartitionService own = replica == ReplicaChoice.NEAREST ? local.get() : null;
    PartitionReader nearest = own == null ? null : own.nearest(partition, from);
    if (nearest != null) {
      return new Source.At(view.brokerId(), nearest);
    }
    return switch (target(image, partition)) {
      case Target.None none -> none;
      case Target.At at -> new Source.At(at.leader(), at.access());
    };
  }

  public Target target(MetadataImage image, TopicIdPartition partition) {
    Optional<PartitionState> state = image.partition(partition.topicId(), partition.partition());
    if (state.isEmpty()) {
      return new Target.None(ErrorCode.UNKNOWN_TOPIC_ID, "The topic was deleted.");
    }
    int leader = state.get().leader();
    if (leader == view.brokerId()) {
      PartitionService own = local.get();
      return own == null
          ? new Target.None(ErrorCode.NOT_LEADER, "this broker is still starting")
          : new Target.At(leader, own);
    }
    Optional<Endpoint> endpoint = leader == PartitionState.NO_LEADER
        ? Optional.empty()
        : image.broker(leader).flatMap((BrokerRegistration broker) -> broker.endpoint("INTERNAL"));
    return endpoint.<Target>map(at -> new Target.At(leader, peers.apply(at, callers)))
        .orElseGet(() -> new Target.None(ErrorCode.LEADER_NOT_AVAILABLE, "The partition has no leader at the moment."));
  }

  public RetryBackoff backoff() {
    return new RetryBackoff(view);
  }

  private long remaining(long deadlineMs) {
    return Math.max(0, deadlineMs - clock.millis());
  }

  public sealed interface Target {
    record At(int leader, PartitionService access) implements Target {}

    record None(ErrorCode code, String message) implements Target, Source {}
  }

  /** The broker that serves a read. */
  public sealed interface Source {
    record At(int broker, PartitionReader reader) implements Source {}
  }
}
