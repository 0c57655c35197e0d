package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.group.core.GroupEntry.OfMember;
import io.ottla.broker.group.core.GroupEntry.OfOffset;
import io.ottla.broker.group.core.GroupStore.AppendFailure;
import io.ottla.broker.group.core.Topics.Topic;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Stores the start position 0 for partitions that are newer than a group's subscription. Otherwise the policy
 * {@code latest} would skip the records that are written between the creation of a partition and the next poll.
 *
 * <p>A partition is new if a member's {@link SubscriptionBaseline} lacks it, or if this coordinator sees it added to a
 * topic in which the group had a position in every partition. The second rule covers groups that have no members at
 * that time.
 */
final class NewPartitions {
  private static final int MAX_BATCH = 1_000;

  private final CoordinatorContext context;
  private @Nullable Topics seen;
  /**
   * The groups that may lack start positions for new partitions. For each group, the value maps every topic that has
   * grown to its former partition count, provided that the group had a position in all former partitions.
   */
  private final Map<Group, Map<UUID, Integer>> pending = new HashMap<>();
  /** The groups whose start positions a memory limit has rejected. Only member requests retry them, not the timer. */
  private final Set<Group> rejected = new HashSet<>();

  NewPartitions(CoordinatorContext context) {
    this.context = context;
  }

  /** Whether the coordinator's timer should call {@link #tryRecord}. */
  boolean isDue(Group group) {
    noticeChanges();
    return pending.containsKey(group) && !rejected.contains(group);
  }

  /** Like {@link #record}, but ignores an exceeded memory limit. Used by operations that must succeed regardless. */
  void tryRecord(Group group, Now now) {
    try {
      record(group, now);
    } catch (AppendFailure e) {
      throw e;
    } catch (OttlaException e) {
      rejected.add(group);
    }
  }

  /**
   * Writes the start positions that the group lacks. This must succeed before a reset policy chooses a start position.
   *
   * @throws OttlaException if the positions exceed a memory limit
   */
  void record(Group group, Now now) {
    noticeChanges();
    Map<UUID, Integer> grown = pending.get(group);
    if (grown == null) {
      return;
    }
    Topics topics = context.topics();
    SortedSet<TopicIdPartition> added = new TreeSet<>();
    grown.forEach((id, count) -> topics.topic(id).ifPresent(topic -> addFrom(topic, count, added)));
    group.members().values().forEach(member -> addNewerThanSubscription(member.state(), topics, added));
    CommittedOffset start = new CommittedOffset(new Position(0, -1), "", now.epochMs(), true, context.metadataIndex());
    List<OfOffset> starts = added.stream().filter(partition -> context.committed(group, partition) == null)
        .map(partition -> new OfOffset(group.id(), partition, start)).toList();
    String user = group.members().isEmpty() ? group.user() : group.members().firstEntry().getValue().state().user();
    for (int from = 0; from < starts.size(); from += MAX_BATCH) {
      context.write(starts.subList(from, Math.min(starts.size(), from + MAX_BATCH)), user);
    }
    addMissingBaselines(group, topics);
    pending.remove(group);
    rejected.remove(group);
  }

  private static void addNewerThanSubscription(MemberState member, Topics topics, Set<TopicIdPartition> added) {
    SubscriptionBaseline.of(member).ifPresent(counts -> {
      if (member.subscription() instanceof Subscription.Partitions(SortedSet<TopicPartition> chosen)) {
        chosen.forEach(one -> topics.topic(one.topic())
            .filter(topic -> one.partition() >= counts.getOrDefault(topic.id(), 0)
                && one.partition() < topic.partitions())
            .ifPresent(topic -> added.add(new TopicIdPartition(topic.id(), one.partition()))));
      } else {
        Group.subscribed(member, topics).forEach(topic -> addFrom(topic, counts.getOrDefault(topic.id(), 0), added));
      }
    });
  }

  private static void addFrom(Topic topic, int first, Set<TopicIdPartition> added) {
    for (int partition = first; partition < topic.partitions(); partition++) {
      added.add(new TopicIdPartition(topic.id(), partition));
    }
  }

  /** Adds a {@link SubscriptionBaseline} to each subscription that an older coordinator stored without one. */
  private void addMissingBaselines(Group group, Topics topics) {
    for (String id : new ArrayList<>(group.members().keySet())) {
      MemberState state = Ownership.member(group, id).state();
      if (state.kafka() == null && !(state.subscription() instanceof Subscription.None)
          && SubscriptionBaseline.of(state).isEmpty()) {
        try {
          context.write(List.of(new OfMember(group.id(), id, SubscriptionBaseline.taken(state, topics))));
        } catch (AppendFailure e) {
          throw e;
        } catch (OttlaException e) {
          return; // the members keep working as before, and the next change of the topics retries
        }
      }
    }
  }

  /** Marks the groups that a topic change may affect. Must run at each change, before commits alter the groups. */
  void noticeChanges() {
    Topics before = seen;
    Topics current = context.topics();
    if (current.equals(before)) {
      return;
    }
    seen = current;
    rejected.clear();
    Map<String, Group> groups = context.store().groups();
    pending.keySet().removeIf(group -> !group.equals(groups.get(group.id())));
    for (Group group : groups.values()) {
      Map<UUID, Integer> grown = before == null ? new HashMap<>() : grownTopics(group, before, current);
      if (!grown.isEmpty() || !group.members().isEmpty()) {
        grown.putAll(pending.getOrDefault(group, Map.of()));
        pending.put(group, grown);
      }
    }
  }

  /** Returns the former partition count of each grown topic in which the group had a position in every partition. */
  private static Map<UUID, Integer> grownTopics(Group group, Topics before, Topics after) {
    Map<UUID, Integer> grown = new HashMap<>();
    for (TopicIdPartition first : group.offsets().keySet()) {
      if (first.partition() == 0) {
        UUID id = first.topicId();
        int count = before.topic(id).map(Topic::partitions).orElse(0);
        if (count > 0 && after.topic(id).map(Topic::partitions).orElse(0) > count
            && group.offsets().subMap(first, new TopicIdPartition(id, count)).values().stream()
                .filter(CommittedOffset::isPosition).count() == count) {
          grown.put(id, count);
        }
      }
    }
    return grown;
  }
}
