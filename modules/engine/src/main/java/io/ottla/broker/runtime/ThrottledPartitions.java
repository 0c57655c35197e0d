package io.ottla.broker.runtime;

import io.ottla.common.id.TopicIdPartition;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The round-robin queue of a fetch session's partitions that wait for the replication throttle. The partition that got
 * records least recently comes first. Not thread-safe.
 */
final class ThrottledPartitions {
  private record Entry(long lastServed, TopicIdPartition id) {}

  private final Map<TopicIdPartition, Entry> entries = new HashMap<>();
  private final SortedSet<Entry> order =
      new TreeSet<>(Comparator.comparingLong(Entry::lastServed).thenComparing(Entry::id));

  void add(TopicIdPartition id, long lastServed) {
    remove(id);
    Entry entry = new Entry(lastServed, id);
    entries.put(id, entry);
    order.add(entry);
  }

  void remove(TopicIdPartition id) {
    Entry entry = entries.remove(id);
    if (entry != null) {
      order.remove(entry);
    }
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  TopicIdPartition removeFirst() {
    TopicIdPartition id = order.removeFirst().id();
    entries.remove(id);
    return id;
  }
}
