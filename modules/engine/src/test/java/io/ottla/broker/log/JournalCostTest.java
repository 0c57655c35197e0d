package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.journal.CheckpointPolicy;
import io.ottla.broker.log.journal.JournalHalf;
import io.ottla.broker.log.journal.JournalHeader;
import io.ottla.broker.log.port.JournalFile;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.common.id.TopicIdPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the journal's flushes, their longest sequence, and its disk space. */
final class JournalCostTest {
  private static final int MIB = 1024 * 1024;
  private static final int STEPS_PER_SECOND = 4;

  private final MemoryDisk disk = new MemoryDisk();
  private final LogStore store = new LogStore(disk, LogConfig.DEFAULT);
  private int maxJournalBytes = 1024 * MIB;
  /** The number of flushes that took no time of their own, because they ran beside others. */
  private int overlapped;

  private record Cost(int flushes, int sequence) {}

  /** Returns logs with one journaled record each. */
  private List<PartitionLog> start(int partitions) {
    disk.scheduleWith((tasks, limit) -> {
      int[] threads = new int[limit];
      for (Runnable task : tasks) {
        threads[0] += cost(task).sequence();
        Arrays.sort(threads);
      }
      overlapped += Arrays.stream(threads, 0, limit - 1).sum();
    });
    store.start();
    store.advanceJournalCheckpoint(0, maxJournalBytes);
    List<PartitionLog> logs = store.create(IntStream.range(0, partitions).mapToObj(number -> new NewLog(
        new PartitionMetadata(new TopicIdPartition(Batches.ID.topicId(), number), "t", new UUID(3, number)), 0))
        .toList());
    append(logs, 100);
    commit(logs);
    return logs;
  }

  private Cost cost(Runnable work) {
    int flushesBefore = disk.flushes();
    int overlappedBefore = overlapped;
    work.run();
    int flushes = disk.flushes() - flushesBefore;
    return new Cost(flushes, flushes - (overlapped - overlappedBefore));
  }

  private static void append(List<PartitionLog> logs, int bytes) {
    logs.forEach(log -> log.appender().appendAsLeader(Batches.sized(1, bytes), 0, Batches.NOW));
  }

  private void commit(List<PartitionLog> logs) {
    store.commit(logs, _ -> {}, PartitionLog::flush);
    assertThat(logs).allMatch(log -> log.durableOffset() == log.logEndOffset());
  }

  private void step() {
    store.advanceJournalCheckpoint(1_000 / STEPS_PER_SECOND, maxJournalBytes);
  }

  private String journalContent() throws IOException {
    ByteBuffer content = ByteBuffer.allocate(8 * MIB);
    for (String name : Journal.FILES) {
      try (JournalFile file = disk.openJournal(name)) {
        file.read(content, JournalHeader.BYTES);
      }
    }
    return StandardCharsets.ISO_8859_1.decode(content.flip()).toString();
  }

