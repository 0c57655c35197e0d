package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.log.cleaner.RetentionPlan;
import io.ottla.broker.log.epoch.EpochEnd;
import io.ottla.broker.log.epoch.EpochEntry;
import io.ottla.broker.log.segment.SegmentNames;
import io.ottla.broker.log.segment.TimeIndex;
import io.ottla.broker.storage.NioLogDirectory;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.RecordBatches;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log start moves forward, by age, by size, and by order (P40); segments roll by time and by index (P4). */
class RetentionTest {
  private static final LogConfig CONFIG = new LogConfig(400, 100, new AppendLimits(2_000, 1_000_000));
  private static final long NOW = Batches.NOW;

  private final MemoryDisk disk = new MemoryDisk();
  private LogStore store = new LogStore(disk, CONFIG);
  private PartitionLog log = newLog();

  private PartitionLog newLog() {
    store.start();
    PartitionLog created = store.create(Batches.METADATA);
    created.startEpoch(1);
    return created;
  }

  private void append(long timestamp, int count) {
    for (int i = 0; i < count; i++) {
      log.appender().appendAsLeader(Batches.at(timestamp, "record " + log.logEndOffset() + " of some length"),
          log.latestEpoch(),
          NOW);
    }
  }

  private List<String> files(String suffix) {
    MemoryDisk.Directory directory = (MemoryDisk.Directory) disk.scan().partitions().getFirst();
    return directory.list().stream().filter(name -> name.endsWith(suffix)).sorted().toList();
  }

  private void restart() {
    store = new LogStore(disk, CONFIG);
    assertThat(store.start().isCorrupt()).isFalse();
    log = store.log(Batches.ID).orElseThrow();
  }

  private long retain(Retention retention, long highWatermark, long nowMs) {
    log.updateConfig(LogConfigs.with(CONFIG, retention));
    return RetentionPlan.of(log, highWatermark, nowMs).apply(log, highWatermark);
  }

  private static Retention age(long maxAgeMs) {
    return new Retention(maxAgeMs, -1, 1_000);
  }

  @Test
  void segmentsWhoseLatestRecordIsTooOldGoAndTheirFilesLater() {
    append(NOW, 12);
    append(NOW + 500, 12);
    List<String> logs = files(".log");
    assertThat(logs).hasSizeGreaterThan(5);

    assertThat(retain(age(1_000), log.logEndOffset(), NOW + 1_000)).as("not older than the limit").isZero();
    long start = retain(age(1_000), log.logEndOffset(), NOW + 1_200);

    assertThat(start).isPositive().isLessThanOrEqualTo(12).isEqualTo(log.logStartOffset());
    assertThat(files(".log")).isEqualTo(logs.subList(logs.size() - files(".log").size(), logs.size())).hasSizeLessThan(
        logs.size());
    assertThat(files(".deleted")).hasSize(3 * (logs.size() - files(".log").size()));
    log.deletion().removeRetired(5);
    log.deletion().removeRetired(1_004);
    assertThat(files(".deleted")).isNotEmpty();
    log.deletion().removeRetired(1_005);
    assertThat(files(".deleted")).isEmpty();
    assertThat(Batches.values(log).getFirst()).isEqualTo("record " + start + " of some length");
    assertThatThrownBy(() -> log.reader().read(start - 1, 100, Long.MAX_VALUE)).isInstanceOfSatisfying(
        OttlaException.class,
        e -> assertThat(e.code()).isEqualTo(ErrorCode.OFFSET_TRIMMED));
  }

