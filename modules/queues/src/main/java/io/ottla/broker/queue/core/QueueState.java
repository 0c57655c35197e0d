package io.ottla.broker.queue.core;

import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.RecordReader;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.Webhook;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The state of one queue at its coordinator. Operations change the state immediately. A {@link QueueMachine} then
 * appends {@link #takeChanges} to the log, and discards the state if the append fails. A result must not be revealed
 * before those records are committed. Not thread-safe.
 */
public final class QueueState {
  private static final int PARTITION_HEAP_BYTES = 600;
  private static final String OMITTED_REASON = "(Omitted: memory limit.)";

  private final QueueMemory memory;
  private final QueueRules rules;
  private final ToLongFunction<QueueDefinition> lifetimeMs;
  private final NavigableMap<Integer, QueuePartition> partitions = new TreeMap<>();
  /** The partitions that may have entries. */
  private final NavigableMap<Integer, QueuePartition> active = new TreeMap<>();
  private final Set<QueuePartition> changed = new LinkedHashSet<>();
  /** Changes of the queue as a whole, which are written after those of the partitions. */
  private final List<StateRecord> trailing = new ArrayList<>();
  private final LetterLedger letters = new LetterLedger(this);
  private final Cancellations cancellations = new Cancellations(this);
  private final UnreadableRecords unreadable = new UnreadableRecords(this);
  private final KeyOrder order;
  private QueueDefinition definition;
  private RedriveCursor redriveCursor = RedriveCursor.NONE;
  private @Nullable PushFailure lastFailure;
  /** The restarts of the webhook that have made the waiting retries due. */
  private long restarts;
  /** Null until the queue has stored its seeks. */
  private @Nullable StoredSeeks storedSeeks;
  private boolean seeksChanged = true;
  private boolean held;
  private long heapBytes;
  private int dying;
  private int returned;
  private long newLosses;
  private boolean deliverable;

  /** Creates the state of a queue whose topic can remove a record at any time. */
  public QueueState(QueueDefinition definition, QueueMemory memory, QueueRules rules) {
    this(definition, memory, rules, _ -> 0);
  }

  /**
   * Creates an empty state.
   *
   * @param lifetimeMs returns the age up to which the topic keeps a queue's unsettled records
   */
  public QueueState(QueueDefinition definition, QueueMemory memory, QueueRules rules,
      ToLongFunction<QueueDefinition> lifetimeMs) {
    this.definition = definition;
    this.memory = memory;
    this.rules = rules;
    this.lifetimeMs = lifetimeMs;
    this.order = new KeyOrder(this, definition.settings().ordered());
  }

  /**
   * Restores the state from the latest record of each of the queue's keys.
   *
   * @throws RecordReader.MalformedStateException if this version cannot read a record
   */
  public void restore(Collection<StateRecord> records, Now now) {
    held = records.isEmpty() && definition.hasSkippedGenerations() && !isRestoring();
    // The type is the first byte of a key. The seeks come first, and each header precedes its pages.
    Comparator<StateRecord> byType =
        Comparator.comparingInt(one -> one.key()[0] == QueueRecordFormat.SEEKS ? 0 : one.key()[0]);
    for (StateRecord record : records.stream().sorted(byType).toList()) {
      RecordReader key = new RecordReader(record.key());
      RecordReader value = QueueRecordFormat.value(Objects.requireNonNull(record.value()));
      int type = key.type();
      key.id();
      switch (type) {
        case QueueRecordFormat.PARTITION -> partition(key.natural()).restoreHeader(value);
        case QueueRecordFormat.PAGE -> partition(key.natural()).restorePage(key.natural(), value, now);
        case QueueRecordFormat.REDRIVE -> redriveCursor = QueueRecordFormat.redrive(value);
        case QueueRecordFormat.FAILURE -> lastFailure = QueueRecordFormat.failure(value);
        case LetterLedger.BATCH, LetterLedger.EXAMINED, LetterLedger.RESTORED, LetterLedger.LATE ->
            letters.restore(type, value, record.value().length);
        case QueueRecordFormat.RESTARTS -> restarts = value.number();
        case QueueRecordFormat.SEEKS -> restoreSeeks(StoredSeeks.read(value));
        case QueueRecordFormat.CANCELLATIONS -> cancellations.restore(value);
        default -> throw new RecordReader.MalformedStateException("unknown record type " + type);
      }
      value.end();
    }
    active.putAll(partitions);
    applyRestarts();
  }

  private void restoreSeeks(StoredSeeks stored) {
    storedSeeks = stored;
    held = stored.discarded() && definition.hasSkippedGenerations();
    definition = stored.addTo(definition);
  }

  /** Returns the definition, including the seeks that a quorum recovery has lost. */
  public QueueDefinition definition() {
    return definition;
  }

  /** Applies a later revision of the definition. A partition with a new generation discards its records' state. */
  public void update(QueueDefinition revision) {
    if (revision.revision() > definition.revision()) {
      held &= revision.hasSkippedGenerations();
      seeksChanged = true;
      QueueDefinition next = storedSeeks == null ? revision : storedSeeks.addTo(revision);
      List<QueuePartition> sought = partitions.values().stream()
          .filter(partition -> Lease.generationOf(next, partition.number()) != partition.generation()).toList();
      memory.add(definition.owner(), -heapBytes);
      boolean filterChanged = !Objects.equals(definition.settings().filter(), next.settings().filter());
      definition = next;
      memory.add(definition.owner(), heapBytes);
      sought.forEach(QueuePartition::reset);
      order.setEnabled(next.settings().ordered(), partitions.values());
      applyRestarts();
      if (next.settings().deadLetterTopic() == null) {
        unreadable.resumeDead();
      }
      if (filterChanged) {
        List.copyOf(active.values()).forEach(partition -> partition.deliveries().endReturnDelays());
      }
      markDeliverable();
    }
  }

  /**
   * Makes the waiting retries due after a new URL or a resume. The stored count follows the changed pages, so the next
   * coordinator repeats this step if it lacks any of them.
   */
  private void applyRestarts() {
    Webhook webhook = definition.webhook();
    Long total = webhook == null ? null : webhook.restarts();
    if (total != null && total > restarts) {
      List.copyOf(active.values()).forEach(partition -> partition.deliveries().endRetryDelays());
      restarts = total;
      trailing.add(new StateRecord(key(QueueRecordFormat.RESTARTS), QueueRecordFormat.value().number(total).bytes()));
    }
  }

  public QueuePartition partition(int number) {
    return partitions.computeIfAbsent(number, _ -> {
      charge(PARTITION_HEAP_BYTES);
      return new QueuePartition(this, number);
    });
  }

  /** Returns a partition's state without allocating it, or null if the queue has not touched the partition. */
  @Nullable
  QueuePartition existing(int number) {
    return partitions.get(number);
  }

  /** Returns the first offset of a partition that the queue has not looked at. */
  public long next(int number) {
    QueuePartition partition = partitions.get(number);
    return partition == null ? definition.startOffset(number) : partition.next();
  }

  /** Returns the lowest offset of a partition that is not settled. */
  public long start(int number) {
    QueuePartition partition = partitions.get(number);
    return partition == null ? next(number) : partition.start();
  }

  /** Returns the lowest offset of a partition that is available or leased, or else {@link #next}. */
  public long oldestDue(int number) {
    QueuePartition partition = partitions.get(number);
    return partition == null ? next(number) : partition.oldestDue();
  }

  /** Returns the counts of a partition, given its high watermark. */
  public QueueCounts counts(int number, long endOffset) {
    QueuePartition partition = partitions.get(number);
    return partition == null ? new QueueCounts(Math.max(0, endOffset - next(number)), 0, 0, 0, 0)
        : partition.counts(endOffset);
  }

  /** Returns whether a partition or the memory budget has reached its limit for waiting records. */
  public boolean isFull() {
    return !mayGrow() || active.values().stream().anyMatch(partition -> !partition.canAdmit());
  }

  /** Returns whether the queue's owner has used its share of the memory budget, including the reserve. */
  public boolean isOwnerExhausted() {
    return memory.isExhaustedFor(definition.owner());
  }

  /** Returns the new end of the lease for an extension, 0 for any other success, or {@link QueuePartition#LOST}. */
  public long settle(Lease lease, Settlement how, Now now) {
    QueuePartition partition = of(lease);
    return partition == null ? QueuePartition.LOST
        : partition.deliveries().settle(lease.offset(), lease.holder(), how, now);
  }

  /** Returns the partition of a lease, or null if the queue has not touched it or a seek has ended the lease. */
  @Nullable
  QueuePartition of(Lease lease) {
    return lease.isCurrentIn(definition) ? partitions.get(lease.partition()) : null;
  }

  /** Makes the records of a holder that never received them available again. Their deliveries do not count. */
  public void abandon(long holder, Now now) {
    List.copyOf(active.values()).forEach(partition -> partition.deliveries().abandon(holder, now));
  }

  /** Ends the leases and the delays that are due. */
  public void expire(Now now) {
    active.values().removeIf(partition -> !partition.hasEntries());
    List.copyOf(active.values()).forEach(partition -> partition.deliveries().expire(now));
  }

  /** Returns the number of records that the queue has read and not settled, except those that wait for their keys. */
  public int unblocked() {
    return active.values().stream().mapToInt(partition -> partition.unsettled() - partition.waitingForKey()).sum();
  }

  /** Returns whether there are dead records to copy, other than suspended ones. */
  public boolean hasDying() {
    return dying > 0 && dying > unreadable.suspendedDying();
  }

  /** Returns dead records to copy. The caller may copy them only after the current state is committed. */
  public List<DeadRecord> dying(int max) {
    return active.values().stream().flatMap(QueuePartition::dying).limit(max).toList();
  }

  /** Settles a dead record whose copy is acknowledged, or that is lost because its original is gone. */
  public void settleDead(Lease lease, boolean copied) {
    QueuePartition partition = of(lease);
    if (partition != null) {
      partition.deliveries().settleDead(lease.offset(), lease.holder(), copied);
    }
  }

  /** Returns how old a released record will be when it is due, or 0 if it is not delayed or its age is unknown. */
  public long ageWhenDueMs(Lease lease) {
    QueuePartition partition = of(lease);
    return partition == null ? 0 : partition.ageWhenDueMs(lease.offset());
  }

  /** Returns the number of records that were found lost since the last call. */
  public long takeNewLosses() {
    long result = newLosses;
    newLosses = 0;
    return result;
  }

  /** Returns the dead record of a lease, or null unless it is still to be copied and is not suspended. */
  @Nullable
  DeadRecord dying(Lease lease) {
    QueuePartition partition = of(lease);
    return partition == null ? null : partition.dying(lease.offset(), lease.holder());
  }

  /** Returns whether the dead record of a lease is still to be copied, even if it is suspended. */
  boolean isDying(Lease lease) {
    QueuePartition partition = of(lease);
    Entry entry = partition == null ? null : partition.entry(lease.offset());
    return entry != null && entry.state == Entry.State.DYING && entry.holder == lease.holder();
  }

  public UnreadableRecords unreadable() {
    return unreadable;
  }

  public LetterLedger letters() {
    return letters;
  }

  /** Makes a dead letter available in place of its original. The key is a {@link KeyOrder#hash}, or unknown. */
  public void reopenCopy(LetterPosition letter, long key) {
    QueuePartition copies = partition(Copies.partitionOf(letter.partition()));
    copies.advanceTo(letter.offset() + 1);
    copies.reopen(letter.offset(), null, key);
  }

  /** Returns the partitions of the {@link Copies}. */
  Collection<QueuePartition> copies() {
    return partitions.tailMap(Copies.FIRST_PARTITION).values();
  }

  public QueueCounts copyCounts() {
    return copies().stream().map(copies -> copies.counts(0)).reduce(QueueCounts.ZERO, QueueCounts::plus);
  }

  /** Counts the waiting copies as lost, because their topic was deleted. */
  public void forgetCopies() {
    copies().forEach(copies -> copies.forget(0, Long.MAX_VALUE));
  }

  /**
   * Returns the lowest offset that the queue needs in a partition of a dead-letter topic, or {@link Long#MAX_VALUE}.
   *
   * @param awaitsRedrive whether the queue also needs the dead letters that no redrive has examined
   */
  public long lowestLetter(UUID topicId, int partition, boolean awaitsRedrive) {
    QueuePartition copies = partitions.get(Copies.partitionOf(partition));
    long lowest = copies != null && copies.hasEntries() && letters.examined().topicId().equals(topicId) ? copies.start()
        : Long.MAX_VALUE;
    List<Long> examined = redriveCursor.topicId().equals(topicId) ? redriveCursor.offsets() : List.of();
    return awaitsRedrive ? Math.min(lowest, partition < examined.size() ? examined.get(partition) : 0) : lowest;
  }

  /** Returns whether the queue delivers nothing, because a restore has not set its progress yet. A seek ends that. */
  public boolean isRestoring() {
    return definition.generationOf(0) == 0 && letters.restored() == null
        && definition.start().equals(QueueDefinition.RESTORE);
  }

  /**
   * Returns whether the queue delivers nothing, because it had no stored state after a quorum recovery. The recovery
   * has probably lost the queue's deletion, and the queue would repeat all records. A seek ends the hold.
   */
  public boolean isHeld() {
    return held;
  }

  boolean delivers() {
    return !held && !isRestoring() && !rules.isPaused(definition);
  }

  public RedriveCursor redriveCursor() {
    return redriveCursor;
  }

  public void setRedriveCursor(RedriveCursor cursor) {
    redriveCursor = cursor;
    trailing.add(new StateRecord(key(QueueRecordFormat.REDRIVE), QueueRecordFormat.redrive(cursor)));
  }

  public @Nullable PushFailure lastFailure() {
    return lastFailure;
  }

  public void setLastFailure(PushFailure failure) {
    lastFailure = failure;
    trailing.add(new StateRecord(key(QueueRecordFormat.FAILURE), QueueRecordFormat.failure(failure)));
  }

  void append(int type, byte[] value) {
    trailing.add(new StateRecord(key(type), value));
  }

  private byte[] key(int type) {
    return QueueRecordFormat.key(type, definition.queueId()).bytes();
  }

  /** Returns whether a tracked record may have become deliverable since the last call. */
  public boolean takeDeliverable() {
    boolean result = order.takeUnblocked() || deliverable;
    deliverable = false;
    return result;
  }

  /** Returns the records for all changes since the last call. Losing a suffix of them leaves a valid state. */
  public List<StateRecord> takeChanges() {
    if (changed.isEmpty() && trailing.isEmpty() && !seeksChanged) {
      return List.of();
    }
    List<StateRecord> records = new ArrayList<>();
    if (seeksChanged) {
      writeSeeks(records);
    }
    cancellations.writeChanges(records);
    // A copy must be stored before the removal of the original that it replaces.
    for (QueuePartition partition : changed) {
      if (Copies.areIn(partition.number())) {
        partition.writeChanges(records);
      }
    }
    changed.forEach(partition -> partition.writeChanges(records));
    records.addAll(trailing);
    changed.clear();
    trailing.clear();
    return records;
  }

  private void writeSeeks(List<StateRecord> out) {
    StoredSeeks current = new StoredSeeks(held, definition.allGenerations(), definition.startOffsets());
    if (!current.equals(storedSeeks)) {
      out.add(current.record(definition.queueId()));
      storedSeeks = current;
    }
    seeksChanged = false;
  }

  /** Returns the records that delete all keys of a deleted queue. */
  public List<StateRecord> tombstones() {
    List<StateRecord> records = new ArrayList<>();
    partitions.values().forEach(partition -> partition.writeTombstones(records));
    records.add(new StateRecord(key(QueueRecordFormat.REDRIVE), null));
    records.add(new StateRecord(key(QueueRecordFormat.FAILURE), null));
    if (restarts > 0) {
      records.add(new StateRecord(key(QueueRecordFormat.RESTARTS), null));
    }
    cancellations.writeTombstone(records);
    letters.storedTypes().forEach(type -> records.add(new StateRecord(key(type), null)));
    if (storedSeeks != null) {
      records.add(new StateRecord(key(QueueRecordFormat.SEEKS), null));
    }
    return StoredSeeks.deletion(definition.queueId(), records);
  }

  public long heapBytes() {
    return heapBytes;
  }

  /** Returns the state's memory to the budget. The state must not be used afterwards. */
  public void close() {
    charge(-heapBytes);
  }

  // ---- for the other classes of this package

  long recordLifetimeMs() {
    return lifetimeMs.applyAsLong(definition);
  }

  void countLost(long count) {
    newLosses += count;
  }

  Cancellations cancellations() {
    return cancellations;
  }

  KeyOrder order() {
    return order;
  }

  QueueRules rules() {
    return rules;
  }

  NavigableMap<Integer, QueuePartition> active() {
    return active;
  }

  boolean mayGrow() {
    return memory.allowsGrowth(definition.owner(), heapBytes);
  }

  boolean mayGrowBacklog() {
    return memory.allowsBacklog(definition.owner(), heapBytes);
  }

  /** Returns the reason to keep for a dead record. Long reasons must not take an owner beyond its share of memory. */
  String affordable(String reason) {
    return reason.length() > OMITTED_REASON.length() && isOwnerExhausted() ? OMITTED_REASON : reason;
  }

  void changed(QueuePartition partition) {
    changed.add(partition);
    active.putIfAbsent(partition.number(), partition);
  }

  void markDeliverable() {
    deliverable = true;
  }

  /** @param sign 1 for an entry that was added, -1 for one that was removed */
  void account(Entry entry, int sign) {
    charge(sign * entry.heapBytes());
    dying += entry.state == Entry.State.DYING ? sign : 0;
    countReturned(entry, sign);
  }

  void countReturned(Entry entry, int sign) {
    returned += entry.holder == Entry.RETURNED ? sign : 0;
  }

  /** Returns the number of delayed or available records whose last attempt did not count. */
  int returned() {
    return returned;
  }

  void charge(long bytes) {
    heapBytes += bytes;
    memory.add(definition.owner(), bytes);
  }
}
