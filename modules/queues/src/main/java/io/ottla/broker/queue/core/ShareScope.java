package io.ottla.broker.queue.core;

import io.ottla.broker.coordinator.core.Now;
import io.ottla.common.record.PackedRecords;
import io.ottla.common.record.Record;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.ToIntBiFunction;

/**
 * Selects the cached records for a share fetch, which can use only the partitions that its broker leads.
 *
 * @param partitions the partitions, in the order in which they fill the response
 * @param batchLimit the number of records up to which the fetch may exceed its limit to complete a stored batch
 * @param minBytes the fetch waits for this many bytes of keys and values, unless it reaches another limit
 * @param origin returns the partition of the original, given a partition of the dead-letter topic and a copy from it
 */
public record ShareScope(List<Integer> partitions, int batchLimit, int minBytes,
    ToIntBiFunction<Integer, Record> origin) {
  /** A record counts as a suspect only after this many failed deliveries. */
  private static final int MIN_FAILURES = 2;

  /** The number of records to read for a fetch of whole batches, so that the cache usually has the batch's end. */
  private static final int BATCH_READ = 1_024;

  /** The records that a fetch would get now. */
  public static final class Selection {
    private final RecordCache cache;
    private final int maxRecords;
    private final int maxBytes;
    private final ShareScope scope;
    private final int suspectAfter;
    private final List<Picked> picked = new ArrayList<>();
    private long bytes;
    private boolean full;

    private record Picked(QueuePartition partition, Entry entry, Record record) {}

    private Selection(RecordCache cache, int maxRecords, int maxBytes, ShareScope scope, int maxDeliveries) {
      this.cache = cache;
      this.maxRecords = maxRecords;
      this.maxBytes = maxBytes;
      this.scope = scope;
      this.suspectAfter = Math.max(MIN_FAILURES, maxDeliveries - 1);
    }

    /**
     * Adds a partition's records. A record's last delivery has a response of its own. Otherwise, a record that crashes
     * its consumers would use up the deliveries of all records that are fetched with it.
     */
    private void add(QueuePartition partition, Predicate<Record> wanted) {
      Iterator<Entry> entries = partition.available().iterator();
      for (int free = partition.freeLeases(); !full && free > 0 && entries.hasNext();) {
        Entry entry = entries.next();
        Record record = cache.get(entry);
        if (record == null || (picked.size() >= maxRecords && !continuesBatch(entry))) {
          break;
        }
        if (wanted.test(record)) {
          boolean alone = entry.deliveries >= suspectAfter;
          bytes += ReadAhead.payloadBytes(record);
          if (picked.isEmpty() || (!alone && bytes <= maxBytes)) {
            picked.add(new Picked(partition, entry, record));
            free--;
          }
          full = alone || bytes >= maxBytes;
        }
      }
      full |= picked.size() >= maxRecords;
    }

    private boolean continuesBatch(Entry entry) {
      return picked.size() < scope.batchLimit && !entry.startsBatch
          && !Copies.areIn(picked.getLast().partition().number())
          && entry.offset == picked.getLast().entry().offset + 1;
    }

    /** Returns whether the fetch has reached a limit, so that further reads cannot add to it. */
    public boolean isFull() {
      return full;
    }

    /** Returns whether the fetch has enough to respond. */
    public boolean isSufficient() {
      return full || (!picked.isEmpty() && (scope.minBytes <= 1 || bytes >= scope.minBytes));
    }

    /** Leases the records. The queue must not have changed since the selection. */
    public List<Message> lease(long holder, int leaseMs, Now now) {
      List<Message> messages = new ArrayList<>(picked.size());
      for (Picked one : picked) {
        cache.remove(one.entry());
        messages.add(one.partition().deliveries().lease(one.entry(), one.record(), holder, leaseMs, now));
      }
      return messages;
    }
  }

  /**
   * Returns the partitions to read for these fetches. While an ordered queue holds a partition back, it must read the
   * partition's keys, which any other partition may be waiting for.
   */
  public static IntPredicate wanted(QueueState queue, List<ShareScope> scopes) {
    Set<Integer> wanted = new HashSet<>();
    scopes.forEach(scope -> wanted.addAll(scope.partitions));
    return number -> wanted.contains(number) || queue.order().holdsBack(number);
  }

  /** Returns how many records to read for a fetch. */
  public int demand(int maxRecords) {
    return Math.max(maxRecords, Math.min(batchLimit, BATCH_READ));
  }

  /** Records where the stored batches of a read start. */
  public static void markBatches(QueueState queue, int number, PackedRecords records) {
    QueuePartition partition = queue.existing(number);
    for (int i = 0; partition != null && i < records.size(); i++) {
      Entry entry = records.startsBatch(i) ? partition.entry(records.offset(i)) : null;
      if (entry != null) {
        entry.startsBatch = true;
      }
    }
  }

  /** Selects either redriven copies or originals, because one response cannot have both in offset order. */
  public Selection select(QueueState queue, ReadAhead readAhead, int maxRecords, int maxBytes) {
    RecordCache cache = readAhead.cache();
    Selection selection =
        new Selection(cache, maxRecords, maxBytes, this, queue.definition().settings().maxDeliveries());
    if (!queue.delivers()) {
      return selection;
    }
    cache.followFilter();
    for (QueuePartition copies : queue.copies()) {
      int number = Copies.topicPartition(copies.number());
      selection.add(copies, copy -> partitions.contains(origin.applyAsInt(number, copy)));
    }
    selection.full |= !selection.picked.isEmpty();
    for (int i = 0; i < partitions.size() && !selection.full; i++) {
      QueuePartition partition = queue.existing(partitions.get(i));
      if (partition != null) {
        selection.add(partition, _ -> true);
      }
    }
    return selection;
  }
}
