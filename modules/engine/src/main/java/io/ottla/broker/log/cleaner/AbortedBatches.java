package io.ottla.broker.log.cleaner;

import io.ottla.broker.log.PartitionLog;
import io.ottla.common.record.AbortedTransaction;
import io.ottla.common.record.RecordBatch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Decides whether batches below the last stable offset were aborted. It caches the aborted transactions of a fixed
 * number of offsets, so its memory is bounded. Not thread-safe.
 */
final class AbortedBatches {
  private static final int WINDOW_OFFSETS = 4_096;

  private final PartitionLog log;
  /** The cached transactions by producer id and first offset. */
  private final Map<Long, NavigableMap<Long, AbortedTransaction>> window = new HashMap<>();
  private long from;
  private long to;

  AbortedBatches(PartitionLog log) {
    this.log = log;
  }

  boolean contains(RecordBatch batch) {
    if (!batch.isTransactional()) {
      return false;
    }
    long offset = batch.baseOffset();
    if (offset < from || offset >= to) {
      load(offset);
    }
    NavigableMap<Long, AbortedTransaction> own = window.get(batch.producerId());
    Map.Entry<Long, AbortedTransaction> latest = own == null ? null : own.floorEntry(offset);
    return latest != null && offset < latest.getValue().lastOffset();
  }

  private void load(long offset) {
    List<AbortedTransaction> found = log.reader().abortedTransactions(offset, offset + WINDOW_OFFSETS);
    from = offset;
    to = offset + WINDOW_OFFSETS;
    window.clear();
    for (AbortedTransaction one : found) {
      window.computeIfAbsent(one.producerId(), _ -> new TreeMap<>()).put(one.firstOffset(), one);
    }
  }
}
