package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.heap.HeapAccount;
import io.ottla.broker.log.guard.GuardBudget;
import io.ottla.broker.log.guard.GuardMatch;
import io.ottla.common.record.WriteGuard;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log that is not tiered either keeps the sessions of its deleted records or knows that it has lost them. */
class SessionLossTest extends GuardedLogs {
  private static final long DAY_MS = 86_400_000;
  private static final LogConfig CONFIG = SMALL.within(
      LogBudget.UNLIMITED.withGuards(new GuardBudget(HeapAccount.unlimited(), 0, () -> 0, () -> Batches.NOW)));

  private static WriteGuard request(int session, int sequence) {
    return new WriteGuard.Session(new UUID(1, session), Batches.NOW, 0, sequence);
  }

  private static void deleteAll(PartitionLog log) {
    log.deletion().raiseLogStart(log.logEndOffset(), log.logEndOffset());
    log.deletion().dropDeletedRecords();
  }

  private PartitionLog withDeletedSession() {
    PartitionLog log = open(CONFIG);
    append(log, request(1, 0));
    deleteAll(log);
    return log;
  }

  private PartitionLog reopenWithoutFile(PartitionLog log) {
    log.close();
    disk.remove(Batches.ID, FILE);
    return open(CONFIG);
  }

  private static void assertRejects(PartitionLog log, WriteGuard retry) {
    assertThatThrownBy(() -> log.guards().admit(retry)).hasMessageContaining("missing or corrupt file");
  }

  private static void assertAdmitsNewSessions(PartitionLog log) {
    assertThatCode(() -> log.guards().admit(request(99, 0))).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theRetryOfADeletedRecordIsRejectedAlsoAfterAnotherRestart(boolean missing) {
    withDeletedSession().close();
    if (missing) {
      disk.remove(Batches.ID, FILE);
    } else {
      disk.rot(Batches.ID, FILE, 3);
    }
    PartitionLog log = open(CONFIG);
    assertRejects(log, request(1, 0));
    log.close();
    assertRejects(open(CONFIG), request(1, 0));
  }

  @Test
  void theIntactPartOfTheFileDoesNotRestoreAnOutdatedSequence() {
    PartitionLog log = withDeletedSession();
    long intactBytes = disk.size(Batches.ID, FILE);
    append(log, request(1, 1));
    deleteAll(log);
    log.close();
    disk.rot(Batches.ID, FILE, (int) intactBytes + 3);

    for (int restart = 0; restart < 2; restart++) {
      log = open(CONFIG);
      assertThat(log.guards().match(request(1, 1), 1)).isInstanceOf(GuardMatch.Gap.class);
      log.close();
    }
  }

  @Test
  void aLossSparesKeysAndTheSessionsInTheLogAndEndsAfterADay() {
    PartitionLog log = withDeletedSession();
    append(log, request(2, 0));
    PartitionLog recovered = reopenWithoutFile(log);

    assertThat(recovered.guards().match(request(2, 0), 1)).isInstanceOf(GuardMatch.Duplicate.class);
    assertThatCode(() -> {
      recovered.guards().admit(request(2, 1));
      recovered.guards().admit(new WriteGuard.Key(new UUID(0, 0), Batches.NOW, 0, 0, 0, 1, false));
      recovered.guards().admit(new WriteGuard.Session(new UUID(1, 1), Batches.NOW + DAY_MS, 0, 0));
    }).doesNotThrowAnyException();
  }

  @Test
  void aSecondLossIsDetectedAlthoughTheFirstHasLeftNoSession() {
    PartitionLog log = reopenWithoutFile(withDeletedSession());
    appendKeys(log, 1);
    deleteAll(log);
    assertRejects(reopenWithoutFile(log), request(1, 0));
  }

  @Test
  void aLogWhoseSessionsHadExpiredLosesNone() {
    PartitionLog log = withDeletedSession();
    log.guards().expire(Batches.NOW + DAY_MS + 1);
    appendKeys(log, 1);
    deleteAll(log);
    assertAdmitsNewSessions(reopenWithoutFile(log));
  }

  @Test
  void theLossOfATieredLogOutlivesTheEndOfTieringAndARestart() {
    PartitionLog log = open(CONFIG.tiered(0, -1));
    append(log, request(1, 0));
    deleteAll(log);
    append(log, request(2, 0));
    log.close();
    disk.remove(Batches.ID, FILE);
    log = open(CONFIG.tiered(0, -1));
    log.updateConfig(CONFIG);

    for (int restart = 0; restart < 2; restart++) {
      assertRejects(log, request(1, 0));
      assertThat(log.guards().match(request(2, 0), 1)).isInstanceOf(GuardMatch.Duplicate.class);
      log.close();
      log = open(CONFIG);
    }
  }

  @Test
  void aLogOfAnEarlierReleaseOpensUnchanged() {
    PartitionLog log = withDeletedSession();
    disk.remove(Batches.ID, "sessions-required");
    assertAdmitsNewSessions(reopenWithoutFile(log));
  }

  /** Deletes all records on a disk without space for a mark, and restarts after a crash. */
  private PartitionLog deleteOnAFullDisk(PartitionLog log) {
    disk.setRoom(0);
    disk.setReserve(1_000);
    deleteAll(log);
    disk.setRoom(Long.MAX_VALUE);
    return open(CONFIG);
  }

  @Test
  void aMarkThatAFullDiskHasDeferredIsNoLossUnlessASessionNeedsIt() {
    PartitionLog log = withDeletedSession();
    appendKeys(log, 1);
    log = deleteOnAFullDisk(log);
    assertAdmitsNewSessions(log);

    append(log, request(2, 0));
    assertRejects(deleteOnAFullDisk(log), request(2, 0));
  }

  @Test
  void noPowerFailureLooksLikeALoss() {
    Random random = new Random(1);
    int sessions = 100;
    int epoch = 0;
    for (int life = 0; life < 200; life++) {
      disk.planPowerCut(random.nextInt(150));
      try {
        PartitionLog log = open(CONFIG);
        assertAdmitsNewSessions(log);
        for (int i = 0; i < 100; i++) {
          epoch += 1_000; // a reset leaves the log without an epoch
          log.startEpoch(epoch);
          switch (random.nextInt(12)) {
            case 0, 1 -> append(log, request(sessions++, 0));
            case 2, 3 -> log.guards().expire(Batches.NOW + DAY_MS + 1);
            case 4, 5, 6 -> deleteAll(log);
            case 7 -> log.truncation().resetTo(log.logEndOffset() + 1);
            default -> appendKeys(log, 1);
          }
        }
      } catch (MemoryDisk.PowerCut e) {
        disk.losePower(random);
      }
    }
  }
}
