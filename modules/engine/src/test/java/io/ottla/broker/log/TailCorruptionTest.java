package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.segment.SegmentNames;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.BatchFormat;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Distinguishes corruption from a torn write after the recovery point (P42). */
class TailCorruptionTest {
  private MemoryDisk disk = new MemoryDisk();
  private LogStore store = new LogStore(disk, LogConfig.DEFAULT);

  /** Flushes batches in a new log's segment, which bypasses the journal, and returns the segment. */
  private MemoryFile killAfter(ByteBuffer... batches) {
    disk = new MemoryDisk();
    restart();
    PartitionLog log = store.create(Batches.METADATA);
    log.startEpoch(1);
    for (ByteBuffer batch : batches) {
      log.appender().appendAsLeader(batch, 1, Batches.NOW);
    }
    log.flush();
    return ((MemoryDisk.Directory) disk.scan().partitions().getFirst()).file(SegmentNames.log(0));
  }

  private RecoveryReport recover() {
    return restart().recoveries().getFirst();
  }

  private LogStore.StartReport restart() {
    store = new LogStore(disk, LogConfig.DEFAULT);
    return disk.start(store);
  }

  @Test
  void everyFlippedBitBeforeAValidBatchIsCorruption() {
    for (int bit = 0; bit < Batches.of("first").remaining() * Byte.SIZE; bit++) {
      MemoryFile segment = killAfter(Batches.of("first"), Batches.of("second"));
      segment.content()[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
      byte[] corrupt = segment.content().clone();

      RecoveryReport report = recover();

      // The checksum does not cover the leader epoch, and a lower one costs no record.
      boolean lowerEpoch = BatchFormat.partitionLeaderEpoch(ByteBuffer.wrap(corrupt), 0) == 0;
      assertThat(report.isCorrupt()).as("bit %d", bit).isEqualTo(!lowerEpoch);
      assertThat(segment.content()).as("bit %d", bit).isEqualTo(corrupt);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {BatchFormat.LENGTH + 1, 100_000})
  void aBatchIsFoundAfterALargeCorruptOne(int position) {
    // The second header starts before, across and after a boundary between the chunks of the search.
    for (int size = 5 * 65_536 - 140; size < 5 * 65_536 - 60; size += 13) {
      killAfter(Batches.sized(1, size), Batches.sized(1, 300_000)).content()[position] ^= 0x10;

      assertThat(recover().corruption()).contains("ends at 0", "a valid batch at byte");
    }
  }

  @Test
  void aRebootDoesNotHideTheCorruptionAndARepairKeepsThePrefix() {
    MemoryFile segment = killAfter(Batches.of("first"), Batches.sized(1, 1_000), Batches.of("third"));
    segment.content()[500] ^= 1;
    assertThat(recover().isCorrupt()).isTrue();

    disk.losePower(new Random(1));

    assertThat(recover().isCorrupt()).isTrue();
    assertThat(Batches.values(store.repair(Batches.ID))).containsExactly("first");
    assertThat(recover().isCorrupt()).isFalse();
  }

  @Test
  void afterARebootAnInvalidBatchBeforeAValidOneIsATornWrite() {
    MemoryFile segment = killAfter(Batches.sized(1, 1_000), Batches.of("second"));
    disk.losePower(new Random(1));
    segment.content()[500] ^= 1;

    RecoveryReport report = recover();

    assertThat(report.isCorrupt()).isFalse();
    assertThat(report.logEndOffset()).isZero();
  }

  @Test
  void aKillAtAnyByteOfAWriteIsNoCorruptionEvenIfAValueContainsTheNextBatch() {
    ByteBuffer next = Batches.stamped(Batches.of("inner"), 2, 1);
    byte[] value = new byte[next.remaining() + 10];
    next.get(value, 0, next.remaining());
    int start = Batches.of("first").remaining();
    for (int written = 0; written < BatchFormat.RECORDS + value.length; written++) {
      BatchBuilder outer = new BatchBuilder(64);
      outer.add(Batches.NOW, null, value, List.of());
      MemoryFile segment = killAfter(Batches.of("first"), outer.build());
      segment.setContent(Arrays.copyOf(segment.content(), start + written));

      RecoveryReport report = recover();

      assertThat(report.corruption()).as("%d bytes", written).isNull();
      assertThat(report.logEndOffset()).isOne();
    }
  }

  @Test
  void zerosAndOldBatchesAtTheEndAreTruncated() {
    MemoryFile segment = killAfter(Batches.of("first"));
    byte[] first = segment.content();
    segment.setContent(ByteBuffer.allocate(200_000).put(first).put(100_000, first).array());

    assertThat(recover().corruption()).isNull();
    assertThat(Batches.values(store.logs().getFirst())).containsExactly("first");
  }
}
