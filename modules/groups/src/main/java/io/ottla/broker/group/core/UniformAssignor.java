package io.ottla.broker.group.core;

import io.ottla.broker.group.core.Topics.Topic;
import io.ottla.common.id.TopicIdPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A sticky, balanced partition assignor. Each partition is assigned to one of the members that subscribe to its topic.
 * A partition stays with its owner unless moving it improves the balance, and in the final assignment no single move
 * would. The result is deterministic.
 */
final class UniformAssignor {
  static final String NAME = "uniform";

  /** A member and the partitions assigned to it so far. */
  private static final class Share {
    private static final Comparator<Share> BY_SIZE = Comparator.comparingInt((Share share) -> share.partitions.size())
        .thenComparing(share -> share.member);

    private final String member;
    private final Set<Topic> wanted;
    private final SortedSet<TopicIdPartition> partitions = new TreeSet<>();

    Share(String member, Collection<Topic> wanted) {
      this.member = member;
      this.wanted = Set.copyOf(wanted);
    }

    SortedSet<TopicIdPartition> of(Topic topic) {
      return partitions.subSet(new TopicIdPartition(topic.id(), 0),
          new TopicIdPartition(topic.id(), Integer.MAX_VALUE));
    }
  }

  private final SortedMap<String, Share> shares = new TreeMap<>();
  /** The members that subscribe to each topic, sorted by topic name. */
  private final SortedMap<String, List<Share>> candidates = new TreeMap<>();
  private final SortedMap<String, Topic> topics = new TreeMap<>();

  private UniformAssignor(SortedMap<String, ? extends Collection<Topic>> subscriptions) {
    subscriptions.forEach((member, subscribed) -> {
      Share share = new Share(member, subscribed);
      shares.put(member, share);
      for (Topic topic : subscribed) {
        topics.put(topic.name(), topic);
        candidates.computeIfAbsent(topic.name(), _ -> new ArrayList<>()).add(share);
      }
    });
  }

  /** Assigns all partitions of the subscribed topics, given each member's topics and each partition's owner. */
  static SortedMap<String, SortedSet<TopicIdPartition>> assign(
      SortedMap<String, ? extends Collection<Topic>> subscriptions, Map<TopicIdPartition, String> owners) {
    UniformAssignor assignor = new UniformAssignor(subscriptions);
    assignor.keepAndFill(owners);
    assignor.balance();
    SortedMap<String, SortedSet<TopicIdPartition>> assigned = new TreeMap<>();
    assignor.shares.forEach((member, share) -> assigned.put(member, share.partitions));
    return assigned;
  }

  private void keepAndFill(Map<TopicIdPartition, String> owners) {
    SortedMap<String, List<TopicIdPartition>> free = new TreeMap<>();
    topics.forEach((name, topic) -> {
      for (int number = 0; number < topic.partitions(); number++) {
        TopicIdPartition partition = new TopicIdPartition(topic.id(), number);
        Share owner = shares.get(owners.getOrDefault(partition, ""));
        if (owner != null && owner.wanted.contains(topic)) {
          owner.partitions.add(partition);
        } else {
          free.computeIfAbsent(name, _ -> new ArrayList<>()).add(partition);
        }
      }
    });
    free.forEach((name, partitions) -> {
      NavigableSet<Share> takers = candidatesBySize(name);
      partitions.forEach(partition -> {
        Share taker = takers.removeFirst();
        taker.partitions.add(partition);
        takers.add(taker);
      });
    });
  }

  private NavigableSet<Share> candidatesBySize(String topic) {
    NavigableSet<Share> sorted = new TreeSet<>(Share.BY_SIZE);
    sorted.addAll(candidates.getOrDefault(topic, List.of()));
    return sorted;
  }

  private void balance() {
    boolean moved = true;
    while (moved) {
      moved = false;
      for (Topic topic : topics.values()) {
        moved |= balance(topic);
      }
    }
  }

  /**
   * Moves partitions of one topic from the most loaded members that own any to the least loaded subscribers. Each move
   * improves the balance, so the loop terminates.
   */
  private boolean balance(Topic topic) {
    NavigableSet<Share> takers = candidatesBySize(topic.name());
    NavigableSet<Share> givers = new TreeSet<>(takers);
    givers.removeIf(share -> share.of(topic).isEmpty());
    boolean moved = false;
    while (!givers.isEmpty() && givers.last().partitions.size() - takers.first().partitions.size() >= 2) {
      // Remove both members from the sorted sets while their sizes, which are the sort keys, change.
      Share giver = givers.removeLast();
      Share taker = takers.removeFirst();
      takers.remove(giver);
      givers.remove(taker);
      TopicIdPartition partition = giver.of(topic).last();
      giver.partitions.remove(partition);
      taker.partitions.add(partition);
      takers.addAll(List.of(giver, taker));
      givers.add(taker);
      if (!giver.of(topic).isEmpty()) {
        givers.add(giver);
      }
      moved = true;
    }
    return moved;
  }
}
