package io.ottla.broker.queue.core;

import io.ottla.common.id.TopicIdPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A share session (KIP-932) at a partition leader: its epoch, its partitions, and the records that the consumer has not
 * acknowledged. A consumer names records only by offset, so the session translates offsets into leases. The queue's
 * coordinator decides whether those leases are still valid. Times are monotonic. Not thread-safe.
 */
public final class ShareSession {
  public static final int OPEN = 0;
  public static final int CLOSE = -1;
  /** Keeps the settlements of all records of a session within the size limit of one request to a coordinator. */
  public static final int MAX_RECORDS = 8_192;
  public static final int MAX_PARTITIONS = 10_000;
  public static final int MAX_TOPICS = 1_000;
  /** The number of ranges that are included in the size of an empty session, so that it can always make progress. */
  private static final int FREE_RANGES = 16;
  /** The default time for which the Java client retries a commit. */
  private static final long RETRY_MS = 60_000;
  private static final int RANGE_BYTES = 352;
  private static final int PARTITION_BYTES = 104;
  private static final int SESSION_BYTES = 512;

  /** The bounds of the time at which a lease expires. The coordinator starts the lease at some time during a call. */
  public record Expiry(long earliestMs, long latestMs) {}

  /** @param uncertain whether an acknowledgement of the range has had an unknown outcome */
  private record Held(Acquired range, Expiry expiry, boolean uncertain) {}

  private final Set<TopicIdPartition> partitions = new TreeSet<>();
  private final Map<TopicIdPartition, NavigableMap<Long, Held>> held = new HashMap<>();
  private int nextEpoch = 1;
  private int ranges;
  private int records;

  /** Accepts the epoch of a further request, or returns false if it is not the next epoch. */
  public boolean advance(int epoch) {
    if (epoch != nextEpoch) {
      return false;
    }
    nextEpoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
    return true;
  }

  /** Changes the partitions to fetch, and returns whether the session is within its limits afterwards. */
  public boolean update(Collection<TopicIdPartition> added, Collection<TopicIdPartition> forgotten) {
    boolean grown = partitions.addAll(added);
    forgotten.forEach(partitions::remove);
    return !grown || (partitions.size() <= MAX_PARTITIONS
        && partitions.stream().map(TopicIdPartition::topicId).distinct().count() <= MAX_TOPICS);
  }

  /** Returns the partitions to fetch. Each request starts at another partition, so that none of them starves. */
  public List<TopicIdPartition> partitions() {
    List<TopicIdPartition> order = new ArrayList<>(partitions);
    Collections.rotate(order, 1 - nextEpoch);
    return order;
  }

  /** Returns the partitions in which the consumer holds records. */
  public Set<TopicIdPartition> holding() {
    return Set.copyOf(held.keySet());
  }

  /** Returns how many more records the session may hold, if its heap size may grow by this many bytes. */
  public int room(long freeBytes) {
    return Math.clamp(Math.max(0, freeBytes) / RANGE_BYTES + Math.max(0, FREE_RANGES - ranges), 0,
        Math.max(0, MAX_RECORDS - records));
  }

  public long heapBytes() {
    return SESSION_BYTES + (long) PARTITION_BYTES * partitions.size()
        + (long) RANGE_BYTES * Math.max(FREE_RANGES, ranges);
  }

  /**
   * Forgets the leases that have expired. A range with an uncertain outcome stays while the consumer may retry,
   * because an acknowledgement that may have been applied must not be reported as rejected.
   */
  public void expire(long nowMs) {
    for (TopicIdPartition partition : holding()) {
      overlapping(partition, 0, Long.MAX_VALUE).stream()
          .filter(one -> one.expiry().latestMs() + (one.uncertain() ? RETRY_MS : 0) < nowMs)
          .forEach(one -> remove(partition, one));
    }
  }

  /** Returns false if the consumer holds a different record at one of the offsets, as a redriven copy can cause. */
  public boolean accepts(TopicIdPartition partition, Acquired range) {
    return overlapping(partition, range.first(), range.last()).stream().allMatch(one -> one.range().hasSourceOf(range));
  }

  /** Records a delivery, which replaces an earlier delivery of the same records. */
  public void add(TopicIdPartition partition, Acquired range, Expiry expiry) {
    cut(partition, range.first(), range.last());
    put(partition, new Held(range, expiry, false));
  }

