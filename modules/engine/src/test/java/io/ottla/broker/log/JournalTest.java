package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.log.journal.JournalEntry;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.broker.log.segment.SegmentNames;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;

/** One force for many logs. Power cuts at every step of it are in {@link PowerCutTest}. */
final class JournalTest {
  private final MemoryDisk disk = new MemoryDisk();
  private LogStore store = started();
  private final PartitionLog first = create(0, 0);
  private final PartitionLog second = create(1, 1);

  private LogStore started() {
    LogStore next = new LogStore(disk, LogConfig.DEFAULT);
    assertThat(next.start().isCorrupt()).isFalse();
    return next;
  }

  private PartitionLog create(int partition, int incarnation) {
    return store.create(List.of(new NewLog(new PartitionMetadata(new TopicIdPartition(Batches.ID.topicId(), partition),
        "orders", new UUID(3, incarnation)), 0))).getFirst();
  }

  private static void append(PartitionLog log, String value) {
    log.appender().appendAsLeader(Batches.of(value), 0, Batches.NOW);
  }

  private void commit(PartitionLog log, String value) {
    append(log, value);
    assertThat(store.flushTogether(List.of(log))).isEmpty();
    assertThat(log.durableOffset()).isEqualTo(log.logEndOffset());
  }

  private void losePower(RepetitionInfo run) {
    disk.losePower(new Random(run.getCurrentRepetition() * 7_919L));
    store = started();
  }

  private List<String> found(PartitionLog before) {
    return Batches.values(store.log(before.id()).orElseThrow());
  }

  @RepeatedTest(10)
  void oneForceMakesAllLogsDurable(RepetitionInfo run) {
    commit(first, "a");
    append(first, "b");
    append(second, "c");
    disk.failForcesAfter(1);
    assertThat(store.flushTogether(List.of(first, second))).isEmpty();
    assertThat(List.of(first.durableOffset(), second.durableOffset())).containsExactly(2L, 1L);
    disk.repair();
    losePower(run);
    assertThat(found(first)).containsExactly("a", "b");
    assertThat(found(second)).containsExactly("c");
  }

  @Test
  void whatIsAppendedDuringTheForceIsNotDurable() {
    commit(first, "a");
    append(first, "b");
    disk.duringNextForce(() -> append(first, "c"));
    store.flushTogether(List.of(first));
    assertThat(first.durableOffset()).isEqualTo(2);
  }

  @RepeatedTest(10)
  void whatWasTruncatedDoesNotComeBack(RepetitionInfo run) {
    commit(first, "a");
    commit(first, "b");
    commit(second, "c");
    first.truncation().truncateTo(1);
    losePower(run);
    assertThat(found(first)).containsExactly("a");
    assertThat(found(second)).containsExactly("c");
  }

  @RepeatedTest(10)
  void aDirectlyFlushedAppendAfterATruncationSurvives(RepetitionInfo run) {
    commit(first, "a");
    commit(first, "b");
    first.truncation().truncateTo(1);
    append(first, "c");
    first.flush();
    losePower(run);
    assertThat(found(first)).containsExactly("a", "c");
  }

  /** The failed write leaves its second entry exactly where a cancellation and one more entry would end. */
  @RepeatedTest(3)
  void anEntryOfAPartialWriteDoesNotOutliveATruncation(RepetitionInfo run) {
    PartitionLog third = create(2, 2);
    commit(first, "a");
    append(second, "x".repeat(100 + 2 * JournalEntry.HEADER_BYTES));
    append(first, "b");
    append(third, "y".repeat(2_000));
    disk.setRoom(1_000);
    assertThat(store.flushTogether(List.of(second, first, third))).hasSize(3);
    disk.setRoom(Long.MAX_VALUE);
    second.flush();
    first.truncation().truncateTo(1);
    commit(second, "x".repeat(100));
    losePower(run);
    assertThat(found(first)).containsExactly("a");
  }

  /** The new log's segment has the name of the old one. */
  @RepeatedTest(3)
  void whatAResetDroppedDoesNotComeBack(RepetitionInfo run) {
    commit(first, "a");
    first.truncation().resetTo(0);
    losePower(run);
    assertThat(found(first)).isEmpty();
  }

