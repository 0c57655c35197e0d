package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.group.core.Assignment.Part;
import io.ottla.broker.group.core.GroupEntry.Emptied;
import io.ottla.broker.group.core.GroupEntry.OfMember;
import io.ottla.broker.group.core.GroupEntry.OfOffset;
import io.ottla.broker.group.core.Topics.Topic;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Tracks which member owns each partition, and reconciles each member with its target assignment. */
final class Ownership {
  private final CoordinatorContext context;

  Ownership(CoordinatorContext context) {
    this.context = context;
  }

  /**
   * Returns the member's state after it has acquired those of its target partitions that are free.
   *
   * @param releases whether the member also releases the partitions that are moving to other members. This is allowed
   *     only when it has processed all records delivered to it
   */
  MemberState reconciled(Group group, String memberId, MemberState state, boolean releases) {
    Topics topics = context.topics();
    SortedSet<TopicIdPartition> next = new TreeSet<>(group.target(memberId, state, topics));
    if (state.subscription().isShared()) {
      next.removeIf(partition -> !context.isFree(group, memberId, partition));
    }
    if (!releases && state.isActive() && !state.owned().isEmpty()) {
      for (Topic topic : Group.subscribed(state, topics)) {
        next.addAll(state.owned().subSet(new TopicIdPartition(topic.id(), 0),
            new TopicIdPartition(topic.id(), topic.partitions())));
      }
    }
    return next.equals(state.owned())
        ? state
        : state.owning(next, context.nextEpoch(), context.metadataIndex());
  }

  /**
   * Writes a member's new state together with the given offsets. A commit, unlike a start position, supersedes the
   * pending offsets of its partition. A null state removes the member.
   */
  void change(Group group, String memberId, @Nullable MemberState next, List<OfOffset> commits, Now now) {
    String user = member(group, memberId).state().user();
    change(group, memberId, next, commits, now, entries -> context.write(entries, user));
  }

  /** Fences a member that has timed out, or removes it if {@code next} is null. Memory limits do not apply. */
  void expire(Group group, String memberId, @Nullable MemberState next, Now now) {
    change(group, memberId, next, List.of(), now, context::writeOwn);
  }

  private void change(Group group, String memberId, @Nullable MemberState next, List<OfOffset> commits, Now now,
      Consumer<List<GroupEntry>> write) {
    MemberState before = member(group, memberId).state();
    List<GroupEntry> entries = new ArrayList<>(commits.stream().filter(OfOffset::isStart).toList());
    entries.addAll(group.pending().supersededBy(commits.stream().filter(commit -> !commit.isStart()).toList()));
    if (!before.equals(next)) {
      entries.add(new OfMember(group.id(), memberId,
          next == null ? null : AssignedTopics.recorded(before, next, context.topics())));
      if (next == null && group.members().size() == 1
          && !(group.offsets().isEmpty() && group.pending().isEmpty() && commits.isEmpty() && group.kafka() == null)) {
        entries.add(new Emptied(group.id(), now.epochMs()));
      }
    }
    write.accept(entries);
    if (next == null || !next.owned().equals(before.owned()) || !Group.sameActiveSubscription(before, next)) {
      context.changedGroups().add(group.id());
    }
  }

  Assignment assignment(Group group, String memberId) {
    Member member = member(group, memberId);
    List<Part> parts = new ArrayList<>();
    for (TopicIdPartition partition : member.state().owned()) {
      context.topics().topic(partition.topicId())
          .ifPresent(topic -> parts.add(new Part(partition, topic.name(), position(group, member, partition))));
    }
    return new Assignment(member.state().epoch(), isAtTarget(group, memberId, member.state()), parts);
  }

  /** Returns the assignment for a poll, which lacks the partitions that are {@linkplain #isUnstable unstable}. */
  Assignment readable(Group group, String memberId) {
    Assignment all = assignment(group, memberId);
    if (group.pending().isEmpty()) {
      return all;
    }
    Member member = member(group, memberId);
    List<Part> parts = new ArrayList<>();
    for (Part part : all.parts()) {
      if (isUnstable(group, member, part.id())) {
        member.withhold(part.id());
        group.pending().markAwaited();
      } else {
        parts.add(part);
      }
    }
    return new Assignment(all.epoch(), all.complete() && parts.size() == all.parts().size(), parts);
  }

  /**
   * Returns whether the end of a transaction may still move the member's position, so that it must not read yet. This
   * is not the case if the member itself has already read up to the pending offset.
   */
  static boolean isUnstable(Group group, Member member, TopicIdPartition partition) {
    Position own = member.position(partition);
    return group.pending().in(partition).stream()
        .anyMatch(entry -> own == null || own.offset() < entry.value().offset().position().offset());
  }

  /** Returns whether the member owns exactly its target assignment. */
  boolean isAtTarget(Group group, String memberId, MemberState state) {
    return state.owned().equals(group.target(memberId, state, context.topics()));
  }

  /** Returns where the member continues reading in a partition, or null if its reset policy must decide. */
  @Nullable
  Position position(Group group, Member member, TopicIdPartition partition) {
    Position position = member.position(partition);
    if (position == null) {
      position = member.state().seeks().get(partition);
    }
    CommittedOffset committed = position == null ? context.committed(group, partition) : null;
    return committed == null ? position : committed.position();
  }

  static Member member(Group group, String memberId) {
    Member member = group.members().get(memberId);
    if (member == null) {
      throw new OttlaException(ErrorCode.UNKNOWN_MEMBER_ID, "Consumer instance not found.");
    }
    return member;
  }
}
