package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.group.core.ClassicMessages.Sender;
import io.ottla.broker.group.core.GroupEntry.OfOffset;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The offset operations of Kafka clients on a {@link GroupCoordinator}, whose threading and lifecycle rules apply. They
 * use the same offsets as {@link GroupOffsets}, but follow Kafka's rules: a commit is fenced by the generation or
 * member epoch instead of by ownership, and each partition has its own result.
 */
public final class KafkaOffsets {
  /** All fetches confirm with the same key, so that clients cannot grow the compacted topic. */
  private static final String CONFIRMATION_GROUP = "-";

  private final CoordinatorContext context;
  private final KafkaMembers members;
  private final ClassicRebalance rebalance;
  private final NewPartitions newPartitions;
  private final TransactionalOffsets transactions;

  KafkaOffsets(CoordinatorContext context, KafkaMembers members, ClassicRebalance rebalance,
      NewPartitions newPartitions,
      TransactionalOffsets transactions) {
    this.context = context;
    this.members = members;
    this.rebalance = rebalance;
    this.newPartitions = newPartitions;
    this.transactions = transactions;
  }

  /**
   * Commits offsets, and returns the errors of the partitions that were left out. A negative offset is stored for
   * {@link #fetch}, because some clients tell -1 (latest) from -2 (earliest). Other readers see no offset.
   *
   * @param connection the number of the request's connection; see {@link CommitFence}
   * @param user the authenticated user to charge, or null
   */
  public CoordinatorResult<Map<TopicPartition, ErrorCode>> commit(Sender sender, long connection,
      List<OffsetCommit> offsets, @Nullable String user, Now now) {
    return context.execute(() -> {
      CoordinatorContext.requireName(sender.group());
      Group group = members.groupOrEmpty(sender.group());
      Map<TopicPartition, ErrorCode> errors = new HashMap<>();
      Collection<OfOffset> valid = valid(group, offsets, errors, now);
      Member member = sender.generation() >= 0 || group.isActive() ? requireCurrent(group, sender, valid, now) : null;
      List<OfOffset> commits = withoutStale(group, member, valid, errors, now);
      if (member != null) {
        member.admitCommit(connection, commits.stream().anyMatch(commit -> rewinds(group, commit)));
      }
      context.write(group.pending().supersededBy(commits), user);
      return errors;
    });
  }

  private static boolean rewinds(Group group, OfOffset commit) {
    CommittedOffset before = group.offsets().get(commit.partition());
    CommittedOffset after = commit.offset();
    return before != null && (after == null || after.position().offset() < before.position().offset());
  }

  /**
   * Stages offsets in a transaction, and returns the errors of the partitions that were left out. As in Kafka, a sender
   * that identifies no member is accepted even if the group has members, and a member need not have its assignment yet.
   *
   * @param user the authenticated user to charge, or null
   */
  public CoordinatorResult<Map<TopicPartition, ErrorCode>> stage(Sender sender, VerifiedTransaction transaction,
      List<OffsetCommit> offsets, @Nullable String user, Now now) {
    return context.execute(() -> {
      transactions.requireOngoing(transaction);
      Group group = members.groupOrEmpty(sender.group());
      boolean namesMember = !sender.memberId().isEmpty() || sender.instanceId() != null;
      Map<TopicPartition, ErrorCode> errors = new HashMap<>();
      Collection<OfOffset> valid = valid(group, offsets, errors, now);
      Member member =
          sender.generation() >= 0 || (namesMember && group.isActive()) ? requireMember(group, sender, valid) : null;
      transactions.stage(transaction, withoutStale(group, member, valid, errors, now), user);
      return errors;
    });
  }

