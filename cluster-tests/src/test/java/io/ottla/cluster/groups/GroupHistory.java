package io.ottla.cluster.groups;

import io.ottla.cluster.history.Terms;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What producers, members and an onlooker of one group were told, and what of that breaks a promise. Times are those of
 * one clock, nanoseconds. Any thread.
 */
final class GroupHistory {
  /** Of one partition: a member has these records from the answer on until it polls again. */
  record Holding(String member, int partition, long askedAt, long answeredAt, long until) {
    /** Whether the other one was given the partition while this member certainly had it. */
    boolean excludes(Holding other) {
      return !member.equals(other.member) && other.askedAt > answeredAt && other.answeredAt < until;
    }
  }

  /** What a member got, until it is known for how long it has it. */
  private record Given(SortedSet<Integer> partitions, long askedAt, long answeredAt) {}

  private record Query(Map<Integer, Long> offsets, long end) {}

  private final long sessionNanos;
  private final SortedSet<String> acknowledged = new TreeSet<>();
  private final SortedSet<String> delivered = new TreeSet<>();
  private final Map<String, Given> given = new HashMap<>();
  private final List<Holding> holdings = new ArrayList<>();
  private final Map<Integer, Long> committed = new TreeMap<>();
  private final Deque<Query> recentQueries = new ArrayDeque<>();
  private final List<String> wentBack = new ArrayList<>();
  private long answers;
  private long twice;

  /** @param sessionNanos after so much silence a member's partitions may go to others */
  GroupHistory(long sessionNanos) {
    this.sessionNanos = sessionNanos;
  }

  synchronized void acknowledged(String record) {
    acknowledged.add(record);
  }

  /** A member asks for more: with that it gives up what it had. */
  synchronized void polls(String member, long now) {
    Given had = given.remove(member);
    if (had != null) {
      // The coordinator renews the session during the poll, possibly before the member has read the response.
      long until = Math.min(now, had.askedAt() + sessionNanos);
      had.partitions()
          .forEach(one -> holdings.add(new Holding(member, one, had.askedAt(), had.answeredAt(), until)));
    }
  }

  /** A member has records by partition. */
  synchronized void delivered(String member, Map<Integer, List<String>> records, long askedAt, long answeredAt) {
    given.put(member, new Given(new TreeSet<>(records.keySet()), askedAt, answeredAt));
    answers++;
    records.values().forEach(some -> some.forEach(one -> twice += delivered.add(one) ? 0 : 1));
  }

  /**
   * Records the committed offsets that a query has returned. The queries must be sequential. A coordinator that has
   * been replaced responds until its lease ends (M20), so a result is compared with those that are older than a lease.
   */
  synchronized void committed(Map<Integer, Long> offsets, long start, long end) {
    while (!recentQueries.isEmpty() && start - recentQueries.getFirst().end() >= Terms.USUAL.lease().toNanos()) {
      recentQueries.removeFirst().offsets()
          .forEach((partition, offset) -> committed.merge(partition, offset, Math::max));
    }
    committed.forEach((partition, before) -> {
      Long offset = offsets.get(partition);
      if (offset == null) {
        wentBack.add("partition " + partition + " has no offset any more");
      } else if (offset < before) {
        wentBack.add("partition " + partition + " from " + before + " to " + offset);
      }
    });
    recentQueries.addLast(new Query(offsets, end));
  }

  /** Acknowledged records that no member has got. */
  synchronized SortedSet<String> missing() {
    SortedSet<String> missing = new TreeSet<>(acknowledged);
    missing.removeAll(delivered);
    return missing;
  }

  /** Partitions that two members had at a time. */
  synchronized List<String> sharedPartitions() {
    Map<Integer, List<Holding>> byPartition = new TreeMap<>();
    holdings.forEach(one -> byPartition.computeIfAbsent(one.partition(), _ -> new ArrayList<>()).add(one));
    List<String> shared = new ArrayList<>();
    byPartition.values().forEach(some -> some.forEach(one -> some.stream().filter(one::excludes)
        .forEach(other -> shared.add(one + " and " + other))));
    return shared;
  }

  /** Offsets that went back. */
  synchronized List<String> lostCommits() {
    return List.copyOf(wentBack);
  }

  synchronized long count() {
    return acknowledged.size();
  }

  @Override
  public synchronized String toString() {
    return acknowledged.size() + " records acknowledged, " + delivered.size() + " delivered, " + twice
        + " more than once, in " + answers + " answers; " + missing().size() + " missing";
  }
}
