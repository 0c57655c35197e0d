package io.ottla.broker.queue.core;

import io.ottla.broker.coordinator.core.StateRecord;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.LongFunction;

/**
 * Maps the entries of one partition to the keys of a compacted topic. Entries are stored in pages of consecutive
 * offsets, and each page that has entries occupies a numbered slot. Slots are reused, so the number of keys is bounded
 * by the peak number of pages, and a settled record never depends on a tombstone that compaction could remove.
 */
final class Pages {
  private static final int OFFSETS = 32;

  private final UUID queueId;
  private final int partition;
  private final Map<Long, Integer> slotsByFirstOffset = new HashMap<>();
  private final BitSet occupied = new BitSet();
  private final SortedSet<Long> changed = new TreeSet<>();
  /** The page that was last added to the changed pages. Consecutive changes are usually in the same page. */
  private long lastChanged;
  /** The number of slots that have a stored record. */
  private int slots;

  Pages(UUID queueId, int partition) {
    this.queueId = queueId;
    this.partition = partition;
  }

  void markChanged(long offset) {
    long first = offset - offset % OFFSETS;
    if (first != lastChanged || changed.isEmpty()) {
      changed.add(first);
      lastChanged = first;
    }
  }

  void restore(int slot, long firstOffset, boolean hasEntries) {
    slots = Math.max(slots, slot + 1);
    if (hasEntries) {
      occupied.set(slot);
      slotsByFirstOffset.put(firstOffset, slot);
    }
  }

  /** Frees all slots. Their stored records stay, and are ignored because they belong to an earlier generation. */
  void clear() {
    slotsByFirstOffset.clear();
    occupied.clear();
    changed.clear();
  }

  /**
   * Adds a record for each changed page, in offset order.
   *
   * @param totals returns the totals to store in the page that ends with an offset
   */
  void writeChanged(int generation, NavigableMap<Long, Entry> entries, LongFunction<QueueRecordFormat.Totals> totals,
      List<StateRecord> out) {
    for (long first : changed) {
      Collection<Entry> page = List.copyOf(entries.subMap(first, first + OFFSETS).values());
      Integer slot = page.isEmpty() ? slotsByFirstOffset.remove(first)
          : slotsByFirstOffset.computeIfAbsent(first, _ -> occupied.nextClearBit(0));
      if (slot != null) {
        occupied.set(slot, !page.isEmpty());
        slots = Math.max(slots, slot + 1);
        out.add(new StateRecord(key(slot),
            QueueRecordFormat.page(generation, first, page, totals.apply(first + OFFSETS - 1))));
      }
    }
    changed.clear();
  }

  void writeTombstones(List<StateRecord> out) {
    for (int slot = 0; slot < slots; slot++) {
      out.add(new StateRecord(key(slot), null));
    }
  }

  private byte[] key(int slot) {
    return QueueRecordFormat.key(QueueRecordFormat.PAGE, queueId).number(partition).number(slot).bytes();
  }
}
