package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.BatchFormat;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A new leader defers its epoch file, unless a quorum recovery may need the epoch. */
class NewLeaderEpochTest {
  /** Almost every batch has an index entry, so recovery reads no more than it must. */
  private static final LogConfig CONFIG = new LogConfig(1_200, 0, AppendLimits.DEFAULT);

  /** A log with three flushed records of epoch 1. */
  static final class Leader {
    private final MemoryDisk disk = new MemoryDisk();
    private final LogStore store = new LogStore(disk, CONFIG);
    private final PartitionLog log;
    private long acknowledged;

    Leader() {
      store.start();
      log = store.create(List.of(new NewLog(Batches.METADATA, 1))).getFirst();
      produce(3);
      checkpoint();
    }

    void produce(int batches) {
      for (int i = 0; i < batches; i++) {
        log.appender().appendAsLeader(Batches.of("v"), log.latestEpoch(), Batches.NOW);
      }
      store.flushTogether(List.of(log)).forEach(PartitionLog::flush);
      acknowledged = log.durableOffset();
    }

    void checkpoint() {
      log.flush();
      store.checkpointRecoveryPoints();
    }

    PartitionLog restart() {
      LogStore again = new LogStore(disk, CONFIG);
      assertThat(again.start().isCorrupt()).isFalse();
      return again.logs().getFirst();
    }
  }

  @Test
  void theEpochAfterThatOfTheLastRecordStartsWithoutFileOperations() {
    Leader leader = new Leader();
    for (int epoch = 2; epoch < 5; epoch++) {
      int steps = leader.disk.stepsDone();
      leader.log.startEpoch(epoch);
      assertThat(leader.disk.stepsDone()).isEqualTo(steps);
      leader.produce(1);
    }
  }

  /** Otherwise, a quorum recovery would prefer the log of epoch 2, which may lack the last records of epoch 1. */
  @Test
  void anEpochAfterAGapIsDurableWithoutRecords() {
    Leader leader = new Leader();
    leader.log.startEpoch(3);
    leader.disk.losePower(new Random(1));
    assertThat(leader.restart().latestEpoch()).isEqualTo(3);
  }

  @Test
  void unflushedRecordsDoNotCloseAGap() {
    Leader leader = new Leader();
    leader.log.appender().appendAsFollower(Batches.stamped(Batches.of("v"), 3, 3), 3);
    leader.log.startEpoch(4);
    assertThat(leader.restart().latestEpoch()).isEqualTo(4);
  }

  @Test
  void aCleanStopStoresAnEpochWithoutRecords() {
    Leader leader = new Leader();
    leader.log.startEpoch(2);
    leader.store.closeCleanly(1);
    assertThat(leader.restart().latestEpoch()).isEqualTo(2);
  }

  static Stream<Named<Consumer<Leader>>> operations() {
    return Stream.of(operation("checkpoint", Leader::checkpoint),
        operation("roll", leader -> leader.log.appender().roll()),
        operation("roll within an append", leader -> leader.produce(20)),
        operation("log start", leader -> leader.log.deletion().raiseLogStart(leader.acknowledged, leader.acknowledged)),
        operation("next epoch", leader -> leader.log.startEpoch(leader.log.latestEpoch() + 1)));
  }

  private static Named<Consumer<Leader>> operation(String name, Consumer<Leader> action) {
    return Named.of(name, action);
  }

  @ParameterizedTest
  @MethodSource("operations")
  void theEpochsOfAllRecordsSurviveACrashAtEveryStep(Consumer<Leader> operation) {
    for (int earlierBatches : List.of(0, 3)) {
      boolean completed = false;
      for (int step = 0; !completed; step++) {
        Leader leader = new Leader();
        leader.disk.planPowerCut(step);
        try {
          leader.log.startEpoch(2);
          leader.produce(earlierBatches);
          operation.accept(leader);
          leader.produce(3);
          leader.checkpoint();
          completed = true;
        } catch (MemoryDisk.PowerCut e) {
          // The restart follows.
        }
        leader.disk.planPowerCut(-1);
        leader.disk.losePower(new Random(step * 7_919L));
        verify(leader.restart(), leader.acknowledged);
      }
    }
  }

  private static void verify(PartitionLog log, long acknowledged) {
    assertThat(log.logEndOffset()).isGreaterThanOrEqualTo(acknowledged);
    for (long offset = log.logStartOffset(); offset < log.logEndOffset(); offset++) {
      ByteBuffer batch = log.reader().read(offset, 1, log.logEndOffset()).readFully();
      assertThat(log.epochOf(offset)).as("the epoch of offset %d", offset)
          .isEqualTo(BatchFormat.partitionLeaderEpoch(batch, batch.position()));
    }
  }
}
