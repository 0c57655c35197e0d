package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.heap.HeapAccount;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.broker.log.segment.OffsetIndex;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.record.AppendLimits;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Neither timestamps nor topic settings let a client grow the number of segments, or their indexes in memory, without
 * bound.
 */
class SegmentLimitsTest {
  private static final long DAY_MS = 86_400_000;
  private static final long WEEK_MS = 7 * DAY_MS;
  private static final int MAX_SEGMENTS = 40;
  private static final LogConfig LARGE = new LogConfig(1 << 30, 4096, AppendLimits.DEFAULT);
  /** Every batch asks for a segment of its own. */
  private static final LogConfig TINY = new LogConfig(70, 4096, AppendLimits.DEFAULT);

  private final MemoryDisk disk = new MemoryDisk();
  private long clockMs;
  private LogStore store = start(MAX_SEGMENTS);

  private LogStore start(long maxSegments) {
    HeapAccount segments = HeapAccount.fixed(Math.min(maxSegments, Integer.MAX_VALUE) * LogBudget.SEGMENT_HEAP_BYTES);
    LogStore started = new LogStore(disk, LARGE.within(new LogBudget(segments, () -> clockMs)));
    assertThat(started.start().isCorrupt()).isFalse();
    return started;
  }

  private PartitionLog create(int partition, LogConfig config) {
    PartitionLog log = store.create(
        new PartitionMetadata(new TopicIdPartition(Batches.ID.topicId(), partition), "t", new UUID(3, partition)));
    log.startEpoch(1);
    log.updateConfig(config);
    return log;
  }

  private static void append(PartitionLog log, int batches) {
    for (int i = 0; i < batches; i++) {
      appendAt(log, 1_000 + log.logEndOffset());
    }
  }

  private static void appendAt(PartitionLog log, long timestamp) {
    log.appender().appendAsLeader(Batches.at(timestamp, "v" + log.logEndOffset()), 1, Batches.NOW);
  }

  private static int segments(PartitionLog log) {
    return log.segments().view().segments().length;
  }

  @Test
  void timestampsThatAreWeeksApartRollOnlyOncePerWeekOfTheBrokersClock() {
    PartitionLog log = create(0, LogConfigs.rolling(LARGE, WEEK_MS, 1 << 20));
    for (int i = 1; i <= 20; i++) {
      appendAt(log, i * 8L * DAY_MS);
    }
    assertThat(segments(log)).isEqualTo(2);

    clockMs += WEEK_MS - 1;
    appendAt(log, 21 * 8L * DAY_MS);
    assertThat(segments(log)).isEqualTo(2);
    clockMs += 1;
    appendAt(log, 22 * 8L * DAY_MS);
    appendAt(log, 23 * 8L * DAY_MS);
    assertThat(segments(log)).isEqualTo(3);
    assertThat(Batches.values(log)).hasSize(23);
  }

  @Test
  void aFollowerThatCopiesYearsOfRecordsInOneFetchRollsByAgeOnce() {
    PartitionLog log = create(0, LogConfigs.rolling(LARGE, WEEK_MS, 1 << 20));
    log.appender().appendAsFollower(Batches.join(IntStream.range(0, 100)
        .mapToObj(i -> Batches.stamped(Batches.at(i * 8L * DAY_MS, "v"), i, 1)).toArray(ByteBuffer[]::new)), 1);
    assertThat(segments(log)).isEqualTo(2);
  }

  @Test
  void aTopicWithTinySegmentsStopsRollingAtTheLimitAndOthersKeepTheirShare() {
    PartitionLog greedy = create(0, TINY);
    PartitionLog indexed = create(1, LogConfigs.rolling(new LogConfig(1 << 30, 0, AppendLimits.DEFAULT), WEEK_MS, 4));
    append(greedy, 200);
    append(indexed, 200);

    assertThat(segments(greedy)).isEqualTo(MAX_SEGMENTS - 1);
    assertThat(segments(indexed)).isEqualTo(MAX_SEGMENTS / 2);
    assertThat(Batches.values(greedy)).hasSize(200);
  }

  @Test
  void deletedRecordsMakeRoomForNewSegmentsEvenIfTheTopicKeepsDeletedFilesForever() {
    PartitionLog log = create(0, LogConfigs.with(TINY, new Retention(-1, -1, Long.MAX_VALUE)));
    append(log, 100);
    log.deletion().raiseLogStart(100, 100);
    append(log, 5);
    assertThat(segments(log)).as("retired segments still count").isEqualTo(1);

    log.deletion().removeRetired(0);
    log.deletion().removeRetired(60_000);
    append(log, 5);
    assertThat(segments(log)).isEqualTo(6);
  }

  @Test
  void aLogWithMoreSegmentsThanTheLimitStillOpensAndTakesRecords() {
    append(create(0, TINY), MAX_SEGMENTS);
    store.closeCleanly(1);

    store = start(10);
    PartitionLog log = store.log(Batches.ID).orElseThrow();
    log.updateConfig(TINY);
    append(log, 10);
    assertThat(segments(log)).isEqualTo(MAX_SEGMENTS);
    assertThat(Batches.values(log)).hasSize(MAX_SEGMENTS + 10);
  }

  @Test
  void everyOffsetIsFoundInAnIndexThatIsMuchLargerThanItsPartInMemory() {
    LogConfig dense = new LogConfig(1 << 30, 0, AppendLimits.DEFAULT);
    PartitionLog log = create(0, dense);
    append(log, 9_000);
    assertIndexed(log);

    log.truncation().truncateTo(8_500);
    append(log, OffsetIndex.MAX_CACHED * 2);
    assertIndexed(log);
    assertThat(log.reader().offsetForTimestamp(1_000 + 8_400, Long.MAX_VALUE).orElseThrow().offset()).isEqualTo(8_400);
  }

  /** Asks the index itself, because a read would hide a wrong entry by scanning the segment. */
  private static void assertIndexed(PartitionLog log) {
    OffsetIndex index = log.segments().view().active().index();
    log.segments().reading("check", _ -> {
      assertThat(index.count()).isGreaterThanOrEqualTo((int) log.logEndOffset() - 2);
      for (int number = 0; number < index.count(); number++) {
        assertThat(index.countUpToOffset(OffsetIndex.relativeOffset(index.entry(number)))).isEqualTo(number + 1);
      }
      return true;
    });
  }
}
