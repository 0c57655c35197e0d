package io.ottla.broker.group;

import io.ottla.broker.coordinator.StateStore;
import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.CoordinatorResult.Accepted;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.group.GroupCall.AwaitAssignment;
import io.ottla.broker.group.GroupCall.AwaitChange;
import io.ottla.broker.group.GroupCall.BeginPoll;
import io.ottla.broker.group.GroupCall.Commit;
import io.ottla.broker.group.GroupCall.CommitDelivered;
import io.ottla.broker.group.GroupCall.CommitForGroup;
import io.ottla.broker.group.GroupCall.Committed;
import io.ottla.broker.group.GroupCall.Confirm;
import io.ottla.broker.group.GroupCall.CreateMember;
import io.ottla.broker.group.GroupCall.DeleteGroup;
import io.ottla.broker.group.GroupCall.DeleteMember;
import io.ottla.broker.group.GroupCall.DeleteOffsets;
import io.ottla.broker.group.GroupCall.Deliver;
import io.ottla.broker.group.GroupCall.DescribeGroup;
import io.ottla.broker.group.GroupCall.DescribeMember;
import io.ottla.broker.group.GroupCall.ListGroups;
import io.ottla.broker.group.GroupCall.Seek;
import io.ottla.broker.group.GroupCall.StartAt;
import io.ottla.broker.group.GroupCall.Subscribe;
import io.ottla.broker.group.core.Assignment.Part;
import io.ottla.broker.group.core.CommittedOffset;
import io.ottla.broker.group.core.GroupCoordinator;
import io.ottla.broker.group.core.MemberPolls.Delivery;
import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.group.core.Poll;
import io.ottla.broker.group.core.Position;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.group.core.VerifiedTransaction;
import io.ottla.common.id.TopicIdPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Maps each {@link GroupCall} to its operation of the state machine. Only operations of the store may call it. */
record GroupOperations(GroupCoordinator groups, StateStore<?> store, PollConfirmations confirmations) {
  /** The key that wakes an {@link AwaitChange} request when its poll ends. */
  record OpenPoll(String group, long poll) {}

  /** @param transaction the verified transaction of a {@link GroupCall.Staging} request, otherwise null */
  CoordinatorResult<?> decide(GroupCall<?> call, @Nullable VerifiedTransaction transaction, Now now) {
    return switch (call) {
      case CreateMember create -> groups.members().create(create.group(), create.member(), create.settings(), now);
      case DeleteMember delete -> groups.members().delete(delete.group(), delete.member(), now);
      case DescribeMember of -> groups.members().describe(of.group(), of.member(), now);
      case Subscribe to -> groups.members().subscribe(to.group(), to.member(), to.subscription(), now);
      case AwaitAssignment of -> groups.members().assignment(of.group(), of.member(), now);
      case BeginPoll poll -> beginPoll(poll, now);
      case AwaitChange of -> groups.polls().resumePoll(of.group(), of.member(), of.poll(), now);
      case Deliver deliver -> deliver(deliver, now);
      case Confirm confirm -> confirm(confirm);
      case Seek seek -> {
        Map<TopicPartition, Position> positions = new HashMap<>();
        seek.targets().forEach(target -> positions.put(target.partition(), target.position()));
        yield groups.polls().seek(seek.group(), seek.member(), positions, now);
      }
      case StartAt start -> {
        Map<Part, Position> positions = new HashMap<>();
        start.starts().forEach(one -> positions.put(one.part(), one.position()));
        yield groups.polls().startAt(start.group(), start.member(), positions, now);
      }
      case Commit of -> groups.offsets().commit(of.group(), of.member(), OptionalLong.empty(), of.offsets(), now);
      case CommitDelivered of -> groups.offsets().commitDelivered(of.group(), of.member(), OptionalLong.empty(), now);
      case CommitForGroup of when of.mirrored() -> groups.offsets().commitMirrored(of.group(), of.offsets(), now);
      case CommitForGroup of -> groups.offsets().commitForGroup(of.group(), of.offsets(), of.user(), now);
      case Committed of when of.mirroredOnly() -> groups.offsets().mirrored(of.group()).map(GroupOperations::commits);
      case Committed of -> of.withStarts()
          ? groups.offsets().positions(of.group(), now).map(GroupOperations::commits)
          : groups.offsets().stable(of.group(), of.waitMs(), now).map(found -> found.map(GroupOperations::commits));
      case GroupCall.Rewind of -> of.partitions() == null ? groups.polls().rewind(of.group(), of.member(), now)
          : groups.polls().redeliver(of.group(), of.member(), of.partitions());
      case GroupCall.Staging<?> staging ->
          staging.stage(groups, Objects.requireNonNull(transaction, "the transaction has not been verified"), now);
      case GroupCall.EndTransaction end ->
          groups.transactions().end(end.group(), end.producerId(), end.serial(), end.commit(), now);
      case DeleteOffsets of -> groups.offsets().deleteInTopic(of.group(), of.topic());
      case ListGroups _ -> groups.groups(now);
      case DescribeGroup of -> groups.describe(of.group(), now);
      case DeleteGroup delete -> groups.deleteGroup(delete.group());
      case GroupCall.ShareSubscribers of -> groups.shareGroups().subscribers(of.group(), of.topic(), now);
      case GroupCall.ListShareGroups _ -> groups.shareGroups().list(now);
      case GroupCall.Local<?> local -> local.operation().apply(groups, now);
    };
  }

  /**
   * Starts a poll without waiting until its records, such as an auto commit, are committed. The serving broker reads
   * from the leaders meanwhile. It responds to the client only after {@link Deliver}, which waits for those records.
   */
  private CoordinatorResult<Poll> beginPoll(BeginPoll poll, Now now) {
    CoordinatorResult<Poll> decision = groups.polls().poll(poll.group(), poll.member(), poll.poll(), poll.server(),
        poll.withinMs(), poll.received(), now);
    return decision.result() instanceof Accepted<Poll> ? new CoordinatorResult<>(decision.result(), 0, false)
        : decision;
  }

  private CoordinatorResult<?> deliver(Deliver deliver, Now now) {
    Map<TopicIdPartition, Delivery> read = new HashMap<>();
    deliver.read().forEach(one -> read.put(one.partition(), new Delivery(one.from(), one.next())));
    CoordinatorResult<?> decision =
        groups.polls().deliver(deliver.group(), deliver.member(), deliver.poll(), read, now);
    if (decision.result() instanceof Accepted<?>(Set<?> allowed) && !allowed.isEmpty()) {
      confirmations.onDelivered(deliver.group(), deliver.member(), deliver.poll(), now);
    }
    // The poll has ended, so stop its wait for a new assignment.
    store.wake(new OpenPoll(deliver.group(), deliver.poll()));
    return decision;
  }

  private CoordinatorResult<Boolean> confirm(Confirm confirm) {
    if (confirm.received()) {
      groups.polls().confirm(confirm.group(), confirm.member(), confirm.poll());
    }
    confirmations.onConfirmed(confirm.group(), confirm.member(), confirm.poll());
    return new CoordinatorResult<>(new Accepted<>(true), 0, false);
  }

  private static List<OffsetCommit> commits(SortedMap<TopicPartition, CommittedOffset> offsets) {
    return offsets.entrySet().stream().map(one -> new OffsetCommit(one.getKey(), one.getValue().position(),
        one.getValue().metadata(), one.getValue().isStart())).toList();
  }
}
