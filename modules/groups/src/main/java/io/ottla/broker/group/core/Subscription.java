package io.ottla.broker.group.core;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/** The topics or partitions that a member wants to consume. */
public sealed interface Subscription {
  /** Returns whether the group assigns the partitions, so that each is consumed by exactly one member. */
  default boolean isShared() {
    return this instanceof Names || this instanceof Pattern;
  }

  /** Returns the estimated heap size of the subscription in bytes. */
  default long weight() {
    return switch (this) {
      case None _ -> 0;
      case Names(SortedSet<String> names) -> names.stream().mapToLong(name -> 120 + 2L * name.length()).sum();
      case Pattern(String pattern) -> 500L * pattern.length();
      case Partitions(SortedSet<TopicPartition> partitions) -> partitions.stream()
          .mapToLong(partition -> 150 + 2L * partition.topic().length()).sum();
    };
  }

  /** No subscription and no manual assignment. */
  record None() implements Subscription {}

  /** A subscription to topics by name. The topics need not exist yet. */
  record Names(SortedSet<String> names) implements Subscription {
    public Names {
      names = Collections.unmodifiableSortedSet(new TreeSet<>(names));
    }
  }

  /** A subscription to all current and future topics whose whole name matches a {@link TopicPattern}. */
  record Pattern(String pattern) implements Subscription {}

  /** A manual assignment of exactly these partitions, regardless of which other members consume them. */
  record Partitions(SortedSet<TopicPartition> partitions) implements Subscription {
    public Partitions {
      partitions = Collections.unmodifiableSortedSet(new TreeSet<>(partitions));
    }
  }
}
