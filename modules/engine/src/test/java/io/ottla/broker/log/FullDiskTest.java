package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.lifecycle.DirectoryState;
import io.ottla.broker.log.cleaner.RetentionPlan;
import io.ottla.broker.log.epoch.EpochEnd;
import io.ottla.broker.log.epoch.EpochEntry;
import io.ottla.broker.log.epoch.LeaderEpochCache;
import io.ottla.broker.log.journal.JournalHeader;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.broker.log.segment.SegmentNames;
import io.ottla.broker.replica.FollowerReplica;
import io.ottla.broker.replica.LeaderResponse;
import io.ottla.broker.replica.PartitionReplica;
import io.ottla.broker.replica.PartitionView;
import io.ottla.broker.replica.ReplicationSettings;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.PartitionState;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A full disk rejects appends, fails no log, and leaves the operations that free space usable. */
final class FullDiskTest {
  private static final long MIB = 1024 * 1024;
  private static final long MARGIN = 8 * MIB;
  private static final long PLENTY = 8 * MARGIN;

  private final MemoryDisk disk = new MemoryDisk();
  private LogStore store = new LogStore(disk, LogConfig.DEFAULT);
  private PartitionLog log;

  FullDiskTest() {
    store.start();
    log = create(0, "orders");
    List.of("a", "b", "c").forEach(this::append);
    log.flush();
  }

  private PartitionLog create(int partition, String topic) {
    return store.create(List.of(new NewLog(new PartitionMetadata(new TopicIdPartition(Batches.ID.topicId(), partition),
        topic, new UUID(3, partition)), 0))).getFirst();
  }

  private void append(String value) {
    log.appender().appendAsLeader(Batches.of(value), log.latestEpoch(), Batches.NOW);
  }

  private void restartAfterPowerCut() {
    disk.setRoom(PLENTY);
    disk.losePower(new Random(1));
    store = new LogStore(disk, LogConfig.DEFAULT);
    assertThat(store.start().isCorrupt()).isFalse();
    log = store.log(Batches.ID).orElseThrow();
  }

  private static void assertFull(ThrowingCallable call) {
    assertThatThrownBy(call).isInstanceOfSatisfying(OttlaException.class,
        e -> assertThat(e.code()).isEqualTo(ErrorCode.STORAGE_FULL));
  }

  private void fillToTheMargin() {
    disk.setTotalBytes(PLENTY);
    disk.setRoom(MARGIN + 2 * MIB);
    assertFull(() -> {
      for (int i = 0; i < 100; i++) {
        log.appender().appendAsLeader(Batches.sized(1, 50_000), 0, Batches.NOW);
        store.flushTogether(List.of(log));
      }
    });
    assertThat(disk.space().usableBytes()).isBetween(MARGIN - 200_000, MARGIN + 200_000);
    disk.setRoom(MARGIN);
  }

  private FollowerReplica follower() {
    PartitionReplica replica = new PartitionReplica(2, log, 0, new ReplicationSettings(true, 10_000), (_, _) -> {});
    replica.apply(new PartitionView(PartitionState.created(List.of(1, 2), List.of(1, 2),
        Collections.nCopies(2, PartitionState.UNASSIGNED_DIRECTORY)), 1), 0);
    return Objects.requireNonNull(replica.follower());
  }

  @Test
  void appendsStopAtTheMarginAndResumeOnceRecordsAreDeleted() {
    fillToTheMargin();
    assertFull(() -> append("rejected"));
    assertFull(store::requireSpaceForAppends);

    log.deletion().raiseLogStart(log.logEndOffset(), log.logEndOffset());
    log.deletion().dropDeletedRecords();
    assertThat(log.sizeInBytes()).as("the active segment is dropped too").isZero();

    disk.setRoom(MARGIN + MIB);
    store.requireSpaceForAppends();
    append("accepted");
    assertThat(Batches.values(log)).containsExactly("accepted");
  }

  @Test
  void committedOffsetsAndNewLogsMayUseHalfOfTheMargin() {
    fillToTheMargin();
    PartitionLog offsets = create(1, "__consumer_offsets");
    offsets.appender().appendAsLeader(Batches.of("commit"), 0, Batches.NOW);

    disk.setRoom(MARGIN / 2);
    assertFull(() -> offsets.appender().appendAsLeader(Batches.of("commit"), 0, Batches.NOW));
    assertFull(() -> create(2, "late"));
  }

