package io.ottla.broker.log.cleaner;

import io.ottla.broker.log.Compaction;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.PendingRemovals;
import io.ottla.broker.log.cleaner.Cleaning.CleaningLimits;
import io.ottla.common.record.BatchCleaning;
import io.ottla.common.record.RecordBatch;
import io.ottla.common.record.RecordCursor;
import io.ottla.common.record.RecordMemory;
import io.ottla.common.record.WriteGuard;
import io.ottla.common.time.TimeInterval;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides which records to retain during one compaction pass, which must present all batches from the start of the log
 * in order. Not thread-safe.
 *
 * <p>The retained batches of a transaction lose their transactional flag. A replica that copies them therefore never
 * waits for a marker that a later pass removes.
 */
final class RecordFilter {
  private final PartitionLog log;
  private final Compaction compaction;
  private final OffsetMap latest;
  private final AbortedBatches aborted;
  private final ProducerHistory producers;
  private final RetainedTransactions transactions;
  private final RecordMemory memory;
  private final long logStartOffset;
  private final long removalHorizon;
  private final TimeInterval now;
  private PendingRemovals pending = PendingRemovals.NONE;
  /** The end of the range that the offset map covers. All later records are retained. */
  private long endOffset;

  RecordFilter(PartitionLog log, Compaction compaction, CleaningScope scope, OffsetMap latest, long highWatermark,
      CleaningLimits limits, TimeInterval now) {
    this.log = log;
    this.compaction = compaction;
    this.latest = latest;
    this.aborted = new AbortedBatches(log);
    this.producers = new ProducerHistory(log, highWatermark);
    this.transactions = new RetainedTransactions(limits.hashSeed());
    this.memory = limits.records();
    this.logStartOffset = scope.view().logStartOffset();
    this.removalHorizon = log.deletion().removalHorizon();
    this.now = now;
    this.endOffset = scope.firstDirtyOffset();
  }

  long endOffset() {
    return endOffset;
  }

  /** Returns what the filter has retained so far although a later pass can remove it. */
  PendingRemovals pending() {
    return pending;
  }

  /** Extends the range of the pass by the next dirty batch, which must be below the last stable offset. */
  void cover(RecordBatch batch) throws IOException {
    producers.add(batch);
    if (!batch.isControl() && !aborted.contains(batch)) {
      batch.read(memory, cursor -> {
        while (cursor.next()) {
          byte[] key = cursor.key();
          if (key != null && cursor.offset() >= endOffset) {
            latest.put(key, cursor.offset());
          }
        }
        return true;
      });
    }
    endOffset = batch.nextOffset();
  }

  /**
   * Returns the part of the batch to retain: the unchanged batch, a rewritten batch, only the header or marker, or null
   * if the batch can be removed entirely.
   */
  @Nullable
  ByteBuffer filter(RecordBatch batch) throws IOException {
    if (batch.nextOffset() > endOffset) {
      return batch.bytes();
    }
    if (batch.isControl() && batch.isTransactional()) {
      return filterMarker(batch);
    }
    ByteBuffer left = filterRecords(batch);
    return left != null && batch.isTransactional() ? BatchCleaning.decided(left) : left;
  }

  /** As in KIP-534, a marker gets its delete horizon when the last record of its transaction is gone. */
  private @Nullable ByteBuffer filterMarker(RecordBatch marker) {
    if (transactions.end(marker.producerId())) {
      return marker.bytes();
    }
    if (!isExpired(marker)) {
      long horizon = awaitExpiry(marker);
      BitSet all = new BitSet();
      all.set(0, marker.count());
      return marker.deleteHorizonMs().isPresent() ? marker.bytes() : BatchCleaning.retained(marker, all, horizon);
    }
    return producers.needsMarker(marker) ? awaitProducer(marker.producerId(), marker.bytes()) : null;
  }

  private @Nullable ByteBuffer filterRecords(RecordBatch batch) throws IOException {
    WriteGuard stored = batch.guard();
    WriteGuard guard = stored != null && log.guards().holds(stored, batch.baseOffset()) ? stored : null;
    boolean guardObsolete = stored != null && guard == null;
    if (batch.isControl()) {
      return guard != null ? awaitGuard(guard, batch.baseOffset(), batch.bytes())
          : guardObsolete ? null : batch.bytes();
    }
    BitSet kept = new BitSet(batch.count());
    boolean tombstones = !aborted.contains(batch) && select(batch, kept);
    if (kept.isEmpty() && guard != null) {
      return awaitGuard(guard, batch.baseOffset(), BatchCleaning.guardOnly(batch, guard));
    }
    if (kept.isEmpty()) {
      return producers.needsHeader(batch) ? awaitProducer(batch.producerId(), BatchCleaning.emptied(batch)) : null;
    }
    if (batch.producerId() >= 0) {
      transactions.addRecords(batch.producerId());
    }
    long horizon = tombstones ? awaitExpiry(batch) : batch.deleteHorizonMs().orElse(-1);
    boolean unchanged = kept.cardinality() == batch.count() && horizon == batch.deleteHorizonMs().orElse(-1);
    return unchanged && !guardObsolete ? batch.bytes() : BatchCleaning.retained(batch, kept, horizon, guard, memory);
  }

  /** Sets a bit in {@code kept} for each record to retain, and returns whether any retained record is a tombstone. */
  private boolean select(RecordBatch batch, BitSet kept) throws IOException {
    return batch.read(memory, cursor -> select(cursor, isExpired(batch), kept));
  }

  private boolean select(RecordCursor cursor, boolean tombstonesExpired, BitSet kept) throws IOException {
    boolean tombstones = false;
    for (int i = 0; cursor.next(); i++) {
      byte[] key = cursor.key();
      boolean tombstone = key != null && cursor.valueSize() < 0;
      // A record without a key was accepted before compaction was enabled. No other record can supersede it.
      if (cursor.offset() >= logStartOffset && !(tombstone && tombstonesExpired)
          && (key == null || !latest.supersedes(key, cursor.offset()))) {
        kept.set(i);
        tombstones |= tombstone;
      }
    }
    return tombstones;
  }

  /** Returns whether neither consumers nor replicas still need the tombstones or the marker in the batch. */
  private boolean isExpired(RecordBatch batch) {
    return batch.deleteHorizonMs().orElse(Long.MAX_VALUE) <= now.earliestMs() && batch.lastOffset() < removalHorizon;
  }

  /** Records that a batch's tombstones or marker await their removal, and returns the batch's delete horizon. */
  private long awaitExpiry(RecordBatch batch) {
    long horizon = batch.deleteHorizonMs().orElse(compaction.deleteHorizonMs(now.latestMs()));
    pending = pending.withExpiry(horizon, batch.lastOffset());
    return horizon;
  }

  private ByteBuffer awaitProducer(long producerId, ByteBuffer retained) {
    pending = pending.withProducer(producerId);
    return retained;
  }

  private ByteBuffer awaitGuard(WriteGuard guard, long offset, ByteBuffer retained) {
    pending = pending.withGuard(guard, offset);
    return retained;
  }
}
