package io.ottla.broker.group;

import io.ottla.broker.admin.AdminGateway;
import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.group.core.GroupDescription;
import io.ottla.broker.records.routing.LeaderRouter;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.runtime.Futures;
import io.ottla.broker.runtime.RetryBackoff;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.admin.CreateOffsetsTopicRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Routes group requests to their coordinators, which are the leaders of the offsets topic. The first request creates
 * that topic. Every request is idempotent, so it is retried after an unknown outcome.
 */
public final class ClusterGroupGateway implements GroupGateway {
  /** The total time for retries. It exceeds the time that a new leader needs to take over and load its groups. */
  private static final long RETRY_TIMEOUT_MS = 10_000;
  private static final long ATTEMPT_MS = 5_000;
  /** The time between two checks for a new coordinator while a response is outstanding. */
  private static final long CHECK_INTERVAL_MS = 50;

  private final BrokerView view;
  private final Supplier<@Nullable GroupCalls> local;
  private final Function<Endpoint, GroupCalls> peers;
  private final AdminGateway admin;
  private final MonotonicClock clock;
  private final BooleanSupplier clientConnected;

  /**
   * @param local supplies the coordinators on this broker, or null while the broker starts
   * @param peers returns the coordinators of the broker at an INTERNAL endpoint
   * @param clientConnected returns whether the client is still connected. A client that has disconnected may have sent
   *     a newer request, which an older request must not overwrite
   */
  public ClusterGroupGateway(BrokerView view, Supplier<@Nullable GroupCalls> local,
      Function<Endpoint, GroupCalls> peers,
      AdminGateway admin, MonotonicClock clock, BooleanSupplier clientConnected) {
    this.view = view;
    this.local = local;
    this.peers = peers;
    this.admin = admin;
    this.clock = clock;
    this.clientConnected = clientConnected;
  }

  @Override
  @SuppressWarnings("unchecked") // the result has the type that the request declares
  public <A> A call(GroupCall<A> call) {
    if (call instanceof GroupCall.Committed && view.image().offsetsTopic().isEmpty()) {
      return (A) List.of(); // a query does not create the topic
    }
    if ((isCommit(call) || call instanceof GroupCall.Seek || call instanceof GroupCall.Rewind)
        && !clientConnected.getAsBoolean()) {
      // The request may have waited in a stalled broker while its client sent a newer one through another broker.
      throw new OttlaException(ErrorCode.INVALID_REQUEST,
          "The client closed the connection, so the request was not applied. Keep it open until the response arrives.");
    }
    return withRetries(call, image -> attempt(call, image));
  }

  @Override
  public long brokerEpoch() {
    return view.brokerEpoch();
  }

  @Override
  public List<GroupDescription.Summary> groups() {
    return withRetries(new GroupCall.ListGroups(List.of()), this::groups);
  }

  @SuppressWarnings("unchecked") // the result has the type that the request declares
  private <A> A withRetries(GroupCall<A> call, Function<MetadataImage, A> attempt) {
    long deadlineMs = clock.millis() + RETRY_TIMEOUT_MS;
    OttlaException unknown = null;
    RetryBackoff backoff = new RetryBackoff(view);
    while (true) {
      MetadataImage image = view.image();
      try {
        return attempt.apply(image);
      } catch (OttlaException e) {
        if (unknown != null && isGone(call, e.code())) {
          return (A) Boolean.TRUE; // an earlier attempt performed the deletion
        }
        boolean refused = e.code().outcome() == Outcome.REFUSED;
        unknown = refused ? unknown : e;
        boolean again = refused ? LeaderRouter.isRetriableRejection(e.code()) && !hasWaited(call, e.code())
            : e.code() != ErrorCode.INTERNAL;
        if (!again || !clientConnected.getAsBoolean()
            || !backoff.await(image, deadlineMs - clock.millis())) {
          // An earlier attempt may have been applied although the last one was rejected.
          throw unknown != null && isCommit(call) ? unknown : e;
        }
      }
    }
  }

  private static boolean isCommit(GroupCall<?> call) {
    return call instanceof GroupCall.Commit || call instanceof GroupCall.CommitDelivered
        || call instanceof GroupCall.CommitForGroup || call instanceof GroupCall.StageOffsets;
  }

  /** Returns whether the coordinator has already waited for the transaction that causes this error. */
  private static boolean hasWaited(GroupCall<?> call, ErrorCode error) {
    return call.waitMs() > 0
        && (error == ErrorCode.CONCURRENT_TRANSACTIONS || error == ErrorCode.UNSTABLE_OFFSET_COMMIT);
  }

  private static boolean isGone(GroupCall<?> call, ErrorCode error) {
    return switch (call) {
      case GroupCall.DeleteMember _ -> error == ErrorCode.UNKNOWN_MEMBER_ID;
      case GroupCall.DeleteGroup _,GroupCall.DeleteOffsets _ -> error == ErrorCode.GROUP_ID_NOT_FOUND;
      default -> false;
    };
  }

