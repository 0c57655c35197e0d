package io.ottla.broker.log;

import io.ottla.broker.log.cleaner.Cleaning;
import io.ottla.common.record.AbortedTransaction;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.Compression;
import io.ottla.common.record.Record;
import io.ottla.common.record.RecordBatch;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.TransactionMarker;
import io.ottla.common.time.TimeInterval;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;

/** Writes and reads transactions in tests. */
public final class TransactionalLogs {
  private TransactionalLogs() {
  }

  /** Returns a transactional batch of {@code key=value} records. A key alone is a tombstone. */
  public static ByteBuffer batch(long producerId, int epoch, int sequence, String... records) {
    ByteBuffer batch = Batches.keyed(Compression.NONE, Batches.NOW, records);
    batch.putShort(BatchFormat.ATTRIBUTES, (short) BatchFormat.TRANSACTIONAL_BIT);
    BatchFormat.stampProducer(batch, 0, producerId, (short) epoch, sequence);
    return batch;
  }

  /** Returns the records that Kafka's consumer returns with {@code read_committed}, by offset. */
  public static NavigableMap<Long, String> readCommitted(PartitionLog log, long from, long highWatermark,
      int fetchBytes) {
    NavigableMap<Long, String> records = new TreeMap<>();
    long end = log.lastStableOffset(highWatermark);
    for (LogSlice slice = log.reader().read(from, fetchBytes, end); !slice.isEmpty();
        slice = log.reader().read(slice.nextOffset(), fetchBytes, end)) {
      ByteBuffer bytes = log.reader().verified(slice);
      Queue<AbortedTransaction> aborted =
          new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));
      for (RecordBatch batch : RecordBatches.verified(bytes)) {
        if (batch.isTransactional() && !batch.isControl() && batch.count() > 0) {
          aborted.addAll(log.reader().abortedTransactionsOf(batch.lastOffset(), slice));
          break;
        }
      }
      Set<Long> aborting = new HashSet<>();
      for (RecordBatch batch : RecordBatches.verified(bytes)) {
        while (!aborted.isEmpty() && aborted.element().firstOffset() <= batch.lastOffset()) {
          aborting.add(aborted.remove().producerId());
        }
        TransactionMarker marker = TransactionMarker.read(batch.bytes(), 0);
        if (marker != null && !marker.commit()) {
          aborting.remove(batch.producerId());
        } else if (!batch.isControl() && !(batch.isTransactional() && aborting.contains(batch.producerId()))) {
          batch.forEach(record -> records.put(record.offset(), text(record)));
        }
      }
    }
    return records.tailMap(from, true);
  }

  /** Returns the offsets of the log's transaction markers. */
  public static List<Long> markers(PartitionLog log) {
    List<Long> offsets = new ArrayList<>();
    for (LogSlice slice = log.reader().read(log.logStartOffset(), 1 << 20, Long.MAX_VALUE); !slice.isEmpty();
        slice = log.reader().read(slice.nextOffset(), 1 << 20, Long.MAX_VALUE)) {
      RecordBatches.verified(slice.readFully()).stream()
          .filter(batch -> TransactionMarker.read(batch.bytes(), 0) != null)
          .forEach(batch -> offsets.add(batch.baseOffset()));
    }
    return offsets;
  }

  private static String text(Record record) {
    byte[] value = record.value();
    return new String(Objects.requireNonNull(record.key()), StandardCharsets.UTF_8)
        + (value == null ? "" : "=" + new String(value, StandardCharsets.UTF_8));
  }

  static void compact(PartitionLog log, long highWatermark, long keyMemoryBytes) {
    Cleaning
        .begin(log, highWatermark, TimeInterval.exactly(Batches.NOW),
            new Cleaning.CleaningLimits(keyMemoryBytes, _ -> true))
        .ifPresent(cleaning -> {
          while (cleaning.hasNext()) {
            cleaning.swap(cleaning.next().orElseThrow());
          }
          cleaning.finish();
        });
  }
}
