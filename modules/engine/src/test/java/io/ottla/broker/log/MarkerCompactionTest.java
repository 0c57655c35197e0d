package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.heap.HeapAccount;
import io.ottla.broker.log.cleaner.Cleaning;
import io.ottla.broker.log.cleaner.Cleaning.CleaningLimits;
import io.ottla.broker.log.cleaner.CleaningStatus;
import io.ottla.broker.log.producer.AbortIndex;
import io.ottla.broker.log.producer.ProducerSnapshots;
import io.ottla.broker.log.segment.SegmentNames;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.Compression;
import io.ottla.common.record.RecordMemory;
import io.ottla.common.record.TransactionMarker;
import io.ottla.common.text.ChecksummedText;
import io.ottla.common.time.TimeInterval;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The removal of transaction markers and tombstones from one log, and the maximum compaction lag. */
class MarkerCompactionTest {
  private static final long NOW = Batches.NOW;
  private static final long RETENTION_MS = 1_000;
  private static final LogConfig CONFIG = LogConfigs.with(
      new LogConfig(1 << 20, 4_096, new AppendLimits(5_000, 1_000_000_000_000L)), new Compaction(0.5, RETENTION_MS, 0));
  private static final LogConfig MAX_LAG = LogConfigs.with(CONFIG, new Compaction(1, RETENTION_MS, 0, 2_000));

  private final Map<Long, Integer> sequences = new HashMap<>();
  private MemoryDisk disk;
  private PartitionLog log;
  private long serial;
  private long memoryBytes = 1 << 20;

  MarkerCompactionTest() {
    create();
  }

  private void create() {
    disk = new MemoryDisk();
    LogStore store = new LogStore(disk, CONFIG);
    store.start();
    log = store.create(Batches.METADATA);
    log.startEpoch(1);
    sequences.clear();
  }

  private void restart() {
    LogStore store = new LogStore(disk, CONFIG);
    assertThat(store.start().isCorrupt()).isFalse();
    log = store.log(Batches.ID).orElseThrow();
  }

  private MemoryDisk.Directory directory() {
    return (MemoryDisk.Directory) disk.scan().partitions().getFirst();
  }

  private void plain(long timestamp, String... records) {
    log.appender().appendAsLeader(Batches.keyed(Compression.NONE, timestamp, records), 1, NOW);
  }

  private void write(long producer, String record) {
    log.appender().appendAsLeader(
        TransactionalLogs.batch(producer, 0, sequences.merge(producer, 1, Integer::sum) - 1, record), 1,
        NOW);
  }

  private void end(long producer, boolean commit) {
    log.appender().appendMarker(new TransactionMarker(producer, (short) 0, 0, ++serial, commit), 1, NOW);
  }

  private void transaction(String record, boolean commit) {
    write(1, record);
    end(1, commit);
  }

  private CleaningStatus status(long nowMs) {
    return CleaningStatus.of(log, log.logEndOffset(), nowMs);
  }

  private void pass(long nowMs) {
    pass(log.logEndOffset(), nowMs);
  }

  private void pass(long highWatermark, long nowMs) {
    Cleaning.rollIfOverdue(log, highWatermark, nowMs);
    Cleaning cleaning = Cleaning.begin(log, highWatermark, TimeInterval.exactly(nowMs),
        new CleaningLimits(HeapAccount.unlimited(), memoryBytes, 0x5DEECE66D1234567L, _ -> true,
            RecordMemory.UNLIMITED))
        .orElseThrow();
    while (cleaning.hasNext()) {
      assertThat(cleaning.swap(cleaning.next().orElseThrow())).isTrue();
    }
    cleaning.finish();
  }

  /** Does what the cleaner of a partition's only replica does until it is idle, and returns the number of passes. */
  private int drain(long nowMs) {
    int passes = 0;
    for (; status(nowMs).isDue(); passes++) {
      assertThat(passes).isLessThan(100);
      pass(nowMs);
      log.deletion().advanceRemovalHorizon(Long.MAX_VALUE);
    }
    return passes;
  }

  private Collection<String> committed() {
    return TransactionalLogs.readCommitted(log, 0, log.logEndOffset(), 1 << 20).values();
  }

  private long sizeAfter(int transactions) throws IOException {
    create();
    for (int i = 0; i < transactions; i++) {
      transaction("k" + i % 20 + "=" + (100_000 + i), i % 5 != 0);
    }
    log.appender().roll();
    assertThat(drain(NOW)).isOne();
    assertThat(drain(NOW + RETENTION_MS - 1)).isZero();
    assertThat(TransactionalLogs.markers(log)).hasSize(transactions);
    assertThat(drain(NOW + RETENTION_MS)).as("without another write").isOne();
    assertThat(committed()).hasSize(16);
    assertThat(TransactionalLogs.markers(log)).hasSize(16);
    assertThat(directory().open(AbortIndex.FILE).size()).isEqualTo(36);
    return log.sizeInBytes();
  }

