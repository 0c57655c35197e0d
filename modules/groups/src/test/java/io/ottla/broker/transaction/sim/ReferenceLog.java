package io.ottla.broker.transaction.sim;

import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.Record;
import io.ottla.common.record.RecordBatch;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.TransactionMarker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The reference model of a data partition: every record that was ever below a leader's high watermark, unaffected by
 * compaction and retention. The next marker of a record's producer decides whether the record is committed.
 */
final class ReferenceLog {
  private final World world;
  private final String name;
  private final List<Entry> entries = new ArrayList<>();
  private final Map<Long, List<Entry>> openByProducer = new HashMap<>();
  /** The highest offset of a committed record, by key. */
  private final Map<Integer, Long> newest = new HashMap<>();

  enum Status {
    OPEN,
    COMMITTED,
    ABORTED,
    MARKER
  }

  static final class Entry {
    final long offset;
    final int value;
    final long replicatedAtMs;
    Status status;
    /** The offset of the marker that has decided the record, or of the record itself if it needs no marker. */
    long decidedAt;

    private Entry(long offset, int value, Status status, long replicatedAtMs) {
      this.offset = offset;
      this.value = value;
      this.status = status;
      this.replicatedAtMs = replicatedAtMs;
      this.decidedAt = status == Status.OPEN ? Long.MAX_VALUE : offset;
    }
  }

  ReferenceLog(World world, String name) {
    this.world = world;
    this.name = name;
  }

  List<Entry> entries() {
    return entries;
  }

  /** Returns the entry at an offset, or null if the offset is not committed yet. */
  @Nullable
  Entry at(long offset) {
    return offset < entries.size() ? entries.get((int) offset) : null;
  }

  /** Copies the newly committed batches of a leader. */
  void follow(SimReplica leader) {
    long highWatermark = leader.local.highWatermark();
    while (entries.size() < highWatermark) {
      List<RecordBatch> batches =
          RecordBatches
              .verified(leader.log.reader().verified(leader.log.reader().read(entries.size(), 1 << 20, highWatermark)));
      batches.forEach(this::add);
      if (batches.getLast().nextOffset() != entries.size()) {
        throw new IllegalStateException(name + " has lost records before they were committed");
      }
    }
  }

  private void add(RecordBatch batch) {
    TransactionMarker marker = TransactionMarker.read(batch.bytes(), 0);
    if (marker != null) {
      world.trace(() -> name + " commits " + marker + " at " + batch.baseOffset());
      entries.add(new Entry(batch.baseOffset(), -1, Status.MARKER, world.nowMs()));
      List<Entry> open = openByProducer.getOrDefault(marker.producerId(), List.of());
      if (!open.isEmpty()) {
        for (Entry entry : open) {
          entry.decidedAt = batch.baseOffset();
          decide(entry, marker.commit() ? Status.COMMITTED : Status.ABORTED);
        }
        open.clear();
      }
      return;
    }
    for (Record record : batch) {
      boolean transactional = BatchFormat.isTransactional(batch.bytes(), 0);
      Entry entry = new Entry(record.offset(), SimBatch.valueOf(record), transactional ? Status.OPEN : Status.COMMITTED,
          world.nowMs());
      entries.add(entry);
      if (transactional) {
        openByProducer.computeIfAbsent(batch.producerId(), _ -> new ArrayList<>()).add(entry);
      } else {
        decide(entry, Status.COMMITTED);
      }
    }
  }

  private void decide(Entry entry, Status status) {
    entry.status = status;
    if (status == Status.COMMITTED) {
      newest.merge(SimBatch.keyOf(entry.value), entry.offset, Math::max);
    }
  }

  /** Returns whether a later committed record has the same key, so that compaction may remove this one. */
  boolean isReplaced(Entry entry) {
    return newest.getOrDefault(SimBatch.keyOf(entry.value), -1L) > entry.offset;
  }

  /** Returns the last stable offset that belongs to a high watermark, without regard to the log start offset. */
  long stableOffset(long highWatermark) {
    for (Entry entry : entries) {
      if (entry.offset >= highWatermark || entry.decidedAt >= highWatermark) {
        return entry.offset;
      }
    }
    return entries.size();
  }

  /** Returns the end of the offsets that were committed before a time. */
  long endAt(long timeMs) {
    return entries.stream().takeWhile(entry -> entry.replicatedAtMs < timeMs).count();
  }

  @Override
  public String toString() {
    return name;
  }
}