  /** Entries of the same length, so that those of the earlier round begin where the later one ends. */
  @RepeatedTest(3)
  void aRoundEndsWhereAnEarlierOneShowsInItsFile(RepetitionInfo run) {
    commit(second, "x");
    commit(first, "a");
    first.truncation().truncateTo(0);
    store.checkpointRecoveryPoints();
    commit(second, "y");
    store.checkpointRecoveryPoints();
    commit(second, "z");
    losePower(run);
    assertThat(found(first)).isEmpty();
    assertThat(found(second)).containsExactly("x", "y", "z");
  }

  @RepeatedTest(10)
  void aPowerCutDuringACheckpointLeavesBothRounds(RepetitionInfo run) {
    for (int i = 0; i < run.getCurrentRepetition() % 2; i++) { // either file may be the older one
      commit(second, "earlier");
      store.checkpointRecoveryPoints();
    }
    commit(first, "a");
    disk.duringNextForce(() -> {
      commit(first, "b");
      disk.planPowerCut(0);
    });
    assertThatThrownBy(store::checkpointRecoveryPoints).isInstanceOf(MemoryDisk.PowerCut.class);
    losePower(run);
    assertThat(found(first)).containsExactly("a", "b");
  }

  @RepeatedTest(3)
  void aNewLogGetsNothingOfTheOneBeforeIt(RepetitionInfo run) {
    commit(first, "old");
    store.delete(List.of(first.id()));
    create(0, 7);
    losePower(run);
    assertThat(found(first)).isEmpty();
  }

  @RepeatedTest(3)
  void logsThatAreGoneOrDamagedKeepNoOtherFromItsCheckpoint(RepetitionInfo run) {
    PartitionLog third = create(2, 2);
    List.of(first, second, third).forEach(log -> commit(log, "a"));
    store.delete(List.of(first.id()));
    disk.rot(second.id(), SegmentNames.log(0), 65);
    assertThatThrownBy(() -> second.reader().verified(second.reader().read(0, 1, 1)))
        .isInstanceOf(LogFailedException.class);
    store.checkpointRecoveryPoints();
    commit(third, "b");
    disk.losePower(new Random(run.getCurrentRepetition()));
    store = new LogStore(disk, LogConfig.DEFAULT);
    store.start();
    assertThat(found(third)).containsExactly("a", "b");
  }

  @RepeatedTest(10)
  void entriesStayWhenTheForceOfASegmentFails(RepetitionInfo run) {
    commit(first, "a");
    disk.failForces();
    assertThatThrownBy(store::checkpointRecoveryPoints).isInstanceOf(LogFailedException.class);
    disk.repair();
    assertThatThrownBy(store::checkpointRecoveryPoints).isInstanceOf(LogFailedException.class);
    store.closeCleanly(1);
    losePower(run);
    assertThat(found(first)).containsExactly("a");
  }

  /** The next process reads what the disk never got. Of the last replica, somebody may want what is left. */
  @RepeatedTest(10)
  void aDirectoryThatFailedKeepsWhatOnlyTheJournalHad(RepetitionInfo run) {
    commit(first, "a");
    store.checkpointRecoveryPoints();
    String longerThanAPage = "b".repeat(200);
    commit(first, longerThanAPage);
    disk.failForces();
    assertThatThrownBy(store::checkpointRecoveryPoints).isInstanceOf(LogFailedException.class);
    disk.repair();
    new LogStore(disk, LogConfig.DEFAULT).start("it failed");
    disk.losePower(new Random(run.getCurrentRepetition()));
    store = new LogStore(disk, LogConfig.DEFAULT);
    store.start("it failed");
    assertThat(Batches.values(store.repair(first.id()))).containsExactly("a", longerThanAPage);
  }

  /** The power goes before the damage is noted, and a start does not look so far back. */
  @RepeatedTest(10)
  void aDamagedLogIsForcedBeforeTheJournalForgetsIt(RepetitionInfo run) {
    commit(first, "a");
    first.segments().roll();
    commit(first, "b");
    disk.rot(first.id(), SegmentNames.log(0), 65);
    assertThatThrownBy(() -> first.reader().verified(first.reader().read(0, 1, 1)))
        .isInstanceOf(LogFailedException.class);
    store.checkpointRecoveryPoints();
    losePower(run);
    assertThat(store.log(first.id()).orElseThrow().logEndOffset()).isEqualTo(2);
  }

