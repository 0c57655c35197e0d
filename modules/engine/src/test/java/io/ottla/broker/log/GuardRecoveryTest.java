package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.heap.HeapAccount;
import io.ottla.broker.log.guard.GuardBudget;
import io.ottla.broker.log.guard.GuardEntry;
import io.ottla.broker.log.guard.GuardLimits;
import io.ottla.broker.log.guard.GuardMatch;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.WriteGuard;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/** The deduplication state across restarts, power failures, corruption and a full disk. */
class GuardRecoveryTest extends GuardedLogs {
  @Test
  void theStateMatchesTheLogAfterAPowerFailureAtAnyStep() {
    Random random = new Random(1);
    for (int life = 0; life < 300; life++) {
      disk.planPowerCut(random.nextInt(life % 3 == 0 ? 60 : 600));
      try {
        PartitionLog log = open(SMALL);
        for (int i = 0; i < 60; i++) {
          assertThat(inState(log).equals(inLog(log))).as("life %d, step %d", life, i).isTrue();
          change(log, random);
        }
      } catch (MemoryDisk.PowerCut e) {
        disk.losePower(random);
      }
    }
  }

  private void change(PartitionLog log, Random random) {
    int kind = random.nextInt(100);
    int some = random.nextInt((int) Math.min(12, log.logEndOffset() - log.logStartOffset()) + 1);
    if (kind < 70) {
      appendKeys(log, 1);
    } else if (kind < 80) {
      log.appender().appendAsLeader(Batches.of("plain"), log.latestEpoch(), Batches.NOW);
    } else if (kind < 87) {
      log.deletion().raiseLogStart(log.logStartOffset() + some, log.logEndOffset());
    } else if (kind < 94) {
      log.flush();
    } else {
      int epoch = log.latestEpoch();
      if (kind < 99) {
        log.truncation().truncateTo(log.logEndOffset() - some);
      } else {
        log.truncation().resetTo(log.logEndOffset() + some);
      }
      log.startEpoch(epoch + 1);
    }
  }

  @Test
  void aLogWithoutGuardedBatchesHasNoFile() throws IOException {
    PartitionLog log = open(SMALL);
    log.appender().appendAsLeader(Batches.of("plain"), log.latestEpoch(), Batches.NOW);
    log.close();
    assertThat(log.segments().directory().list()).doesNotContain(FILE);
  }

  @Test
  void aCorruptFileIsRebuiltFromTheLog() {
    for (int position : new int[] {3, 64 * 9 + 20}) {
      PartitionLog log = open(SMALL);
      appendKeys(log, 30);
      log.close();
      disk.rot(Batches.ID, FILE, position);
      PartitionLog recovered = open(SMALL);
      assertThat(inState(recovered)).hasSize(keys).isEqualTo(inLog(recovered));
      recovered.close();
    }
  }

  @Test
  void theFileStaysProportionalToTheKeysAndARestartKeepsTheirLimit() {
    PartitionLog log = open(LogConfig.DEFAULT);
    log.updateConfig(withMaxKeys(3_000));
    appendKeys(log, 40_000);
    log.flush();
    List<GuardEntry> before = inState(log);
    assertThat(disk.size(Batches.ID, FILE)).isLessThan(20_000 * 64);
    disk.losePower(new Random(1));
    PartitionLog recovered = open(LogConfig.DEFAULT);
    recovered.updateConfig(withMaxKeys(3_000));
    assertThat(inState(recovered)).hasSize(3_000).isEqualTo(before);
    appendKeys(recovered, 1);
    recovered.close();
    assertThat(inState(open(LogConfig.DEFAULT))).hasSize(3_000);
  }

  private static LogConfig withMaxKeys(int maxKeys) {
    return LogConfig.DEFAULT.withGuardLimits(new GuardLimits(Long.MAX_VALUE, maxKeys));
  }

  @Test
  void aRestartKeepsTheKeysThatWereWrittenAfterTheirLimitWasRaised() {
    PartitionLog log = open(LogConfig.DEFAULT);
    log.updateConfig(withMaxKeys(2));
    appendKeys(log, 2);
    log.updateConfig(withMaxKeys(100));
    appendKeys(log, 20);
    log.flush();
    disk.losePower(new Random(1));
    PartitionLog recovered = open(LogConfig.DEFAULT);
    assertThat(inState(recovered)).hasSize(22);
    recovered.close();
    assertThat(inState(open(LogConfig.DEFAULT))).hasSize(22);
  }

  @Test
  void theFileShrinksWhenTheRecordsOfItsKeysAreDeleted() {
    PartitionLog log = open(LogConfig.DEFAULT);
    append(log, new WriteGuard.Session(new UUID(1, 1), Batches.NOW, 0, 0));
    appendKeys(log, 500);
    log.deletion().raiseLogStart(499, 501);
    List<GuardEntry> kept = inState(log);
    assertThat(kept).as("the session and two keys").hasSize(3);
    assertThat(disk.size(Batches.ID, FILE)).as("three entries and a mark").isEqualTo(4 * 64);

    disk.losePower(new Random(1));
    assertThat(inState(open(LogConfig.DEFAULT))).containsExactlyInAnyOrderElementsOf(kept);
  }

  @Test
  void aSessionOutlivesItsRecordsAndARestart() {
    PartitionLog log = open(SMALL);
    WriteGuard session = new WriteGuard.Session(new UUID(0, 1), Batches.NOW, 0, 0);
    append(log, session);
    log.deletion().raiseLogStart(1, 1);
    log.deletion().dropDeletedRecords();
    assertThat(inState(open(SMALL))).containsExactly(new GuardEntry(session, 0, 1));
  }

