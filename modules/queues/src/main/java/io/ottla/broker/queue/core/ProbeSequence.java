package io.ottla.broker.queue.core;

import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/**
 * One search for the readable records among a partition's {@link UnreadableRecords}. A successful probe resumes its
 * record and all later ones. If one of those is unreadable, its next read suspends it again.
 *
 * <ol>
 *   <li>A galloping search from the highest offset finds the records on the local disk before any probe waits for the
 *       bucket.
 *   <li>A probe of the lowest offset finds the records that precede a corrupt object.
 *   <li>A sweep, which the next sequence continues, finds the records between two corrupt objects.
 * </ol>
 *
 * <p>The caller must hold the queue's lock for each call, but not during a probe.
 */
public final class ProbeSequence {
  private static final int MAX_PROBES = 256;

  private final QueueState queue;
  private final QueuePartition partition;
  private final NavigableSet<Entry> suspended;
  private final ResumedRecords resumed;
  private Phase phase = Phase.GALLOP;
  private int step = 1;
  private int probes;
  private long cursor;

  private enum Phase {
    GALLOP,
    LOWEST,
    SWEEP,
    DONE
  }

  public enum Result {
    /** The record is readable, or it has been removed. */
    READABLE,
    /** The object is missing or corrupt. That fails quickly, and implies nothing about other objects. */
    CORRUPT,
    UNAVAILABLE
  }

  /** @param cursor the offset from which the sweep continues */
  ProbeSequence(QueueState queue, QueuePartition partition, ResumedRecords resumed, long cursor) {
    this.queue = queue;
    this.partition = partition;
    this.suspended = partition.entries().suspended();
    this.resumed = resumed;
    this.cursor = cursor;
  }

  /** Returns a partition of the topic, or of the {@link Copies}. */
  public int partition() {
    return partition.number();
  }

  long cursor() {
    return cursor;
  }

  /** Returns the offset to read next, or null at the end of the sequence. */
  public @Nullable Long next() {
    if (suspended.isEmpty() || probes++ == MAX_PROBES) {
      return null;
    }
    return switch (phase) {
      case GALLOP -> fromEnd(step).offset;
      case LOWEST -> suspended.first().offset;
      case SWEEP -> {
        Entry entry = suspended.ceiling(new Entry(cursor));
        cursor = entry == null ? 0 : entry.offset + 1;
        yield entry == null ? null : entry.offset;
      }
      case DONE -> null;
    };
  }

  /** Returns the letter from which a redriven dead record is copied if its original is gone, or null. */
  public @Nullable LetterPosition letterOf(long offset) {
    Entry entry = partition.entry(offset);
    return entry == null || entry.state != Entry.State.DYING ? null : entry.letter;
  }

  private Entry fromEnd(int distance) {
    Iterator<Entry> descending = suspended.descendingIterator();
    Entry entry = descending.next();
    for (int i = 1; i < distance && descending.hasNext(); i++) {
      entry = descending.next();
    }
    return entry;
  }

  public void onResult(long offset, Result result) {
    if (result == Result.READABLE) {
      List<Entry> readable = List.copyOf(suspended.tailSet(new Entry(offset), true));
      readable.forEach(partition.entries()::resume);
      if (!readable.isEmpty()) {
        resumed.add(offset, readable.getLast().offset);
      }
      queue.markDeliverable();
      step = Math.min(2 * step, QueuePartition.MAX_WAITING);
    } else if (phase == Phase.GALLOP && step > 1) {
      step = 1;
    } else if (phase == Phase.GALLOP) {
      phase = suspended.size() > 1 ? Phase.LOWEST : Phase.DONE;
    } else if (phase == Phase.LOWEST) {
      phase = suspended.size() > 2 ? Phase.SWEEP : Phase.DONE;
    } else if (result == Result.UNAVAILABLE) {
      phase = Phase.DONE;
    }
  }
}
