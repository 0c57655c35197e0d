package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.segment.SegmentNames;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Replay repairs bit rot in a journaled batch, and keeps the later batches that bypassed the journal. */
final class SegmentRepairTest {
  private static final int BATCH_BYTES = Batches.of("a").remaining();
  /** The position of the leader epoch, which the checksum of a batch does not cover. */
  private static final int EPOCH_POSITION = 12;

  private static MemoryDisk withFlippedBit(int position) {
    MemoryDisk disk = new MemoryDisk();
    LogStore store = new LogStore(disk, LogConfig.DEFAULT);
    store.start();
    PartitionLog log = store.create(List.of(new NewLog(Batches.METADATA, 0))).getFirst();
    for (String value : List.of("a", "b")) {
      log.appender().appendAsLeader(Batches.of(value), 0, Batches.NOW);
      assertThat(store.flushTogether(List.of(log))).isEmpty();
    }
    log.appender().appendAsLeader(Batches.of("direct"), 0, Batches.NOW);
    log.flush();
    disk.rot(log.id(), SegmentNames.log(0), position);
    disk.losePower(new Random(1));
    return disk;
  }

  private static void assertWhole(MemoryDisk disk) {
    LogStore store = new LogStore(disk, LogConfig.DEFAULT);
    assertThat(store.start().isCorrupt()).isFalse();
    assertThat(Batches.values(store.logs().getFirst())).containsExactly("a", "b", "direct");
  }

  @Test
  void aFlippedBitInAnyByteIsRepairedOrReported() {
    for (int position = 0; position < 2 * BATCH_BYTES; position++) {
      MemoryDisk disk = withFlippedBit(position);
      int inBatch = position % BATCH_BYTES;
      if (inBatch >= EPOCH_POSITION && inBatch < EPOCH_POSITION + Integer.BYTES) {
        assertThat(new LogStore(disk, LogConfig.DEFAULT).start().isCorrupt()).as("byte %d", position).isTrue();
      } else {
        assertWhole(disk);
      }
    }
  }

  @Test
  void aPowerCutAtAnyStepOfTheRepairLosesNothing() {
    for (int seed = 0; seed < 200; seed++) {
      MemoryDisk disk = withFlippedBit(BATCH_BYTES - 2);
      disk.planPowerCut(seed % 50);
      try {
        new LogStore(disk, LogConfig.DEFAULT).start();
      } catch (MemoryDisk.PowerCut e) {
        // The next start repeats the replay.
      }
      disk.planPowerCut(-1);
      disk.losePower(new Random(seed * 7_919L));
      assertWhole(disk);
    }
  }
}
