package io.ottla.broker.partition;

import io.ottla.common.record.AbortedTransaction;
import io.ottla.common.record.BatchFormat;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** An interval index of aborted transactions, which finds the batches that belong to them. Immutable. */
final class AbortedRanges {
  static final AbortedRanges NONE = new AbortedRanges(List.of());

  private final List<AbortedTransaction> transactions;
  /** By producer id, the first offset of each transaction by its marker's offset. The ranges do not overlap. */
  private final Map<Long, NavigableMap<Long, Long>> ranges = new HashMap<>();

  AbortedRanges(List<AbortedTransaction> aborted) {
    transactions = aborted.stream().sorted(Comparator.comparingLong(AbortedTransaction::firstOffset)).toList();
    for (AbortedTransaction one : aborted) {
      ranges.computeIfAbsent(one.producerId(), _ -> new TreeMap<>()).put(one.lastOffset(), one.firstOffset());
    }
  }

  /** Returns the transactions in the order of their first offsets. */
  List<AbortedTransaction> transactions() {
    return transactions;
  }

  boolean isEmpty() {
    return transactions.isEmpty();
  }

  /** Returns whether the batch at {@code at} belongs to an aborted transaction. */
  boolean contains(ByteBuffer batches, int at) {
    NavigableMap<Long, Long> ofProducer =
        BatchFormat.isTransactional(batches, at) ? ranges.get(BatchFormat.producerId(batches, at)) : null;
    if (ofProducer == null) {
      return false;
    }
    long last = BatchFormat.lastOffset(batches, at);
    Map.Entry<Long, Long> range = ofProducer.ceilingEntry(last);
    return range != null && range.getValue() <= last;
  }
}