  /** KAFKA-20609. */
  @Test
  void aFutureTimestampDelaysOnlyTheRetentionOfTheWholeLog(@TempDir Path root) throws IOException {
    long hourMs = 3_600_000;
    store = new LogStore(NioLogDirectory.open(root, "cluster", 1, new UUID(9, 9)), CONFIG);
    log = newLog();
    long writtenMs = Files.getLastModifiedTime(root).toMillis();
    long futureMs = writtenMs + 365 * 24 * hourMs;
    log.appender().appendAsLeader(Batches.at(futureMs, "early"), log.latestEpoch(), futureMs);
    append(NOW, 23);
    log.updateConfig(LogConfigs.with(CONFIG, new Retention(hourMs, -1, 0, age(hourMs))));

    assertThat(RetentionPlan.ofLocal(log, 24, writtenMs + hourMs / 2).startOffset()).isZero();
    assertThat(RetentionPlan.ofLocal(log, 24, writtenMs + 2 * hourMs).startOffset()).isEqualTo(24);
    assertThat(RetentionPlan.ofLocal(log, 12, writtenMs + 2 * hourMs).startOffset()).isBetween(1L, 12L);
    assertThat(RetentionPlan.of(log, 24, writtenMs + 2 * hourMs).startOffset()).isZero();
    store.closeCleanly(1);
  }

  @Test
  void aReaderInARemovedSegmentReadsOn() {
    append(NOW, 24);
    LogSlice slice = log.reader().read(0, 200, Long.MAX_VALUE);
    assertThat(retain(age(0), log.logEndOffset(), NOW + 1)).isEqualTo(24);

    assertThat(RecordBatches.records(slice.readFully(), 0, 100)).isNotEmpty();
    log.deletion().removeRetired(0);
    log.deletion().removeRetired(5_000);
    assertThatThrownBy(slice::readFully).isInstanceOf(SliceGoneException.class);
  }

  @Test
  void nothingAtOrAboveTheHighWatermarkGoes() {
    append(NOW, 24);
    for (long highWatermark = 0; highWatermark <= 24; highWatermark++) {
      assertThat(RetentionPlan.of(log, highWatermark, NOW + 100_000).startOffset()).isZero();
      log.updateConfig(LogConfigs.with(CONFIG, age(0)));
      assertThat(RetentionPlan.of(log, highWatermark, NOW + 100_000).startOffset()).isLessThanOrEqualTo(highWatermark);
      log.updateConfig(CONFIG);
    }
  }

  @Test
  void theActiveSegmentIsRolledWhenAllOfItIsTooOldAndNeverGoesBySize() {
    append(NOW, 24);
    long size = log.sizeInBytes();
    assertThat(retain(new Retention(-1, 0, 0), 24, NOW)).isLessThan(24);
    assertThat(log.sizeInBytes()).isPositive().isLessThan(size);

    assertThat(retain(age(10), 24, NOW + 11)).isEqualTo(24);
    assertThat(log.sizeInBytes()).isZero();
    assertThat(log.logEndOffset()).isEqualTo(24);
    assertThat(log.lastEpoch()).as("an emptied log still knows its epoch (P10)").isEqualTo(1);
    append(NOW + 20, 1);
    assertThat(Batches.values(log)).containsExactly("record 24 of some length");
    restart();
    assertThat(log.logStartOffset()).isEqualTo(24);
    assertThat(Batches.values(log)).containsExactly("record 24 of some length");
    assertThat(log.epochs()).containsExactly(new EpochEntry(1, 24));
  }

  @Test
  void anEmptiedLogStaysEmptyOverARestartAndKnowsItsEpochs() {
    append(NOW, 10);
    log.startEpoch(4);
    append(NOW, 14);
    assertThat(retain(age(0), 24, NOW + 1)).isEqualTo(24);
    log.startEpoch(9);
    restart();

    assertThat(log.logStartOffset()).isEqualTo(24);
    assertThat(log.logEndOffset()).isEqualTo(24);
    assertThat(log.epochs()).containsExactly(new EpochEntry(9, 24));
    assertThat(retain(age(0), 24, NOW + 1)).as("nothing to roll").isEqualTo(24);
    assertThat(files(".log")).hasSize(1);
  }

  @Test
  void theOldestSegmentsGoWhileEnoughIsLeft() {
    append(NOW, 40);
    for (long maxBytes = log.sizeInBytes(); maxBytes > 0; maxBytes -= 37) {
      long before = log.sizeInBytes();
      retain(new Retention(-1, maxBytes, 0), 40, NOW);
      assertThat(log.sizeInBytes()).isGreaterThanOrEqualTo(Math.min(before, maxBytes)).isLessThan(maxBytes + 400);
    }
  }

