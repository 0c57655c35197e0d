package io.ottla.broker.group.core;

import io.ottla.common.id.TopicIdPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Kafka's range assignor: the subscribers of each topic get consecutive ranges of its partitions. Topics with the same
 * subscribers and partition count are therefore co-partitioned, which joins by key need.
 */
final class RangeAssignor {
  static final String NAME = "range";

  private RangeAssignor() {
  }

  /** @param order all members, in the order in which they get their ranges */
  static SortedMap<String, SortedSet<TopicIdPartition>> assign(Map<String, List<Topics.Topic>> subscriptions,
      List<String> order) {
    SortedMap<String, SortedSet<TopicIdPartition>> assigned = new TreeMap<>();
    Map<Topics.Topic, List<SortedSet<TopicIdPartition>>> takers = new HashMap<>();
    for (String member : order) {
      SortedSet<TopicIdPartition> share = new TreeSet<>();
      assigned.put(member, share);
      subscriptions.getOrDefault(member, List.of())
          .forEach(topic -> takers.computeIfAbsent(topic, _ -> new ArrayList<>()).add(share));
    }
    takers.forEach((topic, shares) -> {
      int next = 0;
      for (int i = 0; i < shares.size(); i++) {
        int end = next + topic.partitions() / shares.size() + (i < topic.partitions() % shares.size() ? 1 : 0);
        while (next < end) {
          shares.get(i).add(new TopicIdPartition(topic.id(), next++));
        }
      }
    });
    return assigned;
  }
}
