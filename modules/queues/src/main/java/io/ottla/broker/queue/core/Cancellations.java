package io.ottla.broker.queue.core;

import io.ottla.broker.coordinator.core.RecordReader;
import io.ottla.broker.coordinator.core.RecordWriter;
import io.ottla.broker.coordinator.core.StateRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A bounded write-ahead log of a queue's latest cancellations, which makes a retried cancellation idempotent. It is
 * stored before the pages that it changes, and a restore applies it again. So a failover never leaves a record that is
 * listed here and can be delivered, or that is cancelled and has never been listed.
 */
final class Cancellations {
  static final int MAX_KEPT = 500;
  private static final int MAX_KEPT_WITHOUT_MEMORY = 16;
  private static final int CANCELLED_HEAP_BYTES = 48;
  private static final int FORGOTTEN_HEAP_BYTES = 80;

  private final QueueState queue;
  /** Oldest first. */
  private final List<Cancelled> latest = new ArrayList<>();
  /** By partition, the highest offset whose cancellation has been evicted. */
  private final Map<Integer, Long> forgotten = new TreeMap<>();
  private long chargedBytes;
  private boolean changed;
  private boolean stored;

  record Cancelled(int partition, int generation, long offset, int deliveries) {}

  Cancellations(QueueState queue) {
    this.queue = queue;
  }

  /** Settles a waiting record without a delivery. */
  void cancel(QueuePartition partition, Entry entry) {
    partition.deliveries().cancel(entry);
    latest.add(new Cancelled(partition.number(), partition.generation(), entry.offset, entry.deliveries));
    int limit = queue.mayGrow() ? MAX_KEPT : MAX_KEPT_WITHOUT_MEMORY;
    List<Cancelled> evicted = latest.subList(0, Math.max(0, latest.size() - limit));
    evicted.forEach(one -> forgotten.merge(one.partition, one.offset, Math::max));
    evicted.clear();
    changed = true;
    account();
  }

  /** Returns the cancellation of a record since its partition's last seek, or null if none is known. */
  @Nullable
  Cancelled find(int partition, long offset) {
    int generation = Lease.generationOf(queue.definition(), partition);
    return latest.stream()
        .filter(one -> one.partition == partition && one.offset == offset && one.generation == generation).findAny()
        .orElse(null);
  }

  /** Returns whether a record may have been cancelled although {@link #find} returns null. */
  boolean mayHaveForgotten(int partition, long offset) {
    return offset <= forgotten.getOrDefault(partition, -1L)
        || (offset < queue.definition().startOffset(partition)
            && Lease.generationOf(queue.definition(), partition) > 0);
  }

  /** Removes the cancellations from one offset up to and including another, because the offsets are used again. */
  void revoke(int partition, long first, long last) {
    if (latest.removeIf(one -> one.partition == partition && one.offset >= first && one.offset <= last)) {
      changed = true;
      account();
    }
  }

  private void account() {
    long bytes = (long) latest.size() * CANCELLED_HEAP_BYTES + (long) forgotten.size() * FORGOTTEN_HEAP_BYTES;
    queue.charge(bytes - chargedBytes);
    chargedBytes = bytes;
  }

  void writeChanges(List<StateRecord> out) {
    if (changed) {
      RecordWriter value = QueueRecordFormat.value();
      value.list(latest, one -> value.number(one.partition).number(one.generation).number(one.offset)
          .number(one.deliveries));
      value.list(forgotten.entrySet(), one -> value.number(one.getKey()).number(one.getValue()));
      out.add(new StateRecord(key(), value.bytes()));
      changed = false;
      stored = true;
    }
  }

  void writeTombstone(List<StateRecord> out) {
    if (stored) {
      out.add(new StateRecord(key(), null));
    }
  }

  private byte[] key() {
    return QueueRecordFormat.key(QueueRecordFormat.CANCELLATIONS, queue.definition().queueId()).bytes();
  }

  /** Restores the log after the partitions, and completes the cancellations whose page was lost. */
  void restore(RecordReader in) {
    latest.addAll(in.list(() -> new Cancelled(in.natural(), in.natural(), in.number(), in.natural())));
    in.list(() -> Map.entry(in.natural(), in.number())).forEach(one -> forgotten.put(one.getKey(), one.getValue()));
    stored = true;
    account();
    for (Cancelled one : latest) {
      QueuePartition partition = queue.existing(one.partition);
      Entry entry = partition == null ? null : partition.entry(one.offset);
      if (partition != null && entry != null && partition.generation() == one.generation) {
        partition.deliveries().cancel(entry);
      }
    }
  }
}
