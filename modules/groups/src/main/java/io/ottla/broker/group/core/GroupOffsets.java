package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.group.core.GroupEntry.OfOffset;
import io.ottla.broker.group.core.GroupEntry.OfPending;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The offset commit and fetch operations of a {@link GroupCoordinator}, whose threading and lifecycle rules apply. */
public final class GroupOffsets {
  static final int MAX_METADATA = 4_096;
  private static final long MIRRORED_REWRITE_MS = 3_600_000;

  private final CoordinatorContext context;
  private final Ownership ownership;
  private final MemberSessions sessions;
  private final NewPartitions newPartitions;
  private final TransactionalOffsets transactions;

  GroupOffsets(CoordinatorContext context, Ownership ownership, MemberSessions sessions, NewPartitions newPartitions,
      TransactionalOffsets transactions) {
    this.context = context;
    this.ownership = ownership;
    this.sessions = sessions;
    this.newPartitions = newPartitions;
    this.transactions = transactions;
  }

  /**
   * Commits offsets for partitions that the member owns.
   *
   * @param epoch the member epoch, if the client specifies it
   */
  public CoordinatorResult<Boolean> commit(String groupId, String memberId, OptionalLong epoch,
      List<OffsetCommit> offsets,
      Now now) {
    return context.execute(() -> {
      Group group = context.groupOf(groupId, memberId);
      MemberState state = current(group, memberId, epoch, now);
      List<OfOffset> commits = new ArrayList<>();
      AssignedTopics history = AssignedTopics.of(state);
      for (OffsetCommit offset : offsets) {
        commits.add(commitOf(group, resolveOwned(group, memberId, history, offset), offset, now));
      }
      ownership.change(group, memberId, withoutSeeks(state, commits), commits, now);
      return true;
    });
  }

  /**
   * Commits the member's current positions, which reflect its seeks and the deliveries that {@link MemberPolls#confirm}
   * has confirmed.
   */
  public CoordinatorResult<Boolean> commitDelivered(String groupId, String memberId, OptionalLong epoch, Now now) {
    return context.execute(() -> {
      Group group = context.groupOf(groupId, memberId);
      MemberState state = current(group, memberId, epoch, now);
      if (state.fenced()) {
        throw fenced();
      }
      List<OfOffset> commits = delivered(group, memberId, now);
      commits.forEach(commit -> group.pending().requireStable(commit.partition(), context.topics()));
      ownership.change(group, memberId, withoutSeeks(state, commits), commits, now);
      return true;
    });
  }

  /**
   * Commits offsets without acting as a member. This is allowed only while the group has no active subscribers.
   *
   * @param user the authenticated user to charge, who may hold at most half of the memory for offsets, or null
   */
  public CoordinatorResult<Boolean> commitForGroup(String groupId, List<OffsetCommit> offsets, @Nullable String user,
      Now now) {
    return context.execute(() -> {
      CoordinatorContext.requireName(groupId);
      Group known = context.store().group(groupId);
      Group group = known == null ? new Group(groupId) : known;
      requireNoMembers(group);
      List<OfOffset> commits = new ArrayList<>();
      for (OffsetCommit offset : offsets) {
        commits.add(commitOf(group, resolve(offset), offset, now));
      }
      context.write(group.pending().supersededBy(commits), user);
      return true;
    });
  }

  /**
   * Commits the offsets that a mirror has copied. They replace an earlier copy, so that a reset in the source
   * propagates, but never lower a client's commit. An unchanged offset is written hourly, so that it does not expire.
   * A group with members is unchanged, and rejects the request if one of its offsets is lower.
   */
  public CoordinatorResult<Boolean> commitMirrored(String groupId, List<OffsetCommit> offsets, Now now) {
    return context.execute(() -> {
      CoordinatorContext.requireName(groupId);
      Group known = context.store().group(groupId);
      Group group = known == null ? new Group(groupId) : known;
      List<OfOffset> commits = new ArrayList<>();
      for (OffsetCommit offset : offsets) {
        TopicIdPartition partition = resolve(offset);
        if (!context.topics().isMirrored(partition.topicId())) {
          throw ErrorCode.MIRROR_CONFLICT.exception("Topic " + offset.partition().topic() + " is not a mirror topic.");
        }
        CommittedOffset stored = context.committed(group, partition);
        boolean raises = stored == null || stored.position().offset() < offset.position().offset();
        if (raises) {
          requireNoMembers(group);
        }
        if (raises || (!group.isActive() && isReplacedByCopy(Objects.requireNonNull(stored), offset, now))) {
          requireMetadataFits(offset);
          commits.add(new OfOffset(groupId, partition,
              new CommittedOffset(CoordinatorContext.requireOffset(offset.position()), offset.metadata(),
                  now.epochMs(), false, context.metadataIndex(), CommittedOffset.IN_USE, true)));
        }
      }
      if (!commits.isEmpty()) {
        context.write(group.pending().supersededBy(commits), null);
      }
      return true;
    });
  }

