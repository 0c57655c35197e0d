package io.ottla.broker.group;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/** What a member wants to read. */
public sealed interface Subscription {
  /** Whether the member shares the partitions with the others of its group, so that each is read by one of them. */
  default boolean isShared() {
    return this instanceof Names || this instanceof Pattern;
  }

  /** About what it takes in memory. */
  default long weight() {
    return switch (this) {
      case None _ -> 0;
      case Names(SortedSet<String> names) -> names.stream().mapToLong(name -> 120 + 2L * name.length()).sum();
      case Pattern(String pattern) -> 500L * pattern.length();
      case Partitions(SortedSet<TopicPartition> partitions) -> partitions.stream()
          .mapToLong(partition -> 150 + 2L * partition.topic().length()).sum();
    };
  }

  /** Nothing, for now. */
  record None() implements Subscription {}

  /** Its share of these topics; they need not exist yet. */
  record Names(SortedSet<String> names) implements Subscription {
    public Names {
      names = Collections.unmodifiableSortedSet(new TreeSet<>(names));
    }
  }

  /** Its share of all topics whose whole name a {@link TopicPattern} matches, also of those that will be created. */
  record Pattern(String pattern) implements Subscription {}

  /** Exactly these partitions, whoever else reads them. */
  record Partitions(SortedSet<TopicPartition> partitions) implements Subscription {
    public Partitions {
      partitions = Collections.unmodifiableSortedSet(new TreeSet<>(partitions));
    }
  }
}
