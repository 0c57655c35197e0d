package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.record.AppendLimits;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A leader rolls a segment ahead of an append only if the batch needs a new segment. */
class RollAheadTest {
  private static final LogConfig CONFIG =
      LogConfigs.rolling(new LogConfig(1_000, 4_096, AppendLimits.DEFAULT), 1_000, 1_000);
  private static final long LATER = Batches.NOW + 2_000;

  private final MemoryDisk disk = new MemoryDisk();
  private final LogStore store = new LogStore(disk, CONFIG);

  private PartitionLog logWithOneBatch() {
    store.start();
    PartitionLog log = store.create(List.of(new NewLog(Batches.METADATA, 1))).getFirst();
    log.appender().appendAsLeader(Batches.of("v"), 1, Batches.NOW);
    return log;
  }

  private static int segmentsAfter(PartitionLog log, ByteBuffer batch) {
    log.appender().rollIfDue(batch, LATER);
    return log.segments().view().segments().length;
  }

  @Test
  void aSegmentOfUnknownAgeRollsOnlyIfItIsOld() {
    logWithOneBatch();
    store.closeCleanly(1);
    LogStore restarted = new LogStore(disk, CONFIG);
    restarted.start();
    PartitionLog log = restarted.logs().getFirst();

    assertThat(log.appender().isRollDue(Batches.at(LATER, "v"), LATER)).isTrue();
    assertThat(segmentsAfter(log, Batches.of("v"))).isOne();
    assertThat(log.appender().isRollDue(Batches.of("v"), LATER)).isFalse();
    assertThat(segmentsAfter(log, Batches.at(LATER, "v"))).isEqualTo(2);
  }

  @Test
  void anEmptySegmentNeverRolls() {
    PartitionLog log = logWithOneBatch();

    assertThat(segmentsAfter(log, Batches.sized(1, 2_000))).isEqualTo(2);
    assertThat(segmentsAfter(log, Batches.sized(1, 2_000))).isEqualTo(2);
  }

  @Test
  void aRequestThatIsNotOneIntactBatchRollsNothing() {
    PartitionLog log = logWithOneBatch();
    List<ByteBuffer> invalid = List.of(ByteBuffer.allocate(0), ByteBuffer.allocate(2_000),
        Batches.sized(1, 2_000).limit(1_500), Batches.sized(1, 2_000).putLong(500, 7),
        Batches.join(Batches.of("v"), Batches.at(LATER, "v")));

    assertThat(invalid).allMatch(batch -> segmentsAfter(log, batch) == 1);
  }
}