  private static boolean isReplacedByCopy(CommittedOffset stored, OffsetCommit copy, Now now) {
    return stored.isStart() || (stored.isMirrored() && (!stored.position().equals(copy.position())
        || !stored.metadata().equals(copy.metadata())
        || now.epochMs() - stored.committedAtMs() >= MIRRORED_REWRITE_MS));
  }

  /**
   * Stages the offsets of an atomic write, all or none. With a member, the rules of {@link #commit} apply, and
   * otherwise those of {@link #commitForGroup}. The expected offsets must match exactly. A partition that has another
   * producer's pending offset fails the request with CONCURRENT_TRANSACTIONS.
   *
   * @param user the authenticated user to charge, or null
   */
  public CoordinatorResult<Boolean> stage(String groupId, @Nullable String memberId, VerifiedTransaction transaction,
      List<OffsetCommit> offsets, @Nullable String user, Now now) {
    return context.execute(() -> {
      transactions.requireOngoing(transaction);
      Group known = memberId == null ? context.store().group(groupId) : context.groupOf(groupId, memberId);
      Group group = known == null ? new Group(groupId) : known;
      MemberState state = memberId == null ? null : current(group, memberId, OptionalLong.empty(), now);
      if (state == null) {
        requireNoMembers(group);
      } else if (state.settings().autoCommit()) {
        throw new OttlaException(ErrorCode.ILLEGAL_GROUP_STATE, "Consumer '" + memberId + "' commits automatically, "
            + "which would skip the records of a failed transaction. Create it with \"auto.commit.enable\": false.");
      }
      SortedMap<TopicIdPartition, OfOffset> commits = new TreeMap<>();
      AssignedTopics history = state == null ? null : AssignedTopics.of(state);
      for (OffsetCommit offset : offsets) {
        TopicIdPartition partition = memberId == null || history == null ? resolve(offset)
            : resolveOwned(group, memberId, history, offset);
        if (group.pending().in(partition).stream().anyMatch(other -> other.producerId() != transaction.producerId())) {
          group.pending().markAwaited();
          throw ErrorCode.CONCURRENT_TRANSACTIONS.exception("Another open transaction commits an offset of group '"
              + groupId + "' in partition " + offset.partition() + ". Retry the request after it has ended.");
        }
        offset.requireExactlyExpected(context.committed(group, partition));
        commits.put(partition, entryOf(group, partition, offset, now));
      }
      transactions.stage(transaction, commits.values(), user);
      return true;
    });
  }

  /** Deletes a group's commits and start positions in one topic, unless a consumer of the group reads that topic. */
  public CoordinatorResult<Boolean> deleteInTopic(String groupId, String topic) {
    return context.execute(() -> {
      Group group = context.group(groupId);
      UUID topicId = context.resolve(new TopicPartition(topic, 0)).topicId();
      String reader = group.readers(context.topics()).get(topic);
      if (reader != null) {
        throw new OttlaException(ErrorCode.ILLEGAL_GROUP_STATE, "Cannot delete the offsets of group '" + groupId
            + "' in topic '" + topic + "': consumer '" + reader + "' reads that topic. Unsubscribe it first.");
      }
      List<GroupEntry> removals = new ArrayList<>();
      group.offsets().keySet().stream().filter(partition -> partition.topicId().equals(topicId))
          .forEach(partition -> removals.add(new OfOffset(groupId, partition, null)));
      boolean noneLeft = removals.size() == group.offsets().size();
      removals.addAll(group.pending().removals(entry -> entry.partition().topicId().equals(topicId)));
      if (noneLeft && group.emptiedAtMs() != null && group.kafka() == null) {
        removals.add(new GroupEntry.Emptied(groupId, null));
      }
      context.write(removals);
      return true;
    });
  }

  /**
   * Returns the result of {@link #committed} once the offsets that are pending now have been committed or dropped.
   * Offsets that are staged later do not delay it, so it also completes in a group that always has an open transaction.
   *
   * @param waitMs how long to wait before the operation fails with UNSTABLE_OFFSET_COMMIT
   */
  public CoordinatorResult<Progress<SortedMap<TopicPartition, CommittedOffset>>> stable(String groupId, long waitMs,
      Now now) {
    return stable(groupId, context.nextEpoch(), now.monotonicMs() + waitMs, now);
  }

