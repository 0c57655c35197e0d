package io.ottla.broker.group.core;

import io.ottla.broker.group.core.GroupEntry.OfOffset;
import io.ottla.broker.group.core.GroupEntry.OfPending;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The offsets that open transactions have staged in one group: at most one for each partition and producer id. */
final class PendingOffsets {
  private static final Comparator<Key> ORDER = Comparator.comparing(Key::partition).thenComparingLong(Key::producerId);

  private final NavigableMap<Key, OfPending> entries = new TreeMap<>(ORDER);
  private boolean awaited;

  private record Key(TopicIdPartition partition, long producerId) {}

  /** Applies a record, and returns the change in heap cost. */
  long apply(OfPending entry) {
    long growth = growth(entry);
    Key key = new Key(entry.partition(), entry.producerId());
    if (entry.pending() == null) {
      entries.remove(key);
    } else {
      entries.put(key, entry);
    }
    return growth;
  }

  /** Returns how the heap cost would change if the record were applied. */
  long growth(OfPending entry) {
    return HeapCost.ofPending(entry) - HeapCost.ofPending(entries.get(new Key(entry.partition(), entry.producerId())));
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  Collection<OfPending> all() {
    return entries.values();
  }

  Collection<OfPending> in(TopicIdPartition partition) {
    return entries.isEmpty()
        ? List.of()
        : entries.subMap(new Key(partition, Long.MIN_VALUE), true, new Key(partition, Long.MAX_VALUE), true).values();
  }

  boolean has(TopicIdPartition partition) {
    return !in(partition).isEmpty();
  }

  /** Returns the tombstones of the selected offsets. */
  List<OfPending> removals(Predicate<OfPending> selected) {
    return all().stream().filter(selected).map(OfPending::tombstone).toList();
  }

  /**
   * Returns the commits or deletions, followed by the tombstones of the pending offsets that they supersede. The
   * tombstones come last, so that a lost suffix cannot drop a transaction's offset without its replacement.
   */
  List<GroupEntry> supersededBy(Collection<OfOffset> commits) {
    List<GroupEntry> all = new ArrayList<>(commits);
    if (!entries.isEmpty()) {
      commits.stream().map(OfOffset::partition).distinct()
          .forEach(partition -> in(partition).forEach(entry -> all.add(entry.tombstone())));
    }
    return all;
  }

  /** @throws OttlaException UNSTABLE_OFFSET_COMMIT if the partition has a pending offset */
  void requireStable(TopicIdPartition id, Topics topics) {
    if (has(id)) {
      markAwaited();
      throw ErrorCode.UNSTABLE_OFFSET_COMMIT.exception("An open transaction may still change the group's offset in "
          + "partition " + topics.topic(id.topicId()).map(Topics.Topic::name).orElse("") + "-" + id.partition()
          + ". Retry the request after the transaction has ended.");
    }
  }

  /** Records that a request waits for the removal of a pending offset. */
  void markAwaited() {
    awaited = true;
  }

  /** Returns whether {@link #markAwaited} was called since the last call of this method. */
  boolean takeAwaited() {
    boolean was = awaited;
    awaited = false;
    return was;
  }
}