  @Test
  void aSessionWhoseRecordsAreDeletedSurvivesAPowerFailure() {
    Random random = new Random(1);
    for (int sequence = 0; sequence < 20; sequence++) {
      PartitionLog log = open(SMALL);
      WriteGuard session = new WriteGuard.Session(new UUID(0, 1), Batches.NOW, 0, sequence);
      append(log, session);
      log.deletion().raiseLogStart(sequence + 1, sequence + 1);
      log.deletion().dropDeletedRecords();
      disk.losePower(random);
      assertThat(inState(open(SMALL))).endsWith(new GuardEntry(session, sequence, 1));
    }
  }

  @Test
  void anEvictedSessionDoesNotReturnWithAnOlderSequenceAfterARestart() {
    UUID id = new UUID(1, 0);
    PartitionLog log = open(LogConfig.DEFAULT);
    append(log, new WriteGuard.Session(id, Batches.NOW, 0, 0));
    log.close();

    log = open(LogConfig.DEFAULT.within(LogBudget.UNLIMITED.withGuards(new GuardBudget(HeapAccount.fixed(1 << 17)))));
    WriteGuard last = new WriteGuard.Session(id, Batches.NOW, 0, 1);
    append(log, last);
    for (int other = 0; other < 1_000; other++) {
      append(log, new WriteGuard.Session(new UUID(2, other), Batches.NOW, 0, 0));
    }
    assertThat(log.guards().match(last, 1)).isEqualTo(new GuardMatch.Gap(0, 0));
    log.close();

    PartitionLog recovered = open(LogConfig.DEFAULT);
    assertThat(recovered.guards().match(last, 1)).isEqualTo(new GuardMatch.Gap(0, 0));
    assertThatThrownBy(() -> recovered.guards().admit(new WriteGuard.Session(id, Batches.NOW, 0, 0)))
        .hasMessageContaining("has evicted producer sessions");
  }

  @Test
  void recoveryKeepsTheKeysOfTheMinimumWindowAndRemembersEarlierEvictions() {
    LogConfig young = withTinyBudget(Batches.NOW + 59_999);
    PartitionLog log = open(young);
    log.updateConfig(young);
    appendKeys(log, 200);
    log.close();
    log = open(young);
    assertThat(inState(log)).hasSize(200);
    log.close();

    log = open(withTinyBudget(Batches.NOW + 60_000));
    assertThat(inState(log)).hasSize(10);
    log.truncation().truncateTo(199); // rewrites the file without the evicted keys
    log.close();
    assertThat(open(LogConfig.DEFAULT).guards().windowMs(Batches.NOW + 70_000)).isEqualTo(70_000);
  }

  @Test
  void aFullDiskRejectsTheFirstGuardedBatchAndLeavesTheLogUsable() {
    PartitionLog log = open(SMALL);
    disk.setRoom(10);
    assertThatThrownBy(() -> appendKeys(log, 1)).isInstanceOfSatisfying(OttlaException.class,
        e -> assertThat(e.code()).isEqualTo(ErrorCode.STORAGE_FULL));
    disk.setRoom(Long.MAX_VALUE);
    appendKeys(log, 1);
    assertThat(inState(open(SMALL))).hasSize(1);
  }

  @Test
  void aFileThatCouldNotFollowATruncationIsRewrittenBeforeTheNextAppend() {
    PartitionLog log = open(SMALL);
    appendKeys(log, 20);
    disk.refuseToOpen(FILE + ".new");
    log.truncation().truncateTo(5);
    log.startEpoch(9);
    assertThatThrownBy(() -> appendKeys(log, 1)).isInstanceOf(OttlaException.class);
    disk.refuseToOpen("");
    appendKeys(log, 20);
    PartitionLog recovered = open(SMALL);
    assertThat(inState(recovered)).hasSize(25).isEqualTo(inLog(recovered));
  }

  @Test
  void aLogThatIsDeletedMovedAsideOrCorruptReturnsItsMemoryToTheBudget() {
    List<BiConsumer<LogStore, PartitionLog>> removals = List.of((store, log) -> store.delete(List.of(log.id())),
        (store, log) -> store.setAside(log.id()), (store, log) -> store.markCorrupt(log, "bit rot"));
    for (BiConsumer<LogStore, PartitionLog> removal : removals) {
      LogBudget budget = LogBudget.UNLIMITED.withGuards(GuardBudget.unlimited());
      LogStore store = new LogStore(new MemoryDisk(), SMALL.within(budget));
      store.start();
      PartitionLog log = store.create(Batches.METADATA);
      log.startEpoch(0);
      appendKeys(log, 3);
      assertThat(budget.guards().bytes()).isPositive();
      removal.accept(store, log);
      assertThat(budget.guards().bytes()).isZero();
    }
  }

  @Test
  void aDeletedFileIsRebuiltFromTheLog() {
    PartitionLog log = open(SMALL);
    appendKeys(log, 30);
    log.close();
    disk.remove(Batches.ID, FILE);

    PartitionLog recovered = open(SMALL.tiered(0, -1));
    assertThat(inState(recovered)).hasSize(30);
    assertThat(recovered.guards().hasLostKeys()).isFalse();
  }

  @Test
  void theDeletionOfAFileFromAnEarlierReleaseIsDetectedAfterOneStartup() {
    PartitionLog log = open(SMALL);
    appendKeys(log, 3);
    log.close();
    disk.remove(Batches.ID, "markers-required");
    open(SMALL).close();
    disk.remove(Batches.ID, FILE);

    assertThat(inState(open(SMALL))).hasSize(3);
  }
}