  private CoordinatorResult<Progress<SortedMap<TopicPartition, CommittedOffset>>> stable(String groupId,
      long beforeOrder, long deadlineMs, Now now) {
    return context.execute(() -> {
      Group group = context.store().group(groupId);
      OfPending open = group == null ? null
          : group.pending().all().stream().filter(one -> one.value().order() < beforeOrder).findAny().orElse(null);
      if (group == null || open == null) {
        return new Progress.Done<>(offsets(group, false));
      }
      if (now.monotonicMs() >= deadlineMs) {
        throw ErrorCode.UNSTABLE_OFFSET_COMMIT.exception("An open transaction may still change the offsets of group '"
            + groupId + "'. Retry the request after the transaction has ended.");
      }
      group.pending().markAwaited();
      return new Progress.Waiting<>(later -> stable(groupId, beforeOrder, deadlineMs, later));
    });
  }

  /**
   * Returns a group's committed offsets in existing topics, or an empty map for an unknown group. Pending offsets are
   * ignored.
   */
  public CoordinatorResult<SortedMap<TopicPartition, CommittedOffset>> committed(String groupId) {
    return context.execute(() -> offsets(context.store().group(groupId), false));
  }

  /** Returns the committed offsets that a mirror has copied, and that no client has replaced. */
  public CoordinatorResult<SortedMap<TopicPartition, CommittedOffset>> mirrored(String groupId) {
    return committed(groupId).map(offsets -> {
      offsets.values().removeIf(offset -> !offset.isMirrored());
      return offsets;
    });
  }

  /**
   * Returns a group's commits and, for partitions without a commit, the positions at which it starts reading. Backups
   * store this result, so the method first writes any missing start positions of newly added partitions.
   */
  public CoordinatorResult<SortedMap<TopicPartition, CommittedOffset>> positions(String groupId, Now now) {
    return context.execute(() -> {
      Group group = context.store().group(groupId);
      if (group != null && newPartitions.isDue(group)) {
        newPartitions.tryRecord(group, now);
      }
      return offsets(group, true);
    });
  }

  private SortedMap<TopicPartition, CommittedOffset> offsets(@Nullable Group group, boolean withStarts) {
    SortedMap<TopicPartition, CommittedOffset> found = new TreeMap<>();
    if (group != null) {
      group.offsets().forEach((partition, offset) -> {
        if (offset.isPosition() && (withStarts || !offset.isStart())) {
          context.topics().topic(partition.topicId())
              .ifPresent(topic -> found.put(new TopicPartition(topic.name(), partition.partition()), offset));
        }
      });
    }
    return found;
  }

  /**
   * Returns the offsets that auto commit stores for a member's delivered records; empty if it does not apply. It skips
   * partitions with a pending offset, which the commit would supersede.
   */
  List<OfOffset> autoCommit(Group group, String memberId, Now now) {
    MemberState state = Ownership.member(group, memberId).state();
    boolean mayCommit = state.settings().autoCommit() && !state.fenced()
        && (state.subscription().isShared() || !group.isActive());
    return mayCommit
        ? delivered(group, memberId, now).stream().filter(one -> !group.pending().has(one.partition())).toList()
        : List.of();
  }

  /** Returns the state without the seeks in the committed partitions, because a commit supersedes a seek. */
  static MemberState withoutSeeks(MemberState state, List<OfOffset> commits) {
    if (state.seeks().isEmpty()) {
      return state;
    }
    SortedMap<TopicIdPartition, Position> seeks = new TreeMap<>(state.seeks());
    commits.forEach(commit -> seeks.remove(commit.partition()));
    return state.seeking(seeks);
  }

  private List<OfOffset> delivered(Group group, String memberId, Now now) {
    Member member = Ownership.member(group, memberId);
    List<OfOffset> commits = new ArrayList<>();
    for (TopicIdPartition partition : member.state().owned()) {
      Position position = ownership.position(group, member, partition);
      CommittedOffset committed = context.committed(group, partition);
      boolean known = committed != null && committed.position().equals(position)
          && !member.state().seeks().containsKey(partition); // a commit is needed to clear the seek
      if (position != null && !known) {
        commits.add(new OfOffset(group.id(), partition,
            new CommittedOffset(position, "", now.epochMs(), false, context.metadataIndex())));
      }
    }
    return commits;
  }