  /** Returns the last offset of each partition, and adds the invalid ones to {@code errors}. */
  private Collection<OfOffset> valid(Group group, List<OffsetCommit> offsets, Map<TopicPartition, ErrorCode> errors,
      Now now) {
    SortedMap<TopicIdPartition, OfOffset> commits = new TreeMap<>();
    for (OffsetCommit offset : offsets) {
      TopicIdPartition id = find(offset.partition());
      if (id == null) {
        errors.put(offset.partition(), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
      } else if (offset.metadata().length() > GroupOffsets.MAX_METADATA) {
        errors.put(offset.partition(), ErrorCode.OFFSET_METADATA_TOO_LARGE);
      } else {
        commits.put(id, new OfOffset(group.id(), id,
            new CommittedOffset(offset.position(), offset.metadata(), now.epochMs(), false, context.metadataIndex())));
      }
    }
    return commits.values();
  }

  /**
   * Returns the commits without the {@link StalePositions}, which it adds to {@code errors}. ILLEGAL_GENERATION is not
   * retriable, aborts a transaction, and makes most classic clients drop their positions. For the other clients, the
   * group rebalances. Offsets up to 0 skip no records, and a client keeps its old epoch when it resets to offset 0.
   */
  private List<OfOffset> withoutStale(Group group, @Nullable Member member, Collection<OfOffset> commits,
      Map<TopicPartition, ErrorCode> errors, Now now) {
    MemberState state = member == null ? null : member.state();
    List<OfOffset> current = new ArrayList<>();
    for (OfOffset commit : commits) {
      Topics.Topic topic = context.topics().topic(commit.partition().topicId()).orElseThrow();
      int partition = commit.partition().partition();
      Position position = Objects.requireNonNull(commit.offset()).position();
      if (position.offset() <= 0 || !context.isStale(group, state, topic, partition, position)) {
        current.add(commit);
        continue;
      }
      errors.put(new TopicPartition(topic.name(), partition), ErrorCode.ILLEGAL_GENERATION);
      if (state != null && group.isClassic() && StalePositions.mayConsumePredecessor(group, state, topic, partition)) {
        rebalance.start(group, now);
      }
    }
    return current;
  }

  private static boolean hasOffset(Group group, TopicIdPartition partition) {
    return group.offsets().containsKey(partition) || group.pending().has(partition);
  }

  private Member requireMember(Group group, Sender sender, Collection<OfOffset> commits) {
    if (group.hasNothing()) {
      throw ErrorCode.GROUP_ID_NOT_FOUND.exception("Consumer group not found.");
    }
    Member member = KafkaMembers.require(group, sender.memberId(), sender.instanceId());
    requireEpoch(group, member, sender.generation(), commits);
    return member;
  }

  private Member requireCurrent(Group group, Sender sender, Collection<OfOffset> commits, Now now) {
    Member member = requireMember(group, sender, commits);
    if (group.isClassic()) {
      if (group.requireKafka().phase() == GroupDescription.Phase.COMPLETING) {
        throw ClassicRebalance.inProgress();
      }
      member.renewSession(now.monotonicMs());
    }
    return member;
  }

  /** An earlier epoch of a KIP-848 member is valid for the partitions that it has owned ever since (KIP-1251). */
  private void requireEpoch(Group group, Member member, int given, Collection<OfOffset> commits) {
    int current = group.epochOf(member);
    MemberState state = member.state();
    boolean isValid = context.isCurrentEpoch(given, current) || (!state.isClassic() && given > 0 && given < current
        && commits.stream().allMatch(commit -> context.hasOwnedSince(state, commit.partition(), given)));
    if (!isValid) {
      throw state.isClassic()
          ? ClassicGroups.illegalGeneration(given, current)
          : ErrorCode.STALE_MEMBER_EPOCH.exception("The request has epoch " + given + ", but the member has " + current
              + ". Retry after the next heartbeat.");
    }
  }

  /**
   * Returns a group's offsets. They include its start positions, because a member that takes over a partition from an
   * HTTP consumer would otherwise apply its reset policy and could skip records.
   *
   * <p>Unlike Kafka, this method does not check the membership of the sender. The Java consumer throws that error from
   * {@code poll}, which would end an application whose session expired while it was fetching its offsets. The next
   * heartbeat fences such a member, and its commits are rejected.
   *
   * @param wanted null for all partitions
   */
  public CoordinatorResult<SortedMap<TopicPartition, CommittedOffset>> fetch(String groupId,
      @Nullable Collection<TopicPartition> wanted, Now now) {
    return context.execute(() -> offsets(groupId, wanted, now));
  }

  private SortedMap<TopicPartition, CommittedOffset> offsets(String groupId,
      @Nullable Collection<TopicPartition> wanted, Now now) {
    Group group = members.groupOrEmpty(groupId);
    if (newPartitions.isDue(group)) {
      newPartitions.tryRecord(group, now);
    }
    SortedMap<TopicPartition, CommittedOffset> found = new TreeMap<>();
    for (TopicPartition partition : wanted == null ? context.named(group.offsets().keySet()) : wanted) {
      TopicIdPartition id = find(partition);
      CommittedOffset offset = id == null ? null : group.offsets().get(id);
      if (offset != null) {
        found.put(partition, offset);
      }
    }
    return found;
  }

  /** @param unstable the partitions that have a pending offset, whether or not they are in {@code found} */
  public record Fetched(SortedMap<TopicPartition, CommittedOffset> found, SortedSet<TopicPartition> unstable) {}

  /**
   * Like {@link #fetch}, and also returns the partitions whose offsets an open transaction may still change. The result
   * depends on a new record: a replaced coordinator can still have a valid lease, and its outdated offset would make an
   * exactly-once application process records twice.
   */
  public CoordinatorResult<Fetched> fetchStable(String groupId, @Nullable Collection<TopicPartition> wanted, Now now) {
    return context.execute(() -> {
      SortedMap<TopicPartition, CommittedOffset> found = offsets(groupId, wanted, now);
      transactions.confirmLeadership(CONFIRMATION_GROUP, 0);
      SortedSet<TopicPartition> unstable = new TreeSet<>(context.named(
          members.groupOrEmpty(groupId).pending().all().stream().map(GroupEntry.OfPending::partition).toList()));
      if (wanted != null && !unstable.isEmpty()) {
        unstable.retainAll(new HashSet<>(wanted));
      }
      return new Fetched(found, unstable);
    });
  }

  /** Deletes offsets in topics that no member reads, and returns the errors of the other partitions. */
  public CoordinatorResult<Map<TopicPartition, ErrorCode>> delete(String groupId,
      Collection<TopicPartition> partitions) {
    return context.execute(() -> {
      Group group = context.group(groupId);
      if (group.isClassic() && group.isActive()
          && !group.requireKafka().protocolType().equals(ConsumerEmbedding.PROTOCOL_TYPE)) {
        throw ErrorCode.NON_EMPTY_GROUP.exception("The group has members whose topics are unknown. Stop them first.");
      }
      Set<String> read = group.readers(context.topics()).keySet();
      Map<TopicPartition, ErrorCode> errors = new HashMap<>();
      List<OfOffset> removals = new ArrayList<>();
      for (TopicPartition partition : partitions) {
        TopicIdPartition id = find(partition);
        if (id == null) {
          errors.put(partition, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        } else if (read.contains(partition.topic())) {
          errors.put(partition, ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC);
        } else if (hasOffset(group, id)) {
          removals.add(new OfOffset(groupId, id, null));
        }
      }
      context.write(group.pending().supersededBy(removals));
      return errors;
    });
  }

  private @Nullable TopicIdPartition find(TopicPartition partition) {
    return context.topics().topic(partition.topic())
        .filter(topic -> partition.partition() >= 0 && partition.partition() < topic.partitions())
        .map(topic -> new TopicIdPartition(topic.id(), partition.partition())).orElse(null);
  }
}
