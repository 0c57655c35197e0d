package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.log.guard.GuardEntry;
import io.ottla.broker.log.segment.SegmentNames;
import io.ottla.common.record.WriteGuard;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A tiered log either keeps the keys of its uploaded records or knows that it has lost them. */
class TieredGuardRecoveryTest extends GuardedLogs {

  @Test
  void aTieredLogKeepsTheKeysOfItsDeletedSegmentsAfterAPowerFailureAtAnyStep() {
    Random random = new Random(1);
    int epoch = 0;
    for (int life = 0; life < 100; life++) {
      disk.planPowerCut(random.nextInt(150));
      try {
        PartitionLog log = open(SMALL.tiered(0, -1));
        assertThat(log.guards().hasLostKeys()).as("life %d", life).isFalse();
        assertThat(inState(log)).extracting(GuardEntry::baseOffset)
            .isEqualTo(LongStream.range(0, log.logEndOffset()).boxed().toList());
        for (int i = 0; i < 100; i++) {
          epoch += 1_000; // a truncation can leave the log without an epoch
          log.startEpoch(epoch);
          appendKeys(log, 3);
          long end = log.logEndOffset();
          log.deletion().raiseLogStart(end - random.nextInt(3), end);
          log.truncation().truncateTo(Math.max(log.logStartOffset(), end - 1));
        }
      } catch (MemoryDisk.PowerCut e) {
        disk.losePower(random);
      }
    }
  }

  @Test
  void aTieredLogWithACorruptFileRejectsTheRetryOfAnUploadedRecordAlsoAfterAnotherRestart() {
    LogConfig tiered = withTinyBudget(Batches.NOW).tiered(0, -1);
    PartitionLog log = open(tiered);
    appendKeys(log, 3);
    WriteGuard retry = inState(log).getFirst().guard();
    log.deletion().raiseLogStart(3, 3);
    log.close();
    disk.rot(Batches.ID, FILE, 3);
    open(tiered).close();

    assertThatThrownBy(() -> open(tiered).guards().admit(retry)).hasMessageContaining("corrupt file");
  }

  @Test
  void aResetToTheRemoteEndAndItsLossOfKeysAreAtomicAtAnyPowerFailure() {
    Random random = new Random(1);
    LogConfig tiered = SMALL.tiered(0, -1);
    PartitionLog log = open(tiered);
    boolean completed = false;
    for (int step = 0; !completed; step++) {
      for (int attempt = 0; attempt < 4; attempt++) {
        log.truncation().resetTo(0);
        log.startEpoch(0);
        appendKeys(log, attempt % 2); // with and without a file
        disk.planPowerCut(step);
        try {
          log.producers().resetWithoutProducers(10, true);
          completed = true;
        } catch (MemoryDisk.PowerCut e) {
          completed = false;
        }
        disk.losePower(random);
        log = open(tiered);
        assertThat(log.guards().hasLostKeys()).as("step %d", step).isEqualTo(log.logStartOffset() == 10);
        assertThat(inState(log)).isEqualTo(inLog(log));
      }
    }
    assertThat(log.logStartOffset()).isEqualTo(10);
  }

  @Test
  void aLossOfKeysOutlastsTheResetToABatchThatContainsTheLogStart() {
    LogConfig tiered = SMALL.tiered(0, -1);
    PartitionLog log = open(tiered);
    appendKeys(log, 1);
    log.appender().appendAsLeader(Batches.of("a", "b"), log.latestEpoch(), Batches.NOW);
    ByteBuffer batch = log.reader().verified(log.reader().read(1, 1 << 20, Long.MAX_VALUE));
    log.deletion().raiseLogStart(2, 3);
    log.close();
    disk.remove(Batches.ID, FILE);
    disk.remove(Batches.ID, SegmentNames.log(0));
    LogStore store = new LogStore(disk, tiered);
    store.start();
    log = store.log(Batches.ID).orElseGet(() -> store.repair(Batches.ID));
    log.appender().appendAsFollower(batch, 0);

    assertThat(log.logStartOffset()).isOne();
    assertThat(log.guards().hasLostKeys()).isTrue();
  }

  @Test
  void aTieredLogThatNeverHadKeysOrHasDroppedThemInAResetHasLostNone() {
    LogConfig tiered = SMALL.tiered(0, -1);
    PartitionLog log = open(tiered);
    log.appender().appendAsLeader(Batches.of("plain"), log.latestEpoch(), Batches.NOW);
    log.deletion().raiseLogStart(1, 1);
    log = open(tiered);
    assertThat(log.guards().hasLostKeys()).isFalse();

    appendKeys(log, 1);
    log.truncation().resetTo(10);
    assertThat(open(tiered).guards().hasLostKeys()).isFalse();
  }

  @Test
  void aTieredLogThatHasLostItsSegmentsKeepsTheKeysOfUploadedRecords() {
    LogConfig tiered = SMALL.tiered(0, -1);
    PartitionLog log = open(tiered);
    appendKeys(log, 3);
    log.deletion().raiseLogStart(3, 3);
    log.deletion().dropDeletedRecords();
    appendKeys(log, 2);
    log.close();
    disk.remove(Batches.ID, SegmentNames.log(3));

    LogStore store = new LogStore(disk, tiered);
    store.start();
    PartitionLog repaired = store.log(Batches.ID).orElseGet(() -> store.repair(Batches.ID));
    assertThat(inState(repaired)).extracting(GuardEntry::baseOffset).containsExactly(0L, 1L, 2L);
  }
}