  /** Returns the settlements for a partition's acknowledgements, or null unless the consumer holds every offset. */
  public @Nullable ShareSettlements resolve(TopicIdPartition partition, List<Acknowledgement> acknowledgements) {
    List<RangeSettlement> settlements = new ArrayList<>();
    for (Acknowledgement one : acknowledgements) {
      long found = 0;
      for (Held part : overlapping(partition, one.first(), one.last())) {
        LeaseRange leases = within(part.range(), one.first(), one.last()).leases();
        settlements.add(new RangeSettlement(leases, one.action()));
        found += leases.count();
      }
      if (found - 1 != one.last() - one.first()) {
        return null;
      }
    }
    return new ShareSettlements(settlements, isUncertain(partition, acknowledgements));
  }

  /** Returns whether an earlier acknowledgement of any of these offsets has had an unknown outcome. */
  public boolean isUncertain(TopicIdPartition partition, List<Acknowledgement> acknowledgements) {
    return acknowledgements.stream()
        .anyMatch(one -> overlapping(partition, one.first(), one.last()).stream().anyMatch(Held::uncertain));
  }

  /** Returns whether the lease of a record that these acknowledgements accept or reject may have expired. */
  public boolean mayHaveExpired(TopicIdPartition partition, List<Acknowledgement> acknowledgements, long nowMs) {
    return acknowledgements.stream()
        .filter(one -> one.action() == ShareAction.ACCEPT || one.action() == ShareAction.REJECT)
        .flatMap(one -> overlapping(partition, one.first(), one.last()).stream())
        .anyMatch(part -> part.expiry().earliestMs() <= nowMs);
  }

  /** Records that acknowledgements are durable. */
  public void settled(TopicIdPartition partition, List<Acknowledgement> acknowledgements, Expiry renewed) {
    for (Acknowledgement one : acknowledgements) {
      for (Held part : cut(partition, one.first(), one.last())) {
        if (one.action() == ShareAction.RENEW) {
          put(partition, new Held(part.range(), renewed, false));
        }
      }
    }
  }

  /** Records that the outcome of acknowledgements is unknown. The consumer may repeat them. */
  public void markUncertain(TopicIdPartition partition, List<Acknowledgement> acknowledgements) {
    for (Acknowledgement one : acknowledgements) {
      cut(partition, one.first(), one.last())
          .forEach(part -> put(partition, new Held(part.range(), part.expiry(), true)));
    }
  }

  /** Removes all records of a partition, and returns the settlements that release them. */
  public List<RangeSettlement> drain(TopicIdPartition partition, ShareAction action) {
    return cut(partition, 0, Long.MAX_VALUE).stream().map(one -> new RangeSettlement(one.range().leases(), action))
        .toList();
  }

  private List<Held> overlapping(TopicIdPartition partition, long first, long last) {
    NavigableMap<Long, Held> all = held.get(partition);
    if (all == null) {
      return List.of();
    }
    Map.Entry<Long, Held> before = all.floorEntry(first);
    long from = before != null && before.getValue().range().last() >= first ? before.getKey() : first;
    return List.copyOf(all.subMap(from, true, last, true).values());
  }

  private static Acquired within(Acquired range, long first, long last) {
    return range.slice(Math.max(first, range.first()), Math.min(last, range.last()));
  }

  /** Removes the offsets of a range, and returns the removed parts. */
  private List<Held> cut(TopicIdPartition partition, long first, long last) {
    List<Held> removed = new ArrayList<>();
    for (Held one : overlapping(partition, first, last)) {
      Acquired range = one.range();
      remove(partition, one);
      if (range.first() < first) {
        put(partition, new Held(range.slice(range.first(), first - 1), one.expiry(), one.uncertain()));
      }
      if (range.last() > last) {
        put(partition, new Held(range.slice(last + 1, range.last()), one.expiry(), one.uncertain()));
      }
      removed.add(new Held(within(range, first, last), one.expiry(), one.uncertain()));
    }
    return removed;
  }

  private void put(TopicIdPartition partition, Held one) {
    held.computeIfAbsent(partition, _ -> new TreeMap<>()).put(one.range().first(), one);
    ranges++;
    records += (int) one.range().leases().count();
  }

  private void remove(TopicIdPartition partition, Held one) {
    held.computeIfPresent(partition, (_, all) -> {
      all.remove(one.range().first());
      return all.isEmpty() ? null : all;
    });
    ranges--;
    records -= (int) one.range().leases().count();
  }
}
