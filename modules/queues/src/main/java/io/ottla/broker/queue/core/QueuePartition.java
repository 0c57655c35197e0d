package io.ottla.broker.queue.core;

import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.RecordReader;
import io.ottla.broker.coordinator.core.StateRecord;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.function.LongBinaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of one partition of a queue. The queue has not yet looked at the offsets from {@link #next} on. Below that
 * offset, each unsettled record has an {@link Entry}, and every other offset is settled. This class follows the topic
 * and stores the entries, and {@link Deliveries} moves them between their states.
 */
public final class QueuePartition {
  /** The result of {@link QueueState#settle} for a holder that no longer holds the record. */
  public static final long LOST = -1;
  /** With this many waiting records, the partition stops admitting more. */
  public static final int MAX_WAITING = 100_000;

  private final QueueState queue;
  private final int number;
  private final StoredPartition stored;
  private final EntryIndex entries = new EntryIndex();
  private final KeyPacing pacing = new KeyPacing(entries);
  private final Deliveries deliveries;
  private long next;
  private long dead;
  /**
   * The generation of the stored records. It is above the definition's only if a quorum recovery has lost a seek that
   * has no {@link StoredSeeks}. That seek's state stays valid, because it has overwritten a part of the earlier state.
   */
  private int storedGeneration;

  QueuePartition(QueueState queue, int number) {
    this.queue = queue;
    this.number = number;
    this.stored = new StoredPartition(queue.definition().queueId(), number);
    this.deliveries = new Deliveries(queue, this, entries);
    this.next = queue.definition().startOffset(number);
    this.storedGeneration = Lease.generationOf(queue.definition(), number);
  }

  // ---- queries

  int number() {
    return number;
  }

  int generation() {
    return Lease.generationOf(queue.definition(), number);
  }

  /** Returns the first offset that the queue has not looked at. */
  long next() {
    return next;
  }

  /** Returns the lowest offset that is not settled. */
  long start() {
    return entries.byOffset().isEmpty() ? next : entries.byOffset().firstKey();
  }

  /** Returns the lowest offset that is available or leased, or else {@link #next}. */
  long oldestDue() {
    Stream<Entry> suspended = entries.suspended().stream().filter(one -> one.state == Entry.State.AVAILABLE).limit(1);
    return Stream.concat(entries.leased().stream(), suspended).mapToLong(entry -> entry.offset)
        .reduce(entries.available().isEmpty() ? next : entries.available().first().offset, Math::min);
  }

  /** Returns the counts of this partition, given its high watermark. */
  QueueCounts counts(long endOffset) {
    return new QueueCounts(entries.available().size() + entries.suspendedAvailable() + Math.max(0, endOffset - next),
        entries.leased().size(), entries.delayed().size(), dead, entries.dying().size() + entries.suspendedDying(),
        stored.lost(), stored.filtered(), stored.cancelled(), entries.waitingForKey());
  }

  /** Returns how many more records may be leased. A dead record counts until it is copied or suspended. */
  int freeLeases() {
    return Math.max(0, queue.definition().settings().maxInFlight() - entries.inFlight());
  }

  boolean canAdmit() {
    return entries.waiting() < MAX_WAITING && queue.mayGrow() && (!pacing.hasBacklog() || queue.mayGrowBacklog());
  }

  Deliveries deliveries() {
    return deliveries;
  }

  EntryIndex entries() {
    return entries;
  }

  KeyPacing pacing() {
    return pacing;
  }

  boolean hasEntries() {
    return !entries.byOffset().isEmpty();
  }

  int unsettled() {
    return entries.byOffset().size();
  }

  int waitingForKey() {
    return entries.waitingForKey();
  }

  /** Returns the records that can be leased, in offset order. */
  NavigableSet<Entry> available() {
    return queue.order().holdsBack(number) ? Collections.emptyNavigableSet() : entries.available();
  }

  Stream<DeadRecord> dying() {
    return entries.dying().stream().map(this::dead);
  }

  /** Returns the dead record of a lease, or null unless it is still to be copied and is not suspended. */
  @Nullable
  DeadRecord dying(long offset, long holder) {
    Entry entry = entries.get(offset);
    return entry != null && entry.state == Entry.State.DYING && entry.holder == holder
        && !entries.suspended().contains(entry) ? dead(entry) : null;
  }

  private DeadRecord dead(Entry entry) {
    return new DeadRecord(leaseOf(entry), entry.deliveries, entry.rejected, entry.reason,
        Copies.areIn(number) ? new LetterPosition(Copies.topicPartition(number), entry.offset) : entry.letter);
  }

  @Nullable
  Entry entry(long offset) {
    return entries.get(offset);
  }

  Collection<Entry> entriesFrom(long offset) {
    return entries.byOffset().tailMap(offset).values();
  }

  Collection<Entry> entriesDownFrom(long offset) {
    return entries.byOffset().headMap(offset, true).descendingMap().values();
  }

  public boolean isSettled(long offset) {
    return offset < next && !entries.byOffset().containsKey(offset);
  }

  /** Returns how old a delayed record will be when it is due, or 0 if it is not delayed or its age is unknown. */
  long ageWhenDueMs(long offset) {
    Entry entry = entries.get(offset);
    return entry == null || entry.state != Entry.State.DELAYED || entry.timestampMs < 0 ? 0
        : Math.max(0, entry.untilMs - entry.timestampMs);
  }

  Lease leaseOf(Entry entry) {
    return new Lease(generation(), number, entry.offset, entry.holder);
  }

  // ---- following the topic

  /** Starts to track the next record of the partition. The offsets between {@link #next} and it have no records. */
  Entry admit(long offset, long deliverAtMs, Now now) {
    return admit(offset, -1, deliverAtMs, null, KeyOrder.UNKNOWN, now);
  }

  /** @param letter a complete copy of the record, or null */
  Entry admit(long offset, long timestampMs, long deliverAtMs, @Nullable LetterPosition letter, long key, Now now) {
    if (offset < next) {
      throw new IllegalStateException("offset " + offset + " was admitted before; the next offset is " + next);
    }
    advanceTo(offset + 1);
    Entry entry = new Entry(offset);
    entry.letter = letter;
    queue.order().placeLast(entry, number, key);
    entry.untilMs = deliverAtMs;
    if (DeliverAt.isTooLate(queue, deliverAtMs, timestampMs, now.scheduleMs())) {
      deliveries.dieUndelivered(entry, now);
    } else {
      track(entry, now);
    }
    return entry;
  }

  /**
   * Starts to track an unsettled record of a {@link Checkpoint}, at any offset that has no entry. As after a failover,
   * the copies of a key precede its other records, which are in the order of partition and offset.
   *
   * @param letter a complete copy of the record, or null
   */
  void addUnsettled(long offset, long deliverAtMs, @Nullable LetterPosition letter, Now now) {
    advanceTo(offset + 1);
    Entry entry = new Entry(offset);
    entry.letter = letter;
    queue.order().placeAfter(null, entry, number, KeyOrder.UNKNOWN);
    entry.untilMs = deliverAtMs;
    track(entry, now);
  }

  private void track(Entry entry, Now now) {
    link(entry, queue.rules().isDue(entry.untilMs, now) ? Entry.State.AVAILABLE : Entry.State.DELAYED);
  }

  /** Settles the offsets from {@link #next} up to this one, which have no records. */
  void advanceTo(long offset) {
    if (offset > next) {
      moveNext(offset);
    }
  }

  private void moveNext(long offset) {
    next = offset;
    stored.markHeaderChanged();
    queue.changed(this);
  }

  /**
   * Counts the lost records among the offsets from {@link #next} up to this one, which the caller then passes. A gap
   * does not show when compaction created it, so a gap that is older than the queue also counts.
   *
   * @param admitted whether the caller admits a record at the offset
   * @param removed returns how many offsets of a range without records once had a record
   */
  void countGap(long offset, boolean admitted, LongBinaryOperator removed) {
    if (next < offset) {
      lose(admitted ? offset : RunningTotal.IN_HEADER, removed.applyAsLong(next, offset));
    }
  }

  /** Counts non-matching records that the caller settles. See {@link RunningTotal#add} for the position. */
  void countFiltered(long position, long count) {
    stored.addFiltered(position, count);
    queue.changed(this);
  }

  void countCancelled(long offset) {
    stored.addCancelled(offset);
  }

  void countDead() {
    dead++;
    stored.markHeaderChanged();
  }

  void lose(long position, long count) {
    if (count > 0) {
      stored.addLost(position, count);
      queue.countLost(count);
    }
  }

  private void lose(Entry entry) {
    unlink(entry);
    if (entry.letter == null) {
      lose(entry.offset, 1);
    } else {
      // An original that was removed before its key was read has none, but its copy has.
      queue.reopenCopy(entry.letter, entry.key() == KeyOrder.NO_KEY ? KeyOrder.UNKNOWN : entry.key());
    }
  }

  /** Settles the waiting records in a range that no longer has records, and counts them as lost. */
  void forget(long from, long to) {
    List<Entry> gone = entries.byOffset().subMap(from, Math.max(from, to)).values().stream()
        .filter(entry -> entry.state == Entry.State.AVAILABLE || entry.state == Entry.State.DELAYED).toList();
    gone.forEach(this::lose);
    // The key of a removed record that is still leased can no longer be read.
    Entry leased;
    while ((leased = queue.order().firstUnknown(number, from)) != null && leased.offset < to) {
      setKey(leased, KeyOrder.NO_KEY);
    }
  }

  /** Sets the unknown key of a record of an ordered queue. */
  void setKey(Entry entry, long key) {
    unlink(entry);
    queue.order().setKey(entry, key);
    link(entry, entry.state);
  }

  /** Follows the log start offset, and counts the waiting records and the unread offsets below it as lost. */
  public void trim(long logStartOffset) {
    forget(0, logStartOffset);
    if (!Copies.areIn(number)) {
      lose(RunningTotal.IN_HEADER, logStartOffset - next);
      advanceTo(logStartOffset);
    }
  }

  /** Follows a log that an unclean election has shortened, so that new records at the lost offsets are delivered. */
  public void truncate(long endOffset) {
    if (endOffset < next) {
      List.copyOf(entries.byOffset().tailMap(endOffset).values()).forEach(this::lose);
      queue.cancellations().revoke(number, endOffset, Long.MAX_VALUE);
      moveNext(endOffset);
    }
  }

  /** Makes a dead record available again, with a delivery count of zero. Does nothing if the record is not dead. */
  public void reopen(long offset) {
    reopen(offset, null, KeyOrder.UNKNOWN);
  }

  /** @param letter a complete copy of the record, or null */
  public void reopen(long offset, @Nullable LetterPosition letter, long key) {
    Entry entry = entries.get(offset);
    if (offset < next && (entry == null || entry.state == Entry.State.DYING)) {
      if (entry != null) {
        unlink(entry);
      }
      queue.cancellations().revoke(number, offset, offset);
      Entry reopened = new Entry(offset);
      reopened.letter = letter;
      queue.order().placeAfter(entries.below(offset), reopened, number, key);
      link(reopened, Entry.State.AVAILABLE);
      queue.markDeliverable();
    }
  }

  /** Removes the references to a former dead-letter topic. */
  void forgetLetters() {
    for (Entry entry : entries.byOffset().values().stream().filter(one -> one.letter != null).toList()) {
      unlink(entry);
      entry.letter = null;
      link(entry, entry.state);
    }
  }

  // ---- indexes: an entry is changed only between unlink and link, or before relinkAsLeased

  void link(Entry entry, Entry.State state) {
    entry.state = state;
    add(entry);
    stored.markChanged(entry.offset);
    queue.changed(this);
  }

  /** Like an unlink and a link of an available entry, but the entry keeps its position in its key's line. */
  void relinkAsLeased(Entry entry) {
    entries.remove(entry);
    entry.state = Entry.State.LEASED;
    queue.order().onLeased(entry);
    entries.add(entry);
    stored.markChanged(entry.offset);
    queue.changed(this);
  }

  void add(Entry entry) {
    queue.order().add(entry);
    entries.add(entry);
    queue.account(entry, 1);
  }

  void remove(Entry entry) {
    entries.remove(entry);
    queue.order().remove(entry);
    queue.account(entry, -1);
  }

  void onBlockedChanged(Entry entry) {
    entries.onBlockedChanged(entry);
  }

  void unlink(Entry entry) {
    boolean wasFull = freeLeases() == 0;
    remove(entry);
    stored.markChanged(entry.offset);
    queue.changed(this);
    if (wasFull) {
      queue.markDeliverable();
    }
  }

  // ---- storage

  /** Begins the definition's generation. Nothing is written, because stored records carry their generation. */
  void reset() {
    List.copyOf(entries.byOffset().values()).forEach(this::unlink);
    stored.clearPages();
    storedGeneration = generation();
    next = queue.definition().startOffset(number);
  }

  void writeChanges(List<StateRecord> out) {
    stored.writeChanges(new StoredPartition.Header(storedGeneration, next, dead), entries.byOffset(), out);
  }

  void writeTombstones(List<StateRecord> out) {
    stored.writeTombstones(out);
  }

  void restoreHeader(RecordReader in) {
    StoredPartition.Header header = stored.restoreHeader(in);
    storedGeneration = Math.max(storedGeneration, header.generation());
    next = header.generation() == storedGeneration ? header.next() : next;
    dead = header.dead();
  }

  /** Restores a page after the header. If the header's last change was lost, the entries advance the next offset. */
  void restorePage(int slot, RecordReader in, Now now) {
    int generation = in.natural();
    if (generation > storedGeneration) { // the first pages of a lost seek, without their header
      reset();
      storedGeneration = generation;
      next = 0;
    }
    for (Entry entry : stored.restorePage(slot, in, generation == storedGeneration)) {
      entry.expiryMs = now.monotonicMs() + queue.rules().restoredLeaseMs(entry, now);
      queue.order().placeAfter(null, entry, number, queue.rules().restoredKey(entry));
      add(entry);
      advanceTo(entry.offset + 1);
    }
  }
}
