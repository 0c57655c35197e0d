package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.heap.HeapAccount;
import io.ottla.broker.log.port.LogDirectory;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.broker.log.producer.ProducerBudget;
import io.ottla.broker.storage.FlushCountingDirectory;
import io.ottla.broker.storage.FlushCountingDirectory.Cost;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.record.AppendLimits;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the flushes of starts, stops and new epochs in logs with an idempotent producer. */
class RecoveryCostTest {
  /** The most flushes for the files that all logs of the directory share. */
  private static final int SHARED = 8;

  private final MemoryDisk disk = new MemoryDisk();
  private final FlushCountingDirectory directory = new FlushCountingDirectory(disk);
  private long nowMs = Batches.NOW;
  private final LogConfig config = new LogConfig(1 << 20, 100, AppendLimits.DEFAULT)
      .within(LogBudget.UNLIMITED.withProducers(new ProducerBudget(HeapAccount.unlimited(), 86_400_000, () -> nowMs)));
  private LogStore store = new LogStore(directory, config);

  /** Creates logs with three flushed records, of which the first is deleted. */
  private void create(int partitions) {
    store.start();
    store.create(IntStream.range(0, partitions).mapToObj(i -> new NewLog(
        new PartitionMetadata(new TopicIdPartition(Batches.ID.topicId(), i), "orders", new UUID(3, i)), 0)).toList());
    IntStream.range(0, 3).forEach(_ -> replicate(0, 100));
    store.logs().forEach(log -> log.deletion().raiseLogStart(1, 3));
    store.checkpointRecoveryPoints();
  }

  private void replicate(int epoch, int bytes) {
    for (PartitionLog log : store.logs()) {
      int end = (int) log.logEndOffset();
      log.appender().appendAsFollower(
          Batches.stamped(Batches.produced(nowMs, 7, 0, end, "x".repeat(bytes)), end, epoch), epoch);
    }
    store.flushTogether(store.logs()).forEach(PartitionLog::flush);
  }

  private void restart() {
    store = new LogStore(directory, config);
    assertThat(store.start().isCorrupt()).isFalse();
  }

  private void assertFlushesPerLog(int each, Runnable work) {
    int logs = store.logs().size();
    Cost cost = directory.measure(work);
    assertThat(cost.flushes()).isBetween(each * logs, each * logs + SHARED);
    assertThat(cost.longestSequence())
        .isLessThanOrEqualTo(each * Math.ceilDiv(logs, LogDirectory.CONCURRENCY) + SHARED);
  }

  @ParameterizedTest
  @CsvSource({"100, false, 0", "100, true, 1", "1000, true, 0", "1000, false, 1"})
  void aStartAfterACrashTakesFourFlushesPerLog(int partitions, boolean powerCut, int epoch) {
    create(partitions);
    replicate(epoch, 100);
    if (powerCut) {
      disk.losePower(new Random(1));
    }

    assertFlushesPerLog(4, this::restart);

    disk.losePower(new Random(2));
    restart();
    assertThat(store.logs()).hasSize(partitions).allMatch(log -> log.logEndOffset() == 4 && log.lastEpoch() == epoch);
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 1_000})
  void aCleanRestartFlushesNoUnchangedFile(int partitions) {
    create(partitions);
    store.logs().forEach(log -> log.appender().roll());
    replicate(0, 100);
    store.logs().forEach(log -> log.appender().roll()); // a sealed segment without index entries
    replicate(0, 100);
    replicate(0, 100);

    assertFlushesPerLog(3, () -> store.closeCleanly(1));
    disk.losePower(new Random(1));
    assertFlushesPerLog(0, this::restart);
    store.closeCleanly(2); // replaces the snapshots that the power cut has torn
    assertFlushesPerLog(0, this::restart);
    assertFlushesPerLog(0, () -> store.closeCleanly(3));
    assertThat(store.logs()).hasSize(partitions).allMatch(log -> log.logEndOffset() == 6);
  }

  @Test
  void noFileCountsAsUnchangedAfterACrash() {
    create(100);
    assertFlushesPerLog(2, this::restart);
  }

  @Test
  void oneRecoveryThreadRecoversOneLogAtATime() {
    create(100);
    assertThat(directory.measure(() -> new LogStore(directory, config).start(null, 1, false)).longestSequence())
        .isGreaterThanOrEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 1_000})
  void theFirstBatchesOfAnEpochShareOneFlush(int partitions) {
    create(partitions);
    assertFlushesPerLog(0, () -> replicate(1, 100));
    assertFlushesPerLog(0, store::storeRecoveryPoints);
    assertFlushesPerLog(3, store::checkpointRecoveryPoints);
  }

  @Test
  void aThousandSlowlyWrittenLogsTakeFewerThan200FlushesASecond() {
    create(1_000);
    for (int second = 0; second < 100; second++) {
      nowMs += 1_000;
      assertThat(directory.measure(() -> {
        replicate(0, 100);
        store.advanceJournalCheckpoint(1_000, 1 << 30);
        store.storeRecoveryPoints();
        store.logs().forEach(log -> log.producers().snapshotIfOld());
      }).flushes()).as("second %d", second).isLessThan(200);
    }
    assertThat(store.logs()).allMatch(log -> log.recoveryPoint() > 3);
  }

  @Test
  void anOldSnapshotIsRenewedWithoutAFlush() {
    create(1);
    replicate(0, 70_000);
    PartitionLog log = store.logs().getFirst();
    assertThat(log.producers().isSnapshotOld()).isFalse();
    nowMs += 60_000;

    assertThat(directory.measure(log.producers()::snapshotIfOld).flushes()).isZero();

    assertThat(disk.size(log.id(), "00000000000000000004.producers")).isPositive();
    nowMs += 60_000;
    assertThat(log.producers().isSnapshotOld()).isFalse();
  }
}
