package io.ottla.broker.queue;

import io.ottla.broker.partition.CoveringBatches.Range;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.BatchCleaning;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.MalformedBatchException;
import io.ottla.common.record.RecordBatch;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.RecordMemory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Reduces the batches of a share fetch to their leased records, in the form that compaction gives a batch. A consumer
 * skips the records that it has not leased, so a batch can always stay whole instead.
 */
final class LeasedRecords {
  private LeasedRecords() {
  }

  /**
   * Rewrites each batch of which at most half is leased. Returns the same buffer if that saves nothing, or if the
   * memory is not available.
   *
   * @param leased in ascending order
   */
  static ByteBuffer of(ByteBuffer batches, List<Range> leased, HeldMemory memory) {
    try (HeldMemory scratch = memory.openAnother()) {
      List<ByteBuffer> parts = new ArrayList<>();
      int bytes = 0;
      int from = 0;
      for (int at = batches.position(); at < batches.limit(); at += BatchFormat.sizeInBytes(batches, at)) {
        while (from < leased.size() && leased.get(from).last() < BatchFormat.baseOffset(batches, at)) {
          from++;
        }
        ByteBuffer batch = batches.slice(at, BatchFormat.sizeInBytes(batches, at));
        BitSet deltas = offsetDeltas(batch, leased.subList(from, leased.size()));
        parts.add(deltas.cardinality() > BatchFormat.count(batch, 0) / 2 ? batch : reduce(batch, deltas, scratch));
        bytes += parts.getLast().remaining();
      }
      if (bytes >= batches.remaining() || !memory.tryAdd(bytes)) {
        return batches;
      }
      ByteBuffer all = ByteBuffer.allocate(bytes);
      parts.forEach(all::put);
      return all.flip();
    } catch (OttlaException | MalformedBatchException e) {
      return batches; // the consumer reports a batch that it cannot decode
    }
  }

  /** Returns the leased offsets of a batch, relative to its base offset. No range may end before the batch. */
  private static BitSet offsetDeltas(ByteBuffer batch, List<Range> leased) {
    long base = BatchFormat.baseOffset(batch, 0);
    long last = BatchFormat.lastOffset(batch, 0);
    BitSet deltas = new BitSet();
    for (int i = 0; i < leased.size() && leased.get(i).first() <= last; i++) {
      Range range = leased.get(i);
      deltas.set((int) Math.max(0, range.first() - base), (int) (Math.min(last, range.last()) - base) + 1);
    }
    return deltas;
  }

  private static ByteBuffer reduce(ByteBuffer stored, BitSet deltas, HeldMemory scratch) {
    long held = scratch.bytes() + stored.remaining();
    scratch.hold(held);
    RecordMemory expansion = bytes -> {
      scratch.add(bytes);
      return () -> scratch.hold(held);
    };
    RecordBatch batch = RecordBatches.verified(stored).getFirst();
    BitSet kept = batch.count() == batch.nextOffset() - batch.baseOffset() ? deltas : indexes(batch, deltas, expansion);
    if (kept.isEmpty()) {
      return stored;
    }
    // A deduplication marker is a header of the first record, and must not move to another one.
    ByteBuffer part = BatchCleaning.retained(batch, kept, -1, kept.get(0) ? batch.guard() : null, expansion);
    // The part's array can be as large as all uncompressed records, so only a copy is kept.
    return part.remaining() < stored.remaining() ? ByteBuffer.allocate(part.remaining()).put(part).flip() : stored;
  }

  /** Returns the indexes of the records with these offset deltas, which differ from them in a compacted batch. */
  private static BitSet indexes(RecordBatch batch, BitSet deltas, RecordMemory memory) {
    return batch.read(memory, cursor -> {
      BitSet indexes = new BitSet();
      for (int i = 0; cursor.next(); i++) {
        indexes.set(i, deltas.get(cursor.offsetDelta()));
      }
      return indexes;
    });
  }
}
