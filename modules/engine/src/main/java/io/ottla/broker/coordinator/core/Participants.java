package io.ottla.broker.coordinator.core;

import io.ottla.common.id.TopicIdPartition;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The partitions to which a transaction writes, and the consumer groups whose offsets it commits. */
public record Participants(SortedSet<TopicIdPartition> partitions, SortedSet<String> groups) {
  public static final Participants NONE = of(List.of(), List.of());

  public static Participants of(Collection<TopicIdPartition> partitions, Collection<String> groups) {
    return new Participants(Collections.unmodifiableSortedSet(new TreeSet<>(partitions)),
        Collections.unmodifiableSortedSet(new TreeSet<>(groups)));
  }

  public boolean containsAll(Participants other) {
    return partitions.containsAll(other.partitions) && groups.containsAll(other.groups);
  }

  public Participants plus(Participants other) {
    return of(Stream.concat(partitions.stream(), other.partitions.stream()).toList(),
        Stream.concat(groups.stream(), other.groups.stream()).toList());
  }
}