  @Test
  void theSizeDependsOnTheLiveKeysAndNotOnTheTransactions() throws IOException {
    assertThat(sizeAfter(3_000)).isEqualTo(sizeAfter(300));
  }

  @Test
  void aMarkerStaysWhileItsRecordsExistAndForTheRetentionTimeAfterwards() {
    transaction("a=1", true);
    transaction("b=1", true);
    log.appender().roll();
    drain(NOW);
    pass(NOW + 10 * RETENTION_MS);
    assertThat(TransactionalLogs.markers(log)).containsExactly(1L, 3L);
    plain(NOW, "a=2", "b=2");
    log.appender().roll();
    pass(NOW + 20 * RETENTION_MS);
    pass(NOW + 21 * RETENTION_MS - 1);
    assertThat(TransactionalLogs.markers(log)).containsExactly(1L, 3L);
    assertThat(drain(NOW + 21 * RETENTION_MS)).isOne();
    assertThat(TransactionalLogs.markers(log)).as("the last marker fences its producer").containsExactly(3L);
  }

  @Test
  void tombstonesAndMarkersWaitForTheRemovalHorizonAlsoAfterARestart() {
    transaction("a=1", false);
    plain(NOW, "b");
    transaction("c=1", false);
    plain(NOW, "d");
    transaction("e=1", true);
    log.appender().roll();
    pass(NOW);
    log.deletion().advanceRemovalHorizon(3);
    restart();
    assertThat(status(NOW + RETENTION_MS)).matches(status -> status.awaitsReplicas() && !status.isDue());
    pass(NOW + RETENTION_MS);
    assertThat(committed()).containsExactly("d", "e=1");
    assertThat(TransactionalLogs.markers(log)).containsExactly(4L, 7L);
    log.deletion().advanceRemovalHorizon(8);
    assertThat(drain(NOW + RETENTION_MS)).isOne();
    assertThat(committed()).containsExactly("e=1");
    assertThat(TransactionalLogs.markers(log)).containsExactly(7L);
  }

  @Test
  void theCheckpointOfVersion02PermitsNoRemovalBeforeTheNextPass() throws IOException {
    transaction("a=1", true);
    log.appender().roll();
    directory().writeCheckpoint("cleaner-checkpoint", ChecksummedText.encode("cleaner", List.of("2")));
    restart();
    assertThat(log.cleaned().offset()).isEqualTo(2);
    assertThat(log.deletion().advanceRemovalHorizon(2)).isFalse();
    pass(NOW);
    assertThat(log.deletion().advanceRemovalHorizon(2)).isTrue();
    assertThat(ChecksummedText.decode("cleaner", directory().readCheckpoint("cleaner-checkpoint")))
        .containsExactly("2", "2", "2", "-1", "-1", "-1", "0");
  }

  @Test
  void aLeaderNeverHasAHorizonAboveItsLogEnd() {
    plain(NOW, "a=1");
    log.deletion().setRemovalHorizon(100);
    log.flush();
    restart();
    assertThat(log.deletion().removalHorizon()).as("a follower continues its copy").isEqualTo(100);
    log.startEpoch(2);
    log.appender().appendAsLeader(Batches.keyed(Compression.NONE, NOW, "a"), 2, NOW);
    restart();
    assertThat(log.deletion().removalHorizon()).isOne();
  }

  @Test
  void aCrashAtAnyStepNeitherReopensATransactionNorChangesItsOutcome() {
    boolean more = true;
    for (int step = 0; more; step++) {
      create();
      write(1, "a=aborted");
      log.close(); // the only snapshot has an open transaction
      restart();
      end(1, false);
      for (int i = 0; i < 40; i++) {
        transaction("a=aborted", false);
      }
      transaction("a=1", true);
      log.appender().roll();
      transaction("b=1", true);
      log.flush();
      disk.planPowerCut(step);
      try {
        drain(NOW);
        drain(NOW + RETENTION_MS);
        assertThat(TransactionalLogs.markers(log)).hasSize(2);
        more = false;
      } catch (MemoryDisk.PowerCut e) {
        assertThat(step).isLessThan(1_000);
      }
      disk.planPowerCut(-1);
      disk.losePower(new Random(step));
      restart();
      assertThat(log.lastStableOffset(log.logEndOffset())).isEqualTo(log.logEndOffset());
      assertThat(committed()).containsExactly("a=1", "b=1");
    }
  }

  @Test
  void anExpiredProducerLeavesNothingAndAnOldSnapshotDoesNotReopenItsTransaction() throws IOException {
    write(1, "a=aborted");
    log.close();
    ByteBuffer snapshot = ByteBuffer.allocate(10_000);
    assertThat(directory().open(SegmentNames.producers(1)).read(snapshot, 0)).isPositive();
    restart();
    end(1, false);
    log.appender().roll();
    drain(NOW);
    drain(NOW + RETENTION_MS);
    assertThat(TransactionalLogs.markers(log)).containsExactly(1L);
    log.producers().expire(Long.MAX_VALUE);
    assertThat(drain(NOW + RETENTION_MS)).isOne();
    assertThat(log.sizeInBytes()).as("one placeholder").isEqualTo(BatchFormat.RECORDS);

    ProducerSnapshots.deleteAll(directory());
    directory().open(SegmentNames.producers(1)).append(snapshot.flip());
    restart();
    assertThat(log.lastStableOffset(2)).isEqualTo(2);
  }

