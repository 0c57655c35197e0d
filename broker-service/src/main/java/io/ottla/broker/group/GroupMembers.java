package io.ottla.broker.group;

import io.ottla.broker.group.GroupDescription.MemberDescription;
import io.ottla.broker.group.GroupEntry.OfMember;
import io.ottla.broker.group.GroupEntry.OfOffset;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import java.util.ArrayList;
import java.util.List;

/** Members come, subscribe and go. Part of a {@link GroupCoordinator}; its rules of use hold here. */
public final class GroupMembers {
  private final CoordinatorContext context;
  private final Ownership ownership;
  private final GroupOffsets offsets;
  private final NewPartitions newPartitions;

  GroupMembers(CoordinatorContext context, Ownership ownership, GroupOffsets offsets, NewPartitions newPartitions) {
    this.context = context;
    this.ownership = ownership;
    this.offsets = offsets;
    this.newPartitions = newPartitions;
  }

  /** Makes a member, which reads nothing yet. */
  public Answer<Assignment> create(String groupId, String memberId, MemberSettings settings, Now now) {
    return context.answer(() -> {
      CoordinatorContext.requireName(groupId);
      CoordinatorContext.requireName(memberId);
      Group known = context.store().group(groupId);
      if (known != null && known.members().containsKey(memberId)) {
        throw new OttlaException(ErrorCode.MEMBER_EXISTS,
            "The group has a consumer instance of this name; it was last heard of "
                + Ownership.member(known, memberId).silentMs(now.monotonicMs()) / 1_000 + " s ago.");
      }
      int maxMembers = context.settings().maxMembers();
      if (known != null && known.members().size() >= maxMembers) {
        throw new OttlaException(ErrorCode.ILLEGAL_GROUP_STATE, "A group has at most " + maxMembers + " members.");
      }
      context.write(List.of(new OfMember(groupId, memberId, MemberState.created(context.nextEpoch(), settings))));
      Group group = context.group(groupId);
      Ownership.member(group, memberId).heard(now.monotonicMs());
      return ownership.assignment(group, memberId);
    });
  }

  /** Removes a member. With auto commit, what was delivered to it is committed. */
  public Answer<Boolean> delete(String groupId, String memberId, Now now) {
    return context.answer(() -> {
      Group group = context.groupOf(groupId, memberId);
      newPartitions.tryRecord(group, now);
      ownership.change(group, memberId, null, offsets.autoCommit(group, memberId, now), now);
      return true;
    });
  }

  /**
   * Replaces what a member reads. It gets at once what is free; what others hold it gets as they give it up, with its
   * polls or with {@link #assignment}. With {@link Subscription.None} it gives up all; with auto commit, what was
   * delivered to it is then committed.
   */
  public Answer<Assignment> subscribe(String groupId, String memberId, Subscription subscription, Now now) {
    return context.answer(() -> {
      Group group = context.groupOf(groupId, memberId);
      Member member = Ownership.member(group, memberId);
      member.heard(now.monotonicMs());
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
            "A consumer either subscribes to topics or is assigned partitions; delete its subscription first.");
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

  /** What a member reads, after it has taken what has come free for it. */
  public Answer<Assignment> assignment(String groupId, String memberId, Now now) {
    return context.answer(() -> {
      Group group = context.groupOf(groupId, memberId);
      Member member = Ownership.member(group, memberId);
      member.heard(now.monotonicMs());
      ownership.change(group, memberId, ownership.reconciled(group, memberId, member.state(), false), List.of(), now);
      return ownership.assignment(group, memberId);
    });
  }

  /** A member with its settings. That counts as a call of the member: whoever answers one asks this first. */
  public Answer<MemberDescription> describe(String groupId, String memberId, Now now) {
    return context.answer(() -> {
      Member member = Ownership.member(context.groupOf(groupId, memberId), memberId);
      member.heard(now.monotonicMs());
      return describe(memberId, member, now);
    });
  }

  MemberDescription describe(String memberId, Member member, Now now) {
    MemberState state = member.state();
    List<TopicPartition> assigned = new ArrayList<>();
    for (TopicIdPartition partition : state.owned()) {
      context.topics().topic(partition.topicId())
          .ifPresent(topic -> assigned.add(new TopicPartition(topic.name(), partition.partition())));
    }
    return new MemberDescription(memberId, state.epoch(), state.fenced(),
        SubscriptionBaseline.without(state.settings()), state.subscription(),
        assigned.stream().sorted().toList(), member.silentMs(now.monotonicMs()));
  }

  private static void requirePattern(String pattern) {
    try {
      TopicPattern.of(pattern);
    } catch (IllegalArgumentException e) {
      throw new OttlaException(ErrorCode.INCOMPLETE_REQUEST, String.valueOf(e.getMessage()));
    }
  }
}