  private MemberState current(Group group, String memberId, OptionalLong epoch, Now now) {
    Member member = Ownership.member(group, memberId);
    member.renewSession(now.monotonicMs());
    sessions.resume(group, memberId, now);
    MemberState state = member.state();
    if (epoch.isPresent() && epoch.getAsLong() != state.epoch()) {
      throw new OttlaException(ErrorCode.ILLEGAL_GROUP_STATE,
          "The group has rebalanced: the consumer's assignment has changed.");
    }
    if (state.subscription() instanceof Subscription.Partitions) {
      requireNoMembers(group);
    }
    return state;
  }

  /** Resolves the partition of a commit, and fails if the commit is for another topic id. */
  private TopicIdPartition resolve(OffsetCommit offset) {
    TopicIdPartition partition = context.resolve(offset.partition());
    if (offset.topicId() != null && !offset.topicId().equals(partition.topicId())) {
      // Clients take the error code of UNKNOWN_TOPIC_ID to mean that their consumer no longer exists.
      throw ErrorCode.ILLEGAL_GROUP_STATE.exception("The commit is for topic id " + offset.topicId() + ", but topic '"
          + offset.partition().topic() + "' has id " + partition.topicId() + ". The topic was deleted and re-created. "
          + "Nothing was committed. Discard the offsets of the deleted topic.");
    }
    return partition;
  }

  /**
   * Resolves the partition of a member's commit. A member that was assigned an earlier topic with the same name may
   * still hold offsets of that topic, so it cannot move the group beyond its own position in the current topic.
   */
  private TopicIdPartition resolveOwned(Group group, String memberId, AssignedTopics history, OffsetCommit offset) {
    TopicIdPartition partition = resolve(offset);
    Member member = Ownership.member(group, memberId);
    String topic = offset.partition().topic();
    boolean isAmbiguous = context.mayBeOfPredecessor(history, topic, partition.topicId());
    if (!context.mayCommit(member.state(), partition)) {
      throw notAssigned(member.state(), offset.partition(), isAmbiguous);
    }
    if (isAmbiguous) {
      Position own = ownership.position(group, member, partition);
      CommittedOffset committed = context.committed(group, partition);
      long reached = Math.max(own == null ? 0 : own.offset(), committed == null ? 0 : committed.position().offset());
      if (offset.position().offset() > reached) {
        throw ErrorCode.ILLEGAL_GROUP_STATE.exception("Cannot commit offset " + offset.position().offset()
            + " in partition " + offset.partition() + ", where the consumer has only reached offset " + reached
            + ". The offset may belong to an earlier topic '" + topic + "' that was deleted and re-created. "
            + "Nothing was committed. Poll again, or seek to the offset before you commit it.");
      }
    }
    return partition;
  }

  private static void requireNoMembers(Group group) {
    if (group.isActive()) {
      throw new OttlaException(ErrorCode.ILLEGAL_GROUP_STATE,
          "The group has active subscribers, and only they may commit offsets.");
    }
  }

  private static OttlaException notAssigned(MemberState state, TopicPartition partition, boolean isRecreated) {
    return state.fenced()
        ? fenced()
        : new OttlaException(ErrorCode.ILLEGAL_GROUP_STATE, "No current assignment for partition " + partition + "."
            + (isRecreated ? " The topic may have been deleted and re-created since the consumer's last poll." : ""));
  }

  private static OttlaException fenced() {
    return new OttlaException(ErrorCode.ILLEGAL_GROUP_STATE,
        "The group has rebalanced: the consumer was silent for too long, and its partitions went to others.");
  }

  private OfOffset commitOf(Group group, TopicIdPartition partition, OffsetCommit offset, Now now) {
    OfOffset entry = entryOf(group, partition, offset, now);
    if (offset.expected() != null) {
      group.pending().requireStable(partition, context.topics());
    }
    offset.requireExpected(context.committed(group, partition));
    return entry;
  }

  private static void requireMetadataFits(OffsetCommit offset) {
    if (offset.metadata().length() > MAX_METADATA) {
      throw new OttlaException(ErrorCode.RECORD_TOO_LARGE,
          "Offset metadata must not exceed " + MAX_METADATA + " characters.");
    }
  }

  private OfOffset entryOf(Group group, TopicIdPartition partition, OffsetCommit offset, Now now) {
    requireMetadataFits(offset);
    return new OfOffset(group.id(), partition, new CommittedOffset(
        CoordinatorContext.requireOffset(offset.position()), offset.metadata(), now.epochMs(), offset.start(),
        context.metadataIndex()));
  }
}