  @Test
  void periodicCheckpointsLeaveTheReserveToRetention() {
    disk.setRoom(0);
    disk.setReserve(1_000);
    assertFull(store::checkpointRecoveryPoints);
    assertFull(() -> store.checkpointHighWatermarks(Map.of(Batches.ID, 3L)));
    assertFull(() -> new DirectoryState(disk).checkpointTime(Batches.NOW));
    assertFull(() -> append("rejected"));

    log.updateConfig(LogConfigs.with(LogConfig.DEFAULT, new Retention(1, -1, 0)));
    assertThat(RetentionPlan.of(log, 3, Batches.NOW + 2).apply(log, 3)).isEqualTo(3);
    assertThat(log.sizeInBytes()).isZero();
  }

  @Test
  void aFollowerThatCannotAppendStillFollowsItsLeadersLogStart() {
    fillToTheMargin();
    long end = log.logEndOffset();
    LeaderResponse answer = new LeaderResponse(0, end, 0, end + 1, end, null, false,
        Batches.stamped(Batches.of("next"), end, 0));

    assertFull(() -> follower().onFetchResponse(answer));

    assertThat(log.logStartOffset()).isEqualTo(end);
  }

  /** Enough to run out of space at each write of a truncation or reset. */
  static IntStream freeBytes() {
    return IntStream.iterate(0, bytes -> bytes < 260, bytes -> bytes + 20);
  }

  @ParameterizedTest
  @MethodSource("freeBytes")
  void aTruncationEitherSucceedsOrLeavesTheLogUnchanged(int freeBytes) {
    log.startEpoch(5);
    append("d");
    log.flush();
    store.checkpointRecoveryPoints();
    disk.setRoom(freeBytes);
    retryOnceIfFull(() -> log.truncation().truncateTo(2));

    log.appender().appendAsFollower(
        Batches.join(Batches.stamped(Batches.of("x"), 2, 0), Batches.stamped(Batches.of("y"), 3, 0)),
        6);
    log.segments().roll(); // recovery takes the epochs of sealed segments from the checkpoint
    restartAfterPowerCut();
    assertThat(Batches.values(log)).containsExactly("a", "b", "x", "y");
    assertThat(log.epochs()).containsExactly(new EpochEntry(0, 0));
  }

  @ParameterizedTest
  @MethodSource("freeBytes")
  void aResetEitherSucceedsOrLeavesTheLogUnchanged(int freeBytes) {
    store.checkpointRecoveryPoints();
    disk.setRoom(freeBytes);
    retryOnceIfFull(() -> log.truncation().resetTo(1));

    log.appender().appendAsFollower(Batches.stamped(Batches.of("x"), 1, 4), 4);
    log.flush();
    restartAfterPowerCut();
    assertThat(Batches.values(log)).containsExactly("x");
    assertThat(log.epochs()).containsExactly(new EpochEntry(4, 1));
  }

  private void retryOnceIfFull(Runnable change) {
    List<String> before = Batches.values(log);
    try {
      change.run();
      disk.setRoom(PLENTY);
    } catch (OttlaException e) {
      assertThat(e.code()).isEqualTo(ErrorCode.STORAGE_FULL);
      assertThat(Batches.values(log)).isEqualTo(before);
      disk.setRoom(PLENTY);
      change.run();
    }
  }

  @Test
  void anAppendIsFlushedInItsSegmentIfTheJournalCannotBeCreated() {
    append("d");
    disk.setRoom(JournalHeader.BYTES);
    assertThat(store.flushTogether(List.of(log))).containsExactly(log);
    assertThat(disk.isJournalRequired()).isFalse();

    disk.setRoom(PLENTY);
    assertThat(store.flushTogether(List.of(log))).isEmpty();
    restartAfterPowerCut();
    assertThat(Batches.values(log)).endsWith("d");
  }

  @Test
  void aResetThatCannotCreateItsSegmentIsFinishedByTheNextAppend() {
    disk.refuseToOpen(SegmentNames.log(9));
    log.truncation().resetTo(9);
    assertThat(Batches.values(log)).isEmpty();
    assertFull(() -> log.appender().appendAsFollower(Batches.stamped(Batches.of("x"), 9, 1), 1));

    disk.refuseToOpen("");
    log.appender().appendAsFollower(Batches.stamped(Batches.of("x"), 9, 1), 1);
    log.flush();
    restartAfterPowerCut();
    assertThat(Batches.values(log)).containsExactly("x");
  }

  @Test
  void aLeaderEpochStartsWithoutSpaceAndIsDurableBeforeItsFirstRecord() throws Exception {
    disk.setRoom(0);
    log.startEpoch(7);
    assertThat(log.endOffsetForEpoch(7)).isEqualTo(new EpochEnd(7, 3));
    assertFull(() -> append("rejected"));

    disk.setRoom(PLENTY);
    append("d");
    assertThat(LeaderEpochCache.load(log.segments().directory())).endsWith(new EpochEntry(7, 3));
  }
}
