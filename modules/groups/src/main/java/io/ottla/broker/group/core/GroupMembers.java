package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.group.core.GroupDescription.MemberDescription;
import io.ottla.broker.group.core.GroupEntry.OfMember;
import io.ottla.broker.group.core.GroupEntry.OfOffset;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;

/** The membership operations of a {@link GroupCoordinator}, whose threading and lifecycle rules apply. */
public final class GroupMembers {
  private final CoordinatorContext context;
  private final Ownership ownership;
  private final GroupOffsets offsets;
  private final NewPartitions newPartitions;
  private final ClassicAdapter adapter;

  GroupMembers(CoordinatorContext context, Ownership ownership, GroupOffsets offsets, NewPartitions newPartitions,
      ClassicAdapter adapter) {
    this.context = context;
    this.ownership = ownership;
    this.offsets = offsets;
    this.newPartitions = newPartitions;
    this.adapter = adapter;
  }

  /** Creates a member without a subscription. A classic group is converted to a consumer group first. */
  public CoordinatorResult<Assignment> create(String groupId, String memberId, MemberSettings settings, Now now) {
    return context.execute(() -> {
      CoordinatorContext.requireName(groupId);
      CoordinatorContext.requireName(memberId);
      Group known = context.store().group(groupId);
      if (known != null && known.members().containsKey(memberId)) {
        throw new OttlaException(ErrorCode.MEMBER_EXISTS,
            "The group already has a consumer instance with this name; it was last active "
                + Ownership.member(known, memberId).silentMs(now.monotonicMs()) / 1_000 + " s ago.");
      }
      int maxMembers = context.settings().maxMembers();
      if (known != null && known.members().size() >= maxMembers) {
        throw new OttlaException(ErrorCode.ILLEGAL_GROUP_STATE,
            "The group has reached the limit of " + maxMembers + " members.");
      }
      boolean converts = known != null && known.isClassic();
      List<GroupEntry> entries = new ArrayList<>(
          known == null ? List.of() : adapter.conversion(known, ErrorCode.ILLEGAL_GROUP_STATE));
      entries.add(new OfMember(groupId, memberId, MemberState.created(context.nextEpoch(), settings)));
      context.write(entries, settings.user());
      if (converts) {
        context.changedGroups().add(groupId);
      }
      Group group = context.group(groupId);
      Ownership.member(group, memberId).renewSession(now.monotonicMs());
      return ownership.assignment(group, memberId);
    });
  }

  /** Removes a member. If auto commit is enabled, the offsets of the records delivered to the member are committed. */
  public CoordinatorResult<Boolean> delete(String groupId, String memberId, Now now) {
    return context.execute(() -> {
      Group group = context.groupOf(groupId, memberId);
      newPartitions.tryRecord(group, now);
      ownership.change(group, memberId, null, offsets.autoCommit(group, memberId, now), now);
      return true;
    });
  }

  /**
   * Replaces a member's subscription. The member immediately acquires those of its target partitions that are free. It
   * acquires the others after their owners have released them, when it polls or calls {@link #assignment}. With
   * {@link Subscription.None}, the member releases all partitions and, if auto commit is enabled, commits the records
   * delivered to it.
   */
  public CoordinatorResult<Assignment> subscribe(String groupId, String memberId, Subscription subscription, Now now) {
    return context.execute(() -> {
      Group group = context.groupOf(groupId, memberId);
      Member member = Ownership.member(group, memberId);
      member.renewSession(now.monotonicMs());
      boolean ends = subscription instanceof Subscription.None;
      if (ends) {
        newPartitions.tryRecord(group, now);
      } else {
        newPartitions.record(group, now); // the new baseline replaces the old one
      }
      MemberState state = member.state();
      if (!ends && !(state.subscription() instanceof Subscription.None)
          && state.subscription().isShared() != subscription.isShared()) {
        throw new OttlaException(ErrorCode.ILLEGAL_GROUP_STATE,
            "A consumer cannot both subscribe to topics and be assigned partitions; delete its subscription first.");
      }
      if (subscription instanceof Subscription.Pattern(String pattern)) {
        requirePattern(pattern);
      }
      List<OfOffset> commits = ends ? offsets.autoCommit(group, memberId, now) : List.of();
      MemberState subscribed = SubscriptionBaseline.taken(state.subscribed(subscription), context.topics());
      ownership.change(group, memberId, ownership.reconciled(group, memberId, subscribed, ends), commits, now);
      return ownership.assignment(group, memberId);
    });
  }

  /** Acquires the member's target partitions that have become free, and returns its assignment. */
  public CoordinatorResult<Assignment> assignment(String groupId, String memberId, Now now) {
    return context.execute(() -> {
      Group group = context.groupOf(groupId, memberId);
      Member member = Ownership.member(group, memberId);
      member.renewSession(now.monotonicMs());
      ownership.change(group, memberId, ownership.reconciled(group, memberId, member.state(), false), List.of(), now);
      return ownership.assignment(group, memberId);
    });
  }

  /** Describes a member and renews its session, because a broker sends this first for each request of the member. */
  public CoordinatorResult<MemberDescription> describe(String groupId, String memberId, Now now) {
    return context.execute(() -> {
      Member member = Ownership.member(context.groupOf(groupId, memberId), memberId);
      member.renewSession(now.monotonicMs());
      return describe(memberId, member, member.state().owned(), now);
    });
  }

  MemberDescription describe(String memberId, Member member, SortedSet<TopicIdPartition> assigned, Now now) {
    MemberState state = member.state();
    KafkaMember kafka = state.kafka();
    return new MemberDescription(memberId, state.epoch(), state.fenced(),
        AssignedTopics.without(SubscriptionBaseline.without(state.settings())), state.subscription(),
        context.named(assigned), member.silentMs(now.monotonicMs()), kafka == null ? null : kafka.client());
  }

  private static void requirePattern(String pattern) {
    try {
      TopicPattern.of(pattern);
    } catch (IllegalArgumentException e) {
      throw new OttlaException(ErrorCode.INCOMPLETE_REQUEST, String.valueOf(e.getMessage()));
    }
  }
}