  @Test
  void aReaderThatOutlastsTheIndexEntryOfItsRecordsMustReadAgain() {
    transaction("a=aborted", false);
    log.appender().roll();
    LogSlice slice = log.reader().read(0, 1_000, 2);
    pass(NOW);
    assertThat(log.reader().abortedTransactionsOf(0, slice)).hasSize(1);
    log.deletion().advanceRemovalHorizon(2);
    assertThatThrownBy(() -> log.reader().abortedTransactionsOf(0, slice)).isInstanceOf(SliceGoneException.class);
  }

  @Test
  void aProducerWithUncommittedBatchesKeepsOnlyItsLastCommittedHeaderAndMarker() {
    for (int i = 0; i < 30; i++) {
      transaction("a=aborted", false);
    }
    log.appender().roll();
    for (int i = 0; i < 6; i++) {
      transaction("b=1", true);
    }
    pass(60, NOW);
    log.deletion().advanceRemovalHorizon(60);
    log.truncation().truncateTo(60);
    drain(NOW + RETENTION_MS);
    assertThat(TransactionalLogs.markers(log)).containsExactly(59L);
    assertThat(log.reader().read(58, 1, 60).baseOffset()).as("the header at offset 58").isEqualTo(58);
    assertThat(log.reader().read(57, 1, 60).baseOffset()).as("one placeholder for the rest").isZero();
  }

  @Test
  void theMaximumLagHoldsAfterAPartialPass() {
    log.updateConfig(MAX_LAG);
    plain(NOW, "k=secret");
    log.appender().roll();
    drain(NOW);
    plain(NOW, "twice=1");
    plain(NOW, "twice=2");
    for (int i = 0; i < 100; i++) {
      plain(NOW, "other" + i + "=1");
    }
    plain(NOW, "k");
    memoryBytes = 1_000;
    assertThat(drain(NOW + 2_000)).isZero();
    assertThat(status(NOW + 2_500).overdueMs()).isEqualTo(500);
    assertThat(drain(NOW + 2_001)).isGreaterThan(2);
    assertThat(committed()).contains("k").doesNotContain("k=secret");
  }

  @Test
  void theMaximumLagHoldsBelowAnOpenTransactionInTheSameSegment() {
    log.updateConfig(MAX_LAG);
    plain(NOW, "k=secret", "j=1");
    plain(NOW, "k=2");
    write(1, "j=aborted");
    plain(NOW, "k=3");
    assertThat(drain(NOW + 2_001)).isOne();
    assertThat(Batches.values(log)).containsExactly("1", "2", "aborted", "3");
    end(1, false);
    drain(NOW + 2_001);
    assertThat(Batches.values(log)).containsExactly("1", "3");
  }

  @Test
  void aTimestampInTheFutureDoesNotPostponeTheMaximumLag() {
    log.updateConfig(MAX_LAG);
    plain(NOW + 3_600_000, "k=secret");
    plain(NOW, "k=2");
    assertThat(drain(NOW)).isZero();
    assertThat(drain(NOW + 2_001)).isOne();
    assertThat(committed()).containsExactly("k=2");
  }

  @Test
  void aSegmentThatIsTruncatedDuringItsCompactionIsNotSwappedIn() {
    log.updateConfig(MAX_LAG);
    plain(NOW, "a=1", "a=2");
    plain(NOW, "b=uncommitted");
    log.appender().roll();
    Cleaning cleaning = Cleaning.begin(log, 2, TimeInterval.exactly(NOW), new CleaningLimits(1 << 20, _ -> true))
        .orElseThrow();
    CleanedGroup group = cleaning.next().orElseThrow();
    log.truncation().truncateTo(2);
    plain(NOW, "b=1");
    assertThat(cleaning.swap(group)).isFalse();
    assertThat(committed()).containsExactly("a=1", "a=2", "b=1");
  }

  @Test
  void markersThatAnEarlierVersionOrLevelRetainedAreRemovedWithoutAWrite() throws IOException {
    List<String> ofVersion02 = List.of("4");
    List<String> withOldMarkers = List.of("4", "4", "4", "-1", "-1", "-1", "1");
    for (List<String> checkpoint : List.of(ofVersion02, withOldMarkers)) {
      create();
      transaction("a=1", false);
      transaction("a=2", true);
      log.appender().roll();
      directory().writeCheckpoint("cleaner-checkpoint", ChecksummedText.encode("cleaner", checkpoint));
      restart();

      assertThat(drain(NOW)).isOne();
      assertThat(drain(NOW + RETENTION_MS)).isOne();
      assertThat(TransactionalLogs.markers(log)).containsExactly(3L);
      assertThat(committed()).containsExactly("a=2");
    }
  }
}