  @Override
  public <A> CompletableFuture<A> begin(GroupCall<A> call) {
    try {
      MetadataImage image = view.image();
      boolean isLocal = call instanceof GroupCall.Local || call instanceof GroupCall.StageKafkaOffsets
          || call instanceof GroupCall.ListGroups;
      return (isLocal ? coordinator(image, view.brokerId()) : coordinator(image, partition(call, image))).call(call,
          ATTEMPT_MS + call.waitMs());
    } catch (OttlaException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private <A> A attempt(GroupCall<A> call, MetadataImage image) {
    TopicIdPartition partition = partition(call, image);
    long timeoutMs = ATTEMPT_MS + call.waitMs();
    return await(coordinator(image, partition).call(call, timeoutMs), timeoutMs,
        () -> !epoch(view.image(), partition).equals(epoch(image, partition)));
  }

  /** Lists all groups by sending one request to each coordinating broker in parallel. */
  private List<GroupDescription.Summary> groups(MetadataImage image) {
    SortedMap<Integer, List<Integer>> coordinators = coordinators(image);
    try {
      List<CompletableFuture<List<GroupDescription.Summary>>> responses = new ArrayList<>();
      coordinators.forEach((broker, partitions) -> responses
          .add(coordinator(image, broker).call(new GroupCall.ListGroups(partitions), ATTEMPT_MS)));
      return responses.stream()
          .flatMap(
              response -> await(response, ATTEMPT_MS, () -> !coordinators(view.image()).equals(coordinators)).stream())
          .sorted(Comparator.comparing(GroupDescription.Summary::group)).toList();
    } catch (OttlaException e) {
      throw new OttlaException(ErrorCode.LEADER_NOT_AVAILABLE,
          "Cannot list all groups, because a coordinator is unavailable: " + e.getMessage());
    }
  }

  /** Returns the partitions of the offsets topic, grouped by the id of their leader. */
  private static SortedMap<Integer, List<Integer>> coordinators(MetadataImage image) {
    SortedMap<Integer, List<Integer>> byLeader = new TreeMap<>();
    image.offsetsTopic().ifPresent(topic -> {
      for (int partition = 0; partition < topic.partitions().size(); partition++) {
        byLeader.computeIfAbsent(topic.partitions().get(partition).leader(), _ -> new ArrayList<>()).add(partition);
      }
    });
    return byLeader;
  }

  /** @param isObsolete whether the coordinator has changed, so that its response is no longer needed */
  private <A> A await(CompletableFuture<A> response, long timeoutMs, BooleanSupplier isObsolete) {
    long deadlineMs = clock.millis() + timeoutMs;
    while (!Futures.await(response, CHECK_INTERVAL_MS)) {
      if (clock.millis() >= deadlineMs || isObsolete.getAsBoolean()) {
        throw new OttlaException(ErrorCode.INDETERMINATE, "The group's coordinator did not respond.");
      }
    }
    return Futures.result(response);
  }

  /**
   * Returns the group's partition of the offsets topic. If that topic does not exist, creates it and throws a retriable
   * error; a request that needs an existing group fails without creating the topic.
   */
  private TopicIdPartition partition(GroupCall<?> call, MetadataImage image) {
    Optional<TopicImage> topic = image.offsetsTopic();
    if (topic.isEmpty()) {
      if (call instanceof GroupCall.DescribeGroup || call instanceof GroupCall.DeleteGroup
          || call instanceof GroupCall.DeleteOffsets) {
        throw new OttlaException(ErrorCode.GROUP_ID_NOT_FOUND, "Consumer group not found.");
      }
      admin.administer(new CreateOffsetsTopicRequest());
      throw new OttlaException(ErrorCode.NOT_COORDINATOR, "The offsets topic is being created. Retry the request.");
    }
    return new TopicIdPartition(topic.get().id(),
        StatePartition.partitionOf(call.group(), topic.get().partitions().size()));
  }

  private GroupCalls coordinator(MetadataImage image, TopicIdPartition partition) {
    return coordinator(image, image.partition(partition.topicId(), partition.partition()).map(PartitionState::leader)
        .orElse(PartitionState.NO_LEADER));
  }

  private GroupCalls coordinator(MetadataImage image, int leader) {
    GroupCalls found = leader == view.brokerId()
        ? local.get()
        : image.broker(leader).flatMap(broker -> broker.endpoint(Endpoint.INTERNAL)).map(peers).orElse(null);
    if (found == null) {
      throw new OttlaException(ErrorCode.LEADER_NOT_AVAILABLE, "The group has no coordinator at the moment.");
    }
    return found;
  }

  private static Optional<Integer> epoch(MetadataImage image, TopicIdPartition partition) {
    return image.partition(partition.topicId(), partition.partition()).map(PartitionState::leaderEpoch);
  }
}
