package io.ottla.broker.group;

import io.ottla.broker.group.Topics.Topic;
import io.ottla.common.id.TopicIdPartition;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.UUID;
import java.util.function.Supplier;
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
   * Returns the partitions that a member is to own.
   *
   * @param isProposal whether the subscriptions include a change that is not stored yet
   */
  SortedSet<TopicIdPartition> of(String member, Topics topics, boolean isProposal,
      Supplier<SortedMap<String, List<Topic>>> subscriptions, Map<TopicIdPartition, String> owners) {
    if (isProposal || !topics.equals(currentFor)) {
      SortedMap<String, List<Topic>> wanted = subscriptions.get();
      UUID next = digest(wanted);
      if (!next.equals(digest)) {
        shares = UniformAssignor.assign(wanted, owners);
        partitions = shares.values().stream().mapToInt(Set::size).sum();
        digest = next;
      }
      currentFor = isProposal ? null : topics;
    }
    SortedSet<TopicIdPartition> share = shares.getOrDefault(member, Collections.emptySortedSet());
    trim(owners.size());
    return share;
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

  private static UUID digest(SortedMap<String, List<Topic>> subscriptions) {
    RecordWriter members = new RecordWriter(0);
    subscriptions.forEach((member, topics) -> {
      RecordWriter out = new RecordWriter(0);
      out.list(topics, topic -> out.id(topic.id()).number(topic.partitions()));
      members.text(member).id(UUID.nameUUIDFromBytes(out.bytes()));
    });
    return UUID.nameUUIDFromBytes(members.bytes());
  }
}
