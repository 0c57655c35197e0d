package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.RecordWriter;
import io.ottla.broker.group.core.Topics.Topic;
import io.ottla.common.id.TopicIdPartition;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Caches the assignment that a group converges to. Only owned partitions are charged to {@link GroupMemory}, so the
 * cache keeps a digest of the subscriptions instead of their topics, and it is dropped when it is much larger than what
 * the members own.
 */
final class TargetAssignment {
  private static final int SMALL = 8;

  private SortedMap<String, SortedSet<TopicIdPartition>> shares = Collections.emptySortedMap();
  private int partitions;
  private @Nullable UUID digest;
  /** The topics for which the cached assignment is known to be up to date. */
  private @Nullable Topics currentFor;

  /**
   * Returns the partitions that each active member is to own.
   *
   * @param isProposal whether the subscriptions include a change that is not stored yet
   */
  Map<String, SortedSet<TopicIdPartition>> of(Topics topics, boolean isProposal,
      Supplier<SortedMap<String, MemberState>> activeMembers, Map<TopicIdPartition, String> owners) {
    if (isProposal || !topics.equals(currentFor)) {
      SortedMap<String, MemberState> members = activeMembers.get();
      SortedMap<String, List<Topic>> wanted = subscriptions(members, topics);
      String assignor = assignor(members.values().stream());
      UUID next = digest(assignor, wanted);
      if (!next.equals(digest)) {
        shares = assignor.equals(RangeAssignor.NAME) ? RangeAssignor.assign(wanted, rangeOrder(members))
            : UniformAssignor.assign(wanted, owners);
        partitions = shares.values().stream().mapToInt(Set::size).sum();
        digest = next;
      }
      currentFor = isProposal ? null : topics;
    }
    Map<String, SortedSet<TopicIdPartition>> current = shares;
    if (partitions > 0) { // an assignment without partitions is small, but as expensive to compute as any other
      trim(owners.size());
    }
    return current;
  }

  /** Returns the assignor that most members prefer. The uniform assignor wins a tie. */
  static String assignor(Stream<MemberState> members) {
    int lead = members.map(MemberState::assignor).filter(name -> !name.isEmpty())
        .mapToInt(name -> name.equals(RangeAssignor.NAME) ? 1 : -1).sum();
    return lead > 0 ? RangeAssignor.NAME : UniformAssignor.NAME;
  }

  /** Sorts static members by instance id, so that a restart, which changes the member id, keeps their ranges. */
  private static List<String> rangeOrder(SortedMap<String, MemberState> members) {
    return members.entrySet().stream()
        .sorted(Comparator.comparing(one -> Objects.requireNonNullElse(one.getValue().instanceId(), one.getKey())))
        .map(Map.Entry::getKey).toList();
  }

  /** Returns each member's subscribed topics. Members with the same subscription and user share one list. */
  private static SortedMap<String, List<Topic>> subscriptions(SortedMap<String, MemberState> members, Topics topics) {
    SortedMap<String, List<Topic>> subscriptions = new TreeMap<>();
    Map<Topic, Topic> shared = new HashMap<>(); // one object for each topic, however many members subscribe to it
    Map<List<Object>, List<Topic>> resolved = new HashMap<>();
    members.forEach((id, state) -> subscriptions.put(id,
        resolved.computeIfAbsent(state.selection(), _ -> Group
            .subscribed(state, topics).stream().map(topic -> shared.computeIfAbsent(topic, same -> same)).toList())));
    return subscriptions;
  }

  boolean isCachedFor(Topics topics) {
    return topics.equals(currentFor);
  }

  void subscriptionsChanged() {
    currentFor = null;
  }

  /** Drops the cached assignment if it far exceeds the owned partitions, as only those count toward memory limits. */
  void trim(int owned) {
    if (owned == 0 || partitions > 2 * owned + SMALL) {
      shares = Collections.emptySortedMap();
      partitions = 0;
      digest = null;
      currentFor = null;
    }
  }

  private static UUID digest(String assignor, SortedMap<String, List<Topic>> subscriptions) {
    RecordWriter members = new RecordWriter(0).text(assignor);
    subscriptions.forEach((member, topics) -> {
      RecordWriter out = new RecordWriter(0);
      out.list(topics, topic -> out.id(topic.id()).number(topic.partitions()));
      members.text(member).id(UUID.nameUUIDFromBytes(out.bytes()));
    });
    return UUID.nameUUIDFromBytes(members.bytes());
  }
}
