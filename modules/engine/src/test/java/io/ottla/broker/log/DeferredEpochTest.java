package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.log.epoch.EpochEntry;
import io.ottla.broker.log.epoch.LeaderEpochCache;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.BatchFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A follower defers its epoch file. After a crash at any step, its epochs still match its batches. */
class DeferredEpochTest {
  /** Almost every batch has an index entry, so recovery reads no more than it must. */
  private static final LogConfig CONFIG = new LogConfig(1_200, 0, AppendLimits.DEFAULT);

  /** A log with three flushed records of epoch 1, and three journaled records of the deferred epoch 3. */
  static final class Follower {
    private final MemoryDisk disk = new MemoryDisk();
    private final LogStore store = new LogStore(disk, CONFIG);
    private final PartitionLog log;
    private long acknowledged;

    Follower() {
      store.start();
      log = store.create(List.of(new NewLog(Batches.METADATA, 1))).getFirst();
      fetch(1, 1, 1);
      checkpoint();
      log.startEpoch(2); // a leadership without records
      fetch(3, 3, 3);
    }

    void fetch(int... epochs) {
      long end = log.logEndOffset();
      log.appender().appendAsFollower(Batches.join(IntStream.range(0, epochs.length)
          .mapToObj(i -> Batches.stamped(Batches.of("v"), end + i, epochs[i])).toArray(ByteBuffer[]::new)), 100);
      store.flushTogether(List.of(log)).forEach(PartitionLog::flush);
      acknowledged = log.durableOffset();
    }

    void checkpoint() {
      log.flush();
      store.checkpointRecoveryPoints();
    }
  }

  static Stream<Named<Consumer<Follower>>> operations() {
    return Stream.of(operation("checkpoint", Follower::checkpoint),
        operation("roll", follower -> follower.log.appender().roll()),
        operation("roll ahead", follower -> follower.log.appender().rollIfDue(Batches.sized(1, 1_000), Batches.NOW)),
        operation("roll within an append", follower -> follower.fetch(IntStream.range(4, 24).toArray())),
        operation("log start", follower -> follower.log.deletion().raiseLogStart(6, 6)),
        operation("log start in an epoch", follower -> {
          follower.fetch(4, 4, 4);
          follower.log.deletion().raiseLogStart(8, 9);
        }), operation("truncation", follower -> {
          follower.acknowledged = 2;
          follower.log.truncation().truncateTo(2);
          follower.fetch(4, 4, 4);
          follower.checkpoint();
        }), operation("stop", follower -> follower.store.closeCleanly(1)), operation("two starts", follower -> {
          follower.checkpoint();
          follower.fetch(3, 5, 5, 5);
          new LogStore(follower.disk, CONFIG).start();
          LogStore again = new LogStore(follower.disk, CONFIG);
          again.start();
          again.checkpointRecoveryPoints();
        }), operation("start of a failed directory", follower -> {
          follower.log.appender().appendAsFollower(Batches.stamped(Batches.of("v"), 6, 4), 4);
          follower.checkpoint();
          follower.log.appender().appendAsFollower(Batches.stamped(Batches.of("v"), 7, 5), 5);
          follower.log.flush();
          follower.fetch(5, 5);
          new LogStore(follower.disk, CONFIG).start("failed");
        }));
  }

  private static Named<Consumer<Follower>> operation(String name, Consumer<Follower> action) {
    return Named.of(name, action);
  }

  @ParameterizedTest
  @MethodSource("operations")
  void theEpochsSurviveACrashAtEveryStep(Consumer<Follower> operation) {
    boolean completed = false;
    for (int step = 0; !completed; step++) {
      for (int seed = 0; seed < 4; seed++) {
        Follower follower = new Follower();
        follower.disk.planPowerCut(step);
        try {
          operation.accept(follower);
          completed = true;
        } catch (MemoryDisk.PowerCut e) {
          // The restart follows.
        }
        follower.disk.planPowerCut(-1);
        Random random = new Random(step * 7_919L + seed * 1_000_003L);
        if (seed > 0) { // otherwise, only the process has died
          follower.disk.losePower(random);
        }
        restartAndVerify(follower);
        follower.disk.losePower(random);
        restartAndVerify(follower);
      }
    }
  }

  private static void restartAndVerify(Follower follower) {
    LogStore store = new LogStore(follower.disk, CONFIG);
    assertThat(store.start().isCorrupt()).isFalse();
    PartitionLog log = store.logs().getFirst();
    assertThat(log.logEndOffset()).isGreaterThanOrEqualTo(follower.acknowledged);
    for (long offset = log.logStartOffset(); offset < log.logEndOffset(); offset++) {
      ByteBuffer batch = log.reader().read(offset, 1, log.logEndOffset()).readFully();
      assertThat(log.epochOf(offset)).as("the epoch of offset %d", offset)
          .isEqualTo(BatchFormat.partitionLeaderEpoch(batch, batch.position()));
    }
    if (log.logStartOffset() == log.logEndOffset()) {
      assertThat(log.lastEpoch()).isEqualTo(3);
    }
    follower.acknowledged = log.durableOffset();
  }

  @Test
  void aRollWithoutTheEpochFileIsDetected() {
    assertThatThrownBy(() -> theEpochsSurviveACrashAtEveryStep(follower -> follower.log.segments().roll()))
        .isInstanceOf(AssertionError.class).hasMessageContaining("the epoch of offset");
  }

  @Test
  void theRecoveryPointWaitsForTheEpochFile() throws IOException {
    Follower follower = new Follower();
    follower.log.flush();
    follower.disk.setRoom(0);
    follower.log.saveEpochs();
    assertThat(follower.log.recoveryPoint()).isEqualTo(3);

    follower.disk.setRoom(Long.MAX_VALUE);
    follower.checkpoint();
    assertThat(new RecoveryPoints(follower.disk).get(Batches.ID)).isEqualTo(6);
    assertThat(LeaderEpochCache.load(follower.log.segments().directory())).endsWith(new EpochEntry(3, 3));
  }

  @Test
  void aFailedWriteOfTheEpochFileIsNotRetried() {
    Follower follower = new Follower();
    follower.log.flush();
    follower.disk.failForces();
    assertThatThrownBy(follower.log::saveEpochs).isInstanceOf(LogFailedException.class);
    assertThat(follower.log.hasFailed()).isTrue();
    assertThat(follower.log.isEpochFileDue()).isFalse();
  }

  @Test
  void aDeletedLogWritesNoEpochFile() {
    Follower follower = new Follower();
    follower.store.delete(List.of(Batches.ID));
    int steps = follower.disk.stepsDone();
    follower.log.saveEpochs();
    assertThat(follower.disk.stepsDone()).isEqualTo(steps);
  }
}
