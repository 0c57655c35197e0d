package io.ottla.broker.group.core;

import io.ottla.broker.group.core.GroupEntry.OfMember;
import io.ottla.broker.group.core.GroupEntry.OfOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * Finds the offsets in topics that no member of a group consumes. {@link OffsetExpiration} stores the time in such an
 * offset, and removes the offset a retention time later. Kafka counts from the last commit instead, so a consumer of a
 * quiet topic loses its offset there during a restart, if the group's other members consume other topics.
 */
final class AbandonedOffsets {
  private AbandonedOffsets() {
  }

  /**
   * Returns a test for the ids of the topics that any of the members consumes. A pattern counts through the partitions
   * that its member owns, because matching it is expensive. A classic member whose topics are unknown consumes all.
   */
  static Predicate<UUID> consumedBy(List<MemberState> members, Topics topics) {
    Set<UUID> ids = new HashSet<>();
    Set<String> names = new HashSet<>();
    for (MemberState member : members) {
      member.owned().forEach(partition -> ids.add(partition.topicId()));
      if (member.subscription() instanceof Subscription.Names(SortedSet<String> subscribed)) {
        if (subscribed.isEmpty() && member.isClassic()) {
          return _ -> true;
        }
        names.addAll(subscribed);
      }
    }
    names.forEach(name -> topics.topic(name).ifPresent(topic -> ids.add(topic.id())));
    return ids::contains;
  }

  /**
   * Returns the entries, preceded by those that end the abandonment of the topics that the changed members consume. A
   * member thus keeps its offsets, however briefly it stays.
   */
  static List<GroupEntry> withReclaimed(Group group, List<? extends GroupEntry> entries, Topics topics) {
    List<MemberState> changed = new ArrayList<>();
    for (GroupEntry entry : entries) {
      if (entry instanceof OfMember member && member.state() != null) {
        changed.add(member.state());
      }
    }
    List<GroupEntry> all = new ArrayList<>();
    if (!changed.isEmpty()) {
      Predicate<UUID> consumed = consumedBy(changed, topics);
      group.offsets().forEach((partition, offset) -> {
        if (offset.isAbandoned() && consumed.test(partition.topicId())) {
          all.add(new OfOffset(group.id(), partition, offset.abandonedAt(CommittedOffset.IN_USE)));
        }
      });
    }
    all.addAll(entries);
    return all;
  }
}