  @Test
  void recordsWithoutATimeNeverGoByAge() {
    for (int i = 0; i < 30; i++) {
      log.appender().appendAsFollower(Batches.stamped(Batches.withoutTime("some value of some length"), i, 1), 1);
    }
    assertThat(retain(age(0), 30, Long.MAX_VALUE / 2)).isZero();
  }

  @Test
  void aTimeIndexThatCallsASegmentTooOldIsNotBelieved() {
    append(NOW, 4);
    append(NOW + 900_000, 1);
    append(NOW, 10);
    MemoryDisk.Directory directory = (MemoryDisk.Directory) disk.scan().partitions().getFirst();
    log.close();
    for (String name : files(".timeindex")) {
      byte[] content = directory.file(name).content();
      directory.file(name).setContent(java.util.Arrays.copyOf(content,
          Math.min(content.length, TimeIndex.ENTRY_BYTES)));
    }
    restart();
    assertThat(retain(age(1_000), log.logEndOffset(), NOW + 2_000)).isLessThanOrEqualTo(4);
    assertThat(log.reader().offsetForTimestamp(NOW + 1, 100).map(OffsetAtTimestamp::offset)).contains(4L);
  }

  @Test
  void recordsAreDeletedUpToAnyOffsetAndStayDeleted() {
    log.appender().appendAsLeader(Batches.of("a", "b", "c"), 1, NOW);
    append(NOW, 20);
    log.startEpoch(3);
    append(NOW, 3);

    assertThat(log.deletion().raiseLogStart(1, 26)).isEqualTo(1);
    assertThat(Batches.values(log)).startsWith("b", "c").hasSize(25);
    assertThat(log.reader().offsetForTimestamp(0, 100).map(OffsetAtTimestamp::offset)).contains(1L);
    assertThat(log.deletion().raiseLogStart(0, 26)).as("never back").isEqualTo(1);
    assertThatThrownBy(() -> log.deletion().raiseLogStart(12, 11)).isInstanceOf(IllegalArgumentException.class);
    restart();
    assertThat(Batches.values(log)).startsWith("b", "c").hasSize(25);

    log.deletion().raiseLogStart(24, 26);
    assertThat(log.epochs()).containsExactly(new EpochEntry(3, 24));
    restart();
    assertThat(log.epochs()).containsExactly(new EpochEntry(3, 24));
    assertThat(Batches.values(log)).hasSize(2);
    assertThat(files(".deleted")).isEmpty();
    assertThat(log.endOffsetForEpoch(1)).isEqualTo(new EpochEnd(1, 24));
  }

  @Test
  void filesOfSegmentsBelowTheStartAreRemovedByTheNextStartUnderAnyName() {
    append(NOW, 24);
    MemoryDisk.Directory directory = (MemoryDisk.Directory) disk.scan().partitions().getFirst();
    var before = new java.util.TreeMap<>(directory.files);
    List<String> values = Batches.values(log);
    log.deletion().raiseLogStart(14, 24);
    log.close();
    directory.files.putAll(before);
    restart();

    assertThat(log.logStartOffset()).isEqualTo(14);
    assertThat(Batches.values(log)).isEqualTo(values.subList(14, 24));
    assertThat(SegmentNames.baseOffsets(files(".log"), ".log")[0]).isPositive().isLessThanOrEqualTo(14);
    assertThat(SegmentNames.baseOffsets(files(".log"), ".log")[1]).isGreaterThan(14);
    assertThat(files(".deleted")).isEmpty();
  }

  @Test
  void aFullDiskLeavesTheStartWhereItWas() {
    append(NOW, 24);
    disk.setRoom(0);
    assertThatThrownBy(() -> log.deletion().raiseLogStart(20, 24)).isInstanceOfSatisfying(OttlaException.class,
        e -> assertThat(e.code()).isEqualTo(ErrorCode.STORAGE_FULL));
    assertThat(log.logStartOffset()).isZero();
    assertThat(Batches.values(log)).hasSize(24);
    disk.setRoom(100_000);
    assertThat(log.deletion().raiseLogStart(20, 24)).isEqualTo(20);
  }

