package io.ottla.broker.log;

import io.ottla.broker.heap.HeapAccount;
import io.ottla.broker.log.guard.GuardBudget;
import io.ottla.broker.log.guard.GuardEntry;
import io.ottla.broker.log.guard.GuardLimits;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.RecordBatch;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.WriteGuard;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** A log with guarded batches on a disk in memory. */
abstract class GuardedLogs {
  static final String FILE = "request-markers";
  static final LogConfig SMALL = new LogConfig(900, 200, AppendLimits.DEFAULT);

  final MemoryDisk disk = new MemoryDisk();
  int keys;

  PartitionLog open(LogConfig config) {
    LogStore store = new LogStore(disk, config);
    store.start();
    PartitionLog log = store.log(Batches.ID).orElseGet(() -> store.create(Batches.METADATA));
    log.updateConfig(config);
    log.startEpoch(log.latestEpoch() + 1);
    return log;
  }

  static void append(PartitionLog log, WriteGuard guard) {
    BatchBuilder batch = new BatchBuilder(0);
    batch.guard(guard);
    batch.add(Batches.NOW, null, new byte[1], List.of());
    log.appender().appendAsLeader(batch.build(), log.latestEpoch(), Batches.NOW);
  }

  void appendKeys(PartitionLog log, int count) {
    for (int i = 0; i < count; i++) {
      append(log, new WriteGuard.Key(new UUID(0, keys++), Batches.NOW, 0, 0, 0, 1, false));
    }
  }

  static List<GuardEntry> inState(PartitionLog log) {
    List<GuardEntry> entries = new ArrayList<>();
    log.guards().forEach(0, entries::add);
    return entries;
  }

  static List<GuardEntry> inLog(PartitionLog log) {
    List<GuardEntry> entries = new ArrayList<>();
    for (long offset = log.logStartOffset(); offset < log.logEndOffset();) {
      for (RecordBatch batch : RecordBatches
          .verified(log.reader().verified(log.reader().read(offset, 1 << 20, Long.MAX_VALUE)))) {
        WriteGuard guard = batch.guard();
        if (guard != null) {
          entries.add(new GuardEntry(guard, batch.baseOffset(), batch.count()));
        }
        offset = batch.nextOffset();
      }
    }
    return entries;
  }

  static LogConfig withTinyBudget(long nowMs) {
    return LogConfig.DEFAULT.withGuardLimits(new GuardLimits(86_400_000, 10, false))
        .within(
            LogBudget.UNLIMITED.withGuards(new GuardBudget(HeapAccount.fixed(5_000), 60_000, () -> 0, () -> nowMs)));
  }
}
