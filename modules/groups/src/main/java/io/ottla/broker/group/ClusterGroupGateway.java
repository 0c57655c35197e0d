package io.ottla.broker.group;

import io.ottla.broker.admin.AdminGateway;
import io.ottla.broker.coordinator.CoordinatorRouter;
import io.ottla.broker.coordinator.RetryPolicy;
import io.ottla.broker.group.core.GroupDescription;
import io.ottla.broker.group.core.Subscription;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.admin.CreateOffsetsTopicRequest;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Routes group requests to their coordinators, which are the leaders of the offsets topic. The first request creates
 * that topic. Every request is idempotent, so it is retried after an unknown outcome.
 */
public final class ClusterGroupGateway implements GroupGateway {
  private static final long LIST_RETRY_MS = 10_000;
  private static final long ATTEMPT_MS = 5_000;
  /** Shorter than the time for which a consumer's next poll waits for the end of the previous one. */
  private static final long END_POLL_ATTEMPT_MS = 1_000;
  /** Bounds the threads that retry the end of a poll. Further polls stay open until they expire. */
  private static final Semaphore END_POLL_RETRIES = new Semaphore(1_000);

  private final BrokerView view;
  private final CoordinatorRouter<GroupCalls> router;
  private final BooleanSupplier clientConnected;

  /**
   * @param local the coordinators on this broker
   * @param peers returns the coordinators of the broker at an INTERNAL endpoint
   * @param clientConnected returns whether the client is still connected. A client that has disconnected may have sent
   *     a newer request, which an older request must not overwrite
   */
  public ClusterGroupGateway(BrokerView view, GroupCalls local, Function<Endpoint, GroupCalls> peers,
      AdminGateway admin, MonotonicClock clock, BooleanSupplier clientConnected) {
    this.view = view;
    this.router = new CoordinatorRouter<>(InternalTopic.OFFSETS, view, local, peers,
        () -> admin.administer(new CreateOffsetsTopicRequest()), clock);
    this.clientConnected = clientConnected;
  }

  @Override
  @SuppressWarnings("unchecked") // the result has the type that the request declares
  public <A> A call(GroupCall<A> call) {
    if (call instanceof GroupCall.Committed && !router.hasTopic()) {
      return (A) List.of(); // a query does not create the topic
    }
    if ((isCommit(call) || call instanceof GroupCall.Seek || call instanceof GroupCall.Rewind)
        && !clientConnected.getAsBoolean()) {
      // The request may have waited in a stalled broker while its client sent a newer one through another broker.
      throw new OttlaException(ErrorCode.INVALID_REQUEST,
          "The client closed the connection, so the request was not applied. Keep it open until the response arrives.");
    }
    requireTopic(call);
    RetryPolicy policy = new RetryPolicy(0, ATTEMPT_MS + call.waitMs(), RetryPolicy.DEFAULT.retryMs(),
        code -> RetryPolicy.isTransient(code) && !hasWaited(call, code) && clientConnected.getAsBoolean(),
        code -> isConclusive(call, code));
    GroupCall<A> resolved = CommitTopics.resolved(call, view.image());
    boolean[] repeated = {false};
    try {
      return router.call(call.group(), policy, () -> {}, (coordinator, _, timeoutMs, afterUnknown) -> {
        repeated[0] = afterUnknown;
        return coordinator.call(resolved, timeoutMs);
      });
    } catch (OttlaException e) {
      if (repeated[0] && isGone(call, e.code())) {
        return (A) Boolean.TRUE; // an earlier attempt performed the deletion
      }
      throw e;
    }
  }

  /** A request that needs an existing group fails without creating the offsets topic. */
  private void requireTopic(GroupCall<?> call) {
    if ((call instanceof GroupCall.DescribeGroup || call instanceof GroupCall.DeleteGroup
        || call instanceof GroupCall.DeleteOffsets) && !router.hasTopic()) {
      throw new OttlaException(ErrorCode.GROUP_ID_NOT_FOUND, "Consumer group not found.");
    }
  }