  private void assertPowerCutKeeps(int records) {
    disk.losePower(new Random(1));
    LogStore next = new LogStore(disk, LogConfig.DEFAULT);
    assertThat(next.start().isCorrupt()).isFalse();
    assertThat(next.logs()).isNotEmpty().allMatch(log -> log.logEndOffset() == records);
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 1_000})
  void aFewLargeAppendsAreFlushedBesideTheJournal(int partitions) {
    List<PartitionLog> logs = start(partitions);
    append(logs, 8_000);
    append(logs.subList(0, 8), 100_000);
    assertThat(cost(() -> commit(logs))).isEqualTo(new Cost(9, 1));
  }

  @Test
  void largeAppendsAreWrittenTwiceOnlyIfTheirFlushesCannotAllOverlap() {
    List<PartitionLog> logs = start(33);
    append(logs.subList(0, 32), 100_000);
    assertThat(cost(() -> commit(logs.subList(0, 32)))).isEqualTo(new Cost(32, 1));
    append(logs.subList(0, 32), 100_000);
    append(logs.subList(32, 33), 100);
    assertThat(cost(() -> commit(logs))).isEqualTo(new Cost(1, 1));
  }

  @Test
  void manyLargeAppendsShareOneFlush() {
    List<PartitionLog> logs = start(64);
    append(logs, 70_000);
    assertThat(cost(() -> commit(logs))).isEqualTo(new Cost(1, 1));
    assertPowerCutKeeps(2);
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 1_000})
  void logsAreFlushedConcurrentlyIfTheJournalHasNoSpace(int partitions) {
    List<PartitionLog> logs = start(partitions);
    append(logs, 100);
    disk.setRoom(0);
    assertThat(cost(() -> commit(logs))).isEqualTo(new Cost(partitions, Math.ceilDiv(partitions, 32)));
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 1_000})
  void aCheckpointFlushesConcurrently(int partitions) {
    start(partitions);
    assertThat(cost(store::checkpointRecoveryPoints))
        .isEqualTo(new Cost(partitions + 2, Math.ceilDiv(partitions, 32) + 2));
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 1_000})
  void aTruncationFlushesNoOtherLog(int partitions) {
    List<PartitionLog> logs = start(partitions);
    append(logs, 100);
    commit(logs);
    assertThat(cost(() -> logs.getFirst().truncation().truncateTo(1)).flushes()).isLessThanOrEqualTo(4);
    assertThat(logs.subList(1, partitions)).allMatch(log -> log.recoveryPoint() == 0);
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 1_000})
  void replayLeavesItsFlushesToRecovery(int partitions) {
    start(partitions);
    disk.losePower(new Random(1));
    Cost replay = cost(() -> {
      try {
        JournalReplay.run(disk, disk.scan().partitions(), new RecoveryPoints(disk), false);
      } catch (IOException e) {
        throw new AssertionError(e);
      }
    });
    assertThat(replay.flushes()).isZero();
  }

  /** Each second has 100 commits. With 1,000 partitions, the power fails during the second checkpoint. */
  @ParameterizedTest
  @ValueSource(ints = {100, 1_000})
  void slowWritesToAllPartitionsTakeAtMost200FlushesInAnySecond(int partitions) {
    List<PartitionLog> logs = start(partitions);
    for (int second = 0; second < 65; second++) {
      assertThat(cost(() -> {
        for (int i = 0; i < 100; i++) {
          List<PartitionLog> some = logs.subList(i * partitions / 100, (i + 1) * partitions / 100);
          append(some, 100);
          commit(some);
          if (i % (100 / STEPS_PER_SECOND) == 0) {
            step();
          }
        }
        store.storeRecoveryPoints();
      }).flushes()).as("second %d", second).isLessThanOrEqualTo(200);
    }
    assertThat(logs).allMatch(log -> log.recoveryPoint() >= 30);
    assertPowerCutKeeps(66);
  }

  @Test
  void checkpointsKeepUpWithAJournalThatFillsQuickly() throws IOException {
    maxJournalBytes = 2 * MIB;
    List<PartitionLog> logs = start(100);
    for (int i = 0; i < 20; i++) {
      append(logs, 3_000);
      assertThat(cost(() -> commit(logs)).flushes()).isOne();
      step();
    }
    assertThat(journalContent().length()).isLessThanOrEqualTo(maxJournalBytes);
  }

  @Test
  void theNumberOfEntriesLimitsARound() throws IOException {
    PartitionLog log = start(1).getFirst();
    append(List.of(log), 1);
    LogSegments.LogTail tail = Objects.requireNonNull(log.segments().tail());
    JournalHalf file = new JournalHalf(disk, "other");
    file.create(1);
    JournalRound round = new JournalRound(1, file);
    for (int i = 0; i < CheckpointPolicy.MAX_ROUND_ENTRIES; i++) {
      round.add(log.segments(), tail);
    }
    assertThat(round.accepts(tail, maxJournalBytes)).isFalse();
    assertThat(CheckpointPolicy.isDue(1, 0, round.fill(maxJournalBytes))).isTrue();
  }

  @Test
  void aNearlyFullDiskShrinksTheJournal() throws IOException {
    List<PartitionLog> logs = start(100);
    append(logs, 50_000);
    commit(logs);
    assertThat(journalContent().length()).isGreaterThan(4 * MIB);
    disk.setTotalBytes(1024L * MIB);
    disk.setRoom(66L * MIB);
    step();
    assertThat(journalContent().length()).isLessThanOrEqualTo(MIB);
    append(logs, 100);
    assertThat(cost(() -> commit(logs)).flushes()).isOne();
    assertPowerCutKeeps(3);
  }

  @Test
  void anIdleJournalUsesNoSpaceAndNoFlushes() throws IOException {
    start(100);
    Runnable twentySeconds = () -> IntStream.range(0, 20 * STEPS_PER_SECOND).forEach(_ -> step());
    twentySeconds.run();
    assertThat(journalContent()).isEmpty();
    assertThat(cost(twentySeconds).flushes()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"records", "truncation", "log"})
  void deletedRecordsLeaveTheFilesWithinTwoCheckpoints(String deletion) throws IOException {
    PartitionLog log = start(1).getFirst();
    for (int file = 0; file < 2; file++) {
      store.checkpointRecoveryPoints();
      log.appender().appendAsLeader(Batches.of("secret"), 0, Batches.NOW);
      commit(List.of(log));
    }
    assertThat(journalContent()).contains("secret");
    switch (deletion) {
      case "records" -> log.deletion().raiseLogStart(3, 3);
      case "truncation" -> log.truncation().truncateTo(1);
      default -> store.delete(List.of(log.id()));
    }
    store.checkpointRecoveryPoints();
    store.checkpointRecoveryPoints();
    assertThat(journalContent()).doesNotContain("secret");
  }
}
