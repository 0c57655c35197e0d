package io.ottla.broker.log;

import io.ottla.broker.log.cleaner.Cleaning;
import io.ottla.broker.log.cleaner.Hold;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.RecordMemory;
import io.ottla.common.time.TimeInterval;
import java.util.NavigableSet;
import java.util.TreeSet;

/** A production log on a disk in memory, with leader epoch 1. All of its records count as committed. */
public final class MemoryLog {
  public final PartitionLog log;

  public MemoryLog(LogConfig config) {
    LogStore store = new LogStore(new MemoryDisk(), config);
    store.start();
    log = store.create(Batches.METADATA);
    log.startEpoch(1);
  }

  /** Runs one compaction pass. */
  public void compact(Hold hold, long nowMs) {
    long end = hold.compactionEnd(log, log.logEndOffset(), nowMs);
    Cleaning.begin(log, end, TimeInterval.exactly(nowMs), new Cleaning.CleaningLimits(16 * 1024, _ -> true))
        .ifPresent(cleaning -> {
          while (cleaning.hasNext()) {
            cleaning.swap(cleaning.next().orElseThrow());
          }
          cleaning.finish();
        });
  }

  /** Returns the offsets that have a record. */
  public NavigableSet<Long> offsets() {
    NavigableSet<Long> offsets = new TreeSet<>();
    for (long next = log.logStartOffset(); next < log.logEndOffset();) {
      LogSlice slice = log.reader().read(next, 1 << 20, log.logEndOffset());
      RecordBatches.visit(log.reader().verified(slice), next, Long.MAX_VALUE, RecordMemory.UNLIMITED,
          record -> offsets.add(record.offset()));
      next = slice.nextOffset();
    }
    return offsets;
  }
}
