package io.ottla.broker.log.cleaner;

import io.ottla.broker.log.Compaction;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.guard.GuardState;
import io.ottla.common.record.BatchCleaning;
import io.ottla.common.record.RecordBatch;
import io.ottla.common.record.RecordCursor;
import io.ottla.common.record.WriteGuard;
import io.ottla.common.time.TimeInterval;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decides which records in a batch to retain during log compaction. Not thread-safe. */
final class RecordFilter {
  private final LatestOffsets latest;
  private final AbortedBatches aborted;
  private final Map<Long, Long> lastBatchOfProducer;
  private final Compaction compaction;
  private final PartitionLog log;
  private final GuardState guards;
  private final long logStartOffset;
  private final long endOffset;
  private final TimeInterval now;

  /** Creates a filter that retains all records from {@code endOffset} on, which the offset map does not cover. */
  RecordFilter(LatestOffsets latest, AbortedBatches aborted, Map<Long, Long> lastBatchOfProducer, Compaction compaction,
      PartitionLog log, GuardState guards, long logStartOffset, long endOffset, TimeInterval now) {
    this.latest = latest;
    this.aborted = aborted;
    this.lastBatchOfProducer = lastBatchOfProducer;
    this.compaction = compaction;
    this.log = log;
    this.guards = guards;
    this.logStartOffset = logStartOffset;
    this.endOffset = endOffset;
    this.now = now;
  }

  /**
   * Returns the part of the batch to retain: the unchanged batch, a rewritten batch, only the header or marker, or null
   * if the batch can be removed entirely.
   */
  @Nullable
  ByteBuffer filter(RecordBatch batch) {
    if (batch.nextOffset() > endOffset) {
      return batch.bytes();
    }
    WriteGuard stored = batch.guard();
    WriteGuard guard = stored != null && guards.holds(stored, batch.baseOffset()) ? stored : null;
    boolean markerObsolete = stored != null && guard == null;
    if (batch.isControl()) {
      // A transaction marker is always retained, because a lagging replica may still need it to end the transaction.
      return markerObsolete ? null : batch.bytes();
    }
    BitSet kept = new BitSet(batch.count());
    boolean tombstones = !aborted.contains(batch) && select(batch, kept);
    if (kept.isEmpty() && guard != null) {
      return BatchCleaning.guardOnly(batch, guard);
    }
    if (kept.isEmpty()) {
      return isNeededForItsProducer(batch) ? BatchCleaning.emptied(batch) : null;
    }
    long horizon = batch.deleteHorizonMs().orElse(tombstones ? compaction.deleteHorizonMs(now.latestMs()) : -1);
    boolean unchanged = kept.cardinality() == batch.count() && horizon == batch.deleteHorizonMs().orElse(-1);
    return unchanged && !markerObsolete ? batch.bytes() : BatchCleaning.retained(batch, kept, horizon, guard);
  }

  /** Sets a bit in {@code kept} for each record to retain, and returns whether any retained record is a tombstone. */
  private boolean select(RecordBatch batch, BitSet kept) {
    boolean tombstonesExpired = batch.deleteHorizonMs().orElse(Long.MAX_VALUE) <= now.earliestMs();
    boolean tombstones = false;
    RecordCursor cursor = batch.cursor();
    for (int i = 0; cursor.next(); i++) {
      byte[] key = cursor.key();
      boolean tombstone = key != null && cursor.valueSize() < 0;
      // A record without a key was accepted before compaction was enabled. No other record can supersede it.
      boolean newest = key == null || latest.get(key) <= cursor.offset();
      if (cursor.offset() >= logStartOffset && newest && !(tombstone && tombstonesExpired)) {
        kept.set(i);
        tombstones |= tombstone;
      }
    }
    return tombstones;
  }

  private boolean isNeededForItsProducer(RecordBatch batch) {
    return lastBatchOfProducer.getOrDefault(batch.producerId(), -1L) == batch.lastOffset()
        && log.producer(batch.producerId()) != null;
  }

  /**
   * The offset map of a compaction pass: the newest offset of each key in a range of the log, up to a memory limit. It
   * stores full keys rather than hashes, because a hash collision would delete the record of the older key. This class
   * is not thread-safe.
   */
  static final class LatestOffsets {
    /** The memory overhead per key: the map entry, the boxed offset, the buffer and the array header. */
    private static final int BYTES_PER_KEY = 160;

    private final long memoryBytes;
    private final Map<ByteBuffer, Long> offsets = new HashMap<>();
    private long usedBytes;

    LatestOffsets(long memoryBytes) {
      this.memoryBytes = memoryBytes;
    }

    boolean isFull() {
      return usedBytes >= memoryBytes;
    }

    void put(byte[] key, long offset) {
      if (offsets.put(ByteBuffer.wrap(key), offset) == null) {
        usedBytes += BYTES_PER_KEY + key.length;
      }
    }

    /** Returns the newest offset of the key, or -1 if the key is not in the map. */
    long get(byte[] key) {
      return offsets.getOrDefault(ByteBuffer.wrap(key), -1L);
    }
  }
}
