package io.ottla.broker.queue.core;

import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The unsettled records of one partition, indexed by offset and by state. The caller must remove an entry before it
 * changes the entry, and must not modify the returned collections.
 */
final class EntryIndex {
  // The factory methods of Comparator would add several virtual calls to each of a record's many comparisons.
  private static final Comparator<Entry> BY_OFFSET = (a, b) -> Long.compare(a.offset, b.offset);
  private static final Comparator<Entry> BY_END =
      (a, b) -> a.untilMs == b.untilMs ? Long.compare(a.offset, b.offset) : Long.compare(a.untilMs, b.untilMs);
  private static final Comparator<Entry> BY_EXPIRY =
      (a, b) -> a.expiryMs == b.expiryMs ? Long.compare(a.offset, b.offset) : Long.compare(a.expiryMs, b.expiryMs);

  private final NavigableMap<Long, Entry> entries = new TreeMap<>();
  private final NavigableSet<Entry> available = new TreeSet<>(BY_OFFSET);
  private final NavigableSet<Entry> delayed = new TreeSet<>(BY_END);
  private final NavigableSet<Entry> leased = new TreeSet<>(BY_EXPIRY);
  private final NavigableSet<Entry> dying = new TreeSet<>(BY_OFFSET);
  /** The {@link UnreadableRecords}. Their state is available or dying, but they are in neither of those sets. */
  private final NavigableSet<Entry> suspended = new TreeSet<>(BY_OFFSET);
  private int suspendedDying;
  /** The dying records that were never delivered. They count as waiting, so that they take no lease from others. */
  private int dyingUndelivered;
  /** The number of due records that wait for their keys. They are not in {@link #available}. */
  private int waitingForKey;

  @Nullable
  Entry get(long offset) {
    return entries.get(offset);
  }

  /** Returns the last entry below an offset, or null. */
  @Nullable
  Entry below(long offset) {
    Map.Entry<Long, Entry> lower = entries.lowerEntry(offset);
    return lower == null ? null : lower.getValue();
  }

  NavigableMap<Long, Entry> byOffset() {
    return entries;
  }

  NavigableSet<Entry> available() {
    return available;
  }

  NavigableSet<Entry> delayed() {
    return delayed;
  }

  NavigableSet<Entry> leased() {
    return leased;
  }

  NavigableSet<Entry> dying() {
    return dying;
  }

  NavigableSet<Entry> suspended() {
    return suspended;
  }

  int suspendedDying() {
    return suspendedDying;
  }

  int suspendedAvailable() {
    return suspended.size() - suspendedDying;
  }

  int inFlight() {
    return leased.size() + dying.size() - dyingUndelivered;
  }

  int waiting() {
    return available.size() + waitingForKey + delayed.size() + dyingUndelivered + suspended.size();
  }

  int waitingForKey() {
    return waitingForKey;
  }

  void add(Entry entry) {
    if (entries.put(entry.offset, entry) != null) {
      throw new IllegalStateException("offset " + entry.offset + " has two entries");
    }
    addByState(entry);
    dyingUndelivered += isDyingUndelivered(entry) ? 1 : 0;
  }

  /** Suspends an entry of {@link #available} or {@link #dying}. */
  void suspend(Entry entry) {
    index(entry.state).remove(entry);
    suspended.add(entry);
    suspendedDying += entry.state == Entry.State.DYING ? 1 : 0;
    dyingUndelivered -= isDyingUndelivered(entry) ? 1 : 0;
  }

  /** Ends the suspension of an entry, if it has one. */
  void resume(Entry entry) {
    if (suspended.remove(entry)) {
      index(entry.state).add(entry);
      suspendedDying -= entry.state == Entry.State.DYING ? 1 : 0;
      dyingUndelivered += isDyingUndelivered(entry) ? 1 : 0;
    }
  }

  void remove(Entry entry) {
    resume(entry);
    entries.remove(entry.offset);
    if (entry.waitsForKey()) {
      waitingForKey--;
    } else {
      index(entry.state).remove(entry);
    }
    dyingUndelivered -= isDyingUndelivered(entry) ? 1 : 0;
  }

  /** Makes the delayed record that is due first available, and returns it. */
  Entry endFirstDelay() {
    Entry entry = delayed.removeFirst();
    entry.state = Entry.State.AVAILABLE;
    addByState(entry);
    return entry;
  }

  private void addByState(Entry entry) {
    if (entry.waitsForKey()) {
      waitingForKey++;
    } else {
      index(entry.state).add(entry);
    }
  }

  /** Follows a change of {@link Entry#isBlocked}, the only change that needs no removal. */
  void onBlockedChanged(Entry entry) {
    if (entry.waitsForKey()) {
      resume(entry);
      available.remove(entry);
      waitingForKey++;
    } else if (entry.state == Entry.State.AVAILABLE) {
      available.add(entry);
      waitingForKey--;
    }
  }

  private static boolean isDyingUndelivered(Entry entry) {
    return entry.state == Entry.State.DYING && entry.deliveries == 0;
  }

  private NavigableSet<Entry> index(Entry.State state) {
    return switch (state) {
      case AVAILABLE -> available;
      case DELAYED -> delayed;
      case LEASED -> leased;
      case DYING -> dying;
    };
  }
}