  @Test
  void aFollowerThatStartsInsideABatchTakesTheWholeBatchAndHidesItsHead() {
    log.appender().appendAsLeader(Batches.of("a", "b", "c"), 1, NOW);
    log.deletion().raiseLogStart(1, 3);
    LogStore otherStore = new LogStore(new MemoryDisk(), CONFIG);
    otherStore.start();
    PartitionLog follower = otherStore.create(Batches.METADATA);
    follower.truncation().resetTo(1);

    follower.appender().appendAsFollower(log.reader().read(1, 1_000, 3).readFully(), 1);
    follower.deletion().raiseLogStart(1, 3);

    assertThat(Batches.values(follower)).containsExactly("b", "c");
    assertThat(follower.reader().digest(1, 3)).isEqualTo(log.reader().digest(1, 3));
    assertThatThrownBy(() -> follower.appender().appendAsFollower(Batches.stamped(Batches.of("x", "y"), 2, 1), 1))
        .as("a log with records takes no batch that begins below its end").isInstanceOf(OttlaException.class);
  }

  @Test
  void aFirstBatchFromTheFutureDoesNotKeepATieredSegmentActive() {
    log.updateConfig(
        LogConfigs.rolling(new LogConfig(100_000, 100, CONFIG.limits()), 1_000, 1_000_000).tiered(1_000, -1));
    append(NOW + 900_000, 1);
    append(NOW, 3);
    append(NOW - 1_000, 1);
    assertThat(files(".log")).containsExactly("00000000000000000000.log", "00000000000000000001.log");
  }

  @Test
  void aSegmentIsRolledBeforeItSpansTooMuchTime() {
    log.updateConfig(LogConfigs.rolling(new LogConfig(100_000, 100, CONFIG.limits()), 1_000, 1_000_000));
    append(NOW, 3);
    append(NOW + 1_000, 3);
    assertThat(files(".log")).hasSize(1);
    append(NOW + 1_001, 1);
    append(NOW - 500_000, 1);
    assertThat(files(".log")).containsExactly("00000000000000000000.log", "00000000000000000006.log");
    log.close();
    restart();
    log.updateConfig(LogConfigs.rolling(new LogConfig(100_000, 100, CONFIG.limits()), 1_000, 1_000_000));
    append(NOW + 2_001, 1);
    assertThat(files(".log")).hasSize(2);
    append(NOW + 2_002, 1);
    assertThat(files(".log")).hasSize(3);
  }

  /**
   * {@code segment.jitter.ms}: logs that were begun together do not all roll together, and each segment keeps its span.
   */
  @Test
  void jitterRollsSegmentsEarlierEachByAnotherPart() {
    LogConfig config = LogConfigs.rolling(CONFIG, 1_000, 1_000_000, 300);
    List<Long> spans = IntStream.range(0, 200)
        .mapToObj(i -> config.spanOf(new TopicIdPartition(new UUID(1, 2), i), 0)).toList();
    assertThat(spans).allMatch(span -> span >= 700 && span <= 1_000);
    assertThat(new HashSet<>(spans)).hasSizeGreaterThan(60);
    assertThat(LogConfigs.rolling(config, 1_000, 1_000_000, Long.MAX_VALUE).spanOf(Batches.ID, 7)).isBetween(1L,
        1_000L);

    log.updateConfig(LogConfigs.rolling(new LogConfig(100_000, 100, CONFIG.limits()), 1_000, 1_000_000, 300));
    long span = config.spanOf(Batches.ID, 0);
    append(NOW, 1);
    append(NOW + span, 1);
    assertThat(files(".log")).hasSize(1);
    append(NOW + span + 1, 1);
    assertThat(files(".log")).hasSize(2);
  }

  @Test
  void aSegmentIsRolledWhenItsIndexIsFull() {
    log.updateConfig(LogConfigs.rolling(new LogConfig(100_000, 100, CONFIG.limits()), Long.MAX_VALUE, 3 * 8));
    append(NOW, 40);
    assertThat(files(".log")).hasSizeGreaterThan(4);
    assertThat(Batches.values(log)).hasSize(40);
  }
}