  @RepeatedTest(10)
  void aRollThatWasRefusedLeavesNoSegmentBehind(RepetitionInfo run) {
    commit(first, "a");
    disk.refuseToOpen(SegmentNames.timeIndex(1));
    assertThatThrownBy(first.segments()::roll).isInstanceOf(OttlaException.class);
    disk.refuseToOpen("");
    commit(first, "b");
    losePower(run);
    assertThat(found(first)).containsExactly("a", "b");
  }

  @Test
  void aForceThatFailedIsNotTriedAgain() {
    commit(first, "a");
    append(first, "b");
    disk.failForces();
    assertThatThrownBy(() -> store.flushTogether(List.of(first))).isInstanceOfSatisfying(LogFailedException.class,
        e -> assertThat(e.scope()).isEqualTo(LogFailedException.Scope.DIRECTORY));
    disk.repair();
    assertThatThrownBy(() -> store.flushTogether(List.of(first))).isInstanceOf(LogFailedException.class);
    assertThat(first.durableOffset()).isOne();
  }

  @RepeatedTest(3)
  void withoutRoomLogsAreForcedByThemselvesAndCanStillBeCut(RepetitionInfo run) {
    commit(first, "a");
    commit(first, "b");
    append(first, "c");
    disk.setRoom(0);
    assertThat(store.flushTogether(List.of(first))).containsExactly(first);
    assertThat(first.durableOffset()).isEqualTo(2);
    first.truncation().truncateTo(1);
    disk.setRoom(Long.MAX_VALUE);
    losePower(run);
    assertThat(found(first)).containsExactly("a");
  }

  @Test
  void largeAppendsAreNotCopied() {
    first.appender().appendAsLeader(Batches.sized(1, JournalEntry.MAX_BATCH_BYTES), 0, Batches.NOW);
    append(second, "small");
    assertThat(store.flushTogether(List.of(first, second))).containsExactly(first);
    assertThat(List.of(first.durableOffset(), second.durableOffset())).containsExactly(0L, 1L);
  }

  @RepeatedTest(3)
  void manyLogsTakeSeveralWrites(RepetitionInfo run) {
    List<PartitionLog> logs = IntStream.range(2, 12).mapToObj(number -> create(number, number)).toList();
    String value = "v".repeat(60_000);
    logs.forEach(log -> append(log, value));
    assertThat(store.flushTogether(logs)).isEmpty();
    losePower(run);
    assertThat(logs).allMatch(log -> found(log).equals(List.of(value)));
  }

  @Test
  void aRoundThatIsFullTakesNothingUntilTheCheckpoint() {
    Journal journal = new Journal(disk, 2 * (JournalEntry.HEADER_BYTES + Batches.of("a").remaining()),
        new Random(1)::nextLong);
    List<Integer> left = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      append(first, "a");
      left.add(journal.flush(List.of(first)).size());
    }
    assertThat(left).containsExactly(0, 0, 1);
    journal.checkpoint();
    append(first, "a");
    assertThat(journal.flush(List.of(first))).isEmpty();
  }

  /** So a version from before the journal can take over. */
  @Test
  void aCleanStopLeavesNoJournal() {
    commit(first, "a");
    store.closeCleanly(1);
    assertThat(Journal.FILES).noneMatch(disk::hasJournal);
    assertThat(disk.isJournalRequired()).isFalse();
  }

  @Test
  void aCleanStopRemovesTheJournalAlsoIfAReplicaIsCorrupt() {
    commit(first, "a");
    commit(second, "b");
    store.markCorrupt(second, "a batch has a wrong checksum");
    store.closeCleanly(1);
    assertThat(disk.isJournalRequired()).isFalse();
  }

  @Test
  void theDirectoryRequiresItsJournalFromTheFirstEntryUntilTheReplay() {
    assertThat(disk.isJournalRequired()).isFalse();
    commit(first, "a");
    assertThat(disk.isJournalRequired()).isTrue();
    store = started();
    assertThat(disk.isJournalRequired()).isFalse();
  }
}
