package io.ottla.broker.log.cleaner;

import io.ottla.broker.log.Compaction;
import io.ottla.broker.log.producer.ProducerStates;
import io.ottla.common.record.BatchCleaning;
import io.ottla.common.record.RecordBatch;
import io.ottla.common.record.RecordCursor;
import io.ottla.common.time.TimeInterval;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decides what of a batch a cleaning keeps. One thread. */
final class RecordFilter {
  private final LatestOffsets latest;
  private final Map<Long, Long> lastBatchOfProducer;
  private final Compaction compaction;
  private final ProducerStates producers;
  private final long logStartOffset;
  private final long endOffset;
  private final TimeInterval now;

  /** Records at or above {@code endOffset} were not weighed and stay. */
  RecordFilter(LatestOffsets latest, Map<Long, Long> lastBatchOfProducer, Compaction compaction,
      ProducerStates producers, long logStartOffset, long endOffset, TimeInterval now) {
    this.latest = latest;
    this.lastBatchOfProducer = lastBatchOfProducer;
    this.compaction = compaction;
    this.producers = producers;
    this.logStartOffset = logStartOffset;
    this.endOffset = endOffset;
    this.now = now;
  }

  /** What becomes of the batch: itself, a smaller one, its header, or null if nothing of it is needed. */
  @Nullable
  ByteBuffer filter(RecordBatch batch) {
    if (batch.isControl() || batch.nextOffset() > endOffset) {
      return batch.bytes();
    }
    BitSet kept = new BitSet(batch.count());
    boolean tombstones = select(batch, kept);
    if (kept.isEmpty()) {
      return isNeededForItsProducer(batch) ? BatchCleaning.emptied(batch) : null;
    }
    long horizon = batch.deleteHorizonMs().orElse(tombstones ? compaction.tombstonesMayGoAt(now.latestMs()) : -1);
    boolean unchanged = kept.cardinality() == batch.count() && horizon == batch.deleteHorizonMs().orElse(-1);
    return unchanged ? batch.bytes() : BatchCleaning.retained(batch, kept, horizon);
  }

  /** Marks the records that stay; true if a tombstone is among them. */
  private boolean select(RecordBatch batch, BitSet kept) {
    boolean tombstonesMayGo = batch.deleteHorizonMs().orElse(Long.MAX_VALUE) <= now.earliestMs();
    boolean tombstones = false;
    RecordCursor cursor = batch.cursor();
    for (int i = 0; cursor.next(); i++) {
      byte[] key = cursor.key();
      boolean tombstone = key != null && cursor.valueSize() < 0;
      // A record without a key was taken before the topic was compacted; nothing can replace it.
      boolean newest = key == null || latest.get(key) <= cursor.offset();
      if (cursor.offset() >= logStartOffset && newest && !(tombstone && tombstonesMayGo)) {
        kept.set(i);
        tombstones |= tombstone;
      }
    }
    return tombstones;
  }

  private boolean isNeededForItsProducer(RecordBatch batch) {
    return producers.entry(batch.producerId()) != null
        && lastBatchOfProducer.getOrDefault(batch.producerId(), -1L) == batch.lastOffset();
  }

  /**
   * The newest offset of each key in a stretch of a log, as far as memory allows. Keys are held whole: a hash that two
   * keys share would make the older one's record disappear. One thread.
   */
  static final class LatestOffsets {
    /** Map entry, boxed offset, buffer and array header. */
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

    /** The key's newest offset, -1 if it was not seen. */
    long get(byte[] key) {
      return offsets.getOrDefault(ByteBuffer.wrap(key), -1L);
    }
  }
}