  @Override
  public long brokerEpoch() {
    return view.brokerEpoch();
  }

  @Override
  public List<GroupDescription.Summary> groups() {
    try {
      return router
          .retry(RetryPolicy.query(ATTEMPT_MS, LIST_RETRY_MS, _ -> clientConnected.getAsBoolean()),
              () -> router.queryAll(_ -> true, ATTEMPT_MS,
                  (coordinators, partitions) -> coordinators.call(new GroupCall.ListGroups(partitions), ATTEMPT_MS)))
          .stream().flatMap(List::stream).sorted(Comparator.comparing(GroupDescription.Summary::group)).toList();
    } catch (OttlaException e) {
      throw new OttlaException(ErrorCode.LEADER_NOT_AVAILABLE,
          "Cannot list all groups, because a coordinator is unavailable: " + e.getMessage());
    }
  }

  /** Returns whether the caller needs this rejection even if an earlier attempt may have been applied. */
  private static boolean isConclusive(GroupCall<?> call, ErrorCode error) {
    return switch (call) {
      case GroupCall.DescribeMember _,GroupCall.DescribeGroup _,GroupCall.Committed _ -> true; // nothing changes
      case GroupCall.AwaitAssignment _,GroupCall.AwaitChange _ -> true;
      // The caller checks whether its own earlier attempt has created the member.
      case GroupCall.CreateMember _ -> error == ErrorCode.MEMBER_EXISTS;
      // The client creates or subscribes its consumer again, or the broker restarts the poll at a new coordinator.
      case GroupCall.BeginPoll _,GroupCall.StartAt _,GroupCall.Deliver _,GroupCall.Confirm _ ->
          error == ErrorCode.UNKNOWN_MEMBER_ID || error == ErrorCode.ILLEGAL_GROUP_STATE
              || error == ErrorCode.CONCURRENT_POLL;
      // The subscription has ended with its consumer, which the client creates again. Unsubscribing can also commit.
      case GroupCall.Subscribe(var _, var _, var subscription) ->
          error == ErrorCode.UNKNOWN_MEMBER_ID && !(subscription instanceof Subscription.None);
      default -> isGone(call, error);
    };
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
    if (call instanceof GroupCall.Deliver deliver && deliver.read().isEmpty()) {
      return send(call, END_POLL_ATTEMPT_MS).exceptionallyCompose(failure -> retryEndOfPoll(call, failure));
    }
    return send(call, ATTEMPT_MS + call.waitMs());
  }

  /** An open poll blocks its consumer, so its end is retried even after the client has its response or is gone. */
  private <A> CompletableFuture<A> retryEndOfPoll(GroupCall<A> call, Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if ((cause instanceof OttlaException e && !RetryPolicy.isTransient(e.code())) || !END_POLL_RETRIES.tryAcquire()) {
      return CompletableFuture.failedFuture(failure);
    }
    RetryPolicy policy = RetryPolicy.query(END_POLL_ATTEMPT_MS, ConsumerPoll.WORK_MS, RetryPolicy::isTransient);
    return CompletableFuture.supplyAsync(() -> {
      try {
        return router.call(call.group(), policy, () -> {}, (to, _, timeoutMs, _) -> to.call(call, timeoutMs));
      } finally {
        END_POLL_RETRIES.release();
      }
    }, Thread::startVirtualThread);
  }

  private <A> CompletableFuture<A> send(GroupCall<A> call, long timeoutMs) {
    Function<GroupCalls, CompletableFuture<A>> request = coordinator -> coordinator.call(call, timeoutMs);
    try {
      requireTopic(call);
      boolean isLocal = call instanceof GroupCall.Local || call instanceof GroupCall.StageKafkaOffsets
          || call instanceof GroupCall.ListGroups || call instanceof GroupCall.ListShareGroups;
      return isLocal ? router.sendLocal(request) : router.send(call.group(), request);
    } catch (OttlaException e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
