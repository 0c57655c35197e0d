package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.heap.HeapAccount;
import io.ottla.broker.heap.HeapLedger;
import io.ottla.broker.heap.HeapPlan;
import io.ottla.broker.heap.HeapShare;
import io.ottla.broker.log.cleaner.Cleaning;
import io.ottla.broker.log.cleaner.Cleaning.CleaningLimits;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.Compression;
import io.ottla.common.record.RecordMemory;
import io.ottla.common.time.TimeInterval;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The memory of a compaction pass, and the number of keys that it covers. */
class CompactionScaleTest {
  private static final LogConfig CONFIG = LogConfigs
      .with(new LogConfig(1 << 24, 4_096, new AppendLimits(1 << 20, 1_000_000_000_000L)), new Compaction(0, 1_000, 0));
  private static final long SEED = 0x5DEECE66D1234567L;

  private final MemoryDisk disk = new MemoryDisk();
  private final PartitionLog log = newLog(disk);

  private static PartitionLog newLog(MemoryDisk disk) {
    LogStore store = new LogStore(disk, CONFIG);
    store.start();
    PartitionLog created = store.create(Batches.METADATA);
    created.startEpoch(1);
    return created;
  }

  private void write(int count, int perBatch, IntFunction<String> record) {
    for (int from = 0; from < count; from += perBatch) {
      log.appender().appendAsLeader(Batches.keyed(Compression.NONE, Batches.NOW,
          IntStream.range(from, Math.min(count, from + perBatch)).mapToObj(record).toArray(String[]::new)), 1,
          Batches.NOW);
    }
    log.appender().roll();
  }

  private Cleaning begin(HeapAccount memory, long seed) {
    return Cleaning.begin(log, log.logEndOffset(), TimeInterval.exactly(Batches.NOW),
        new CleaningLimits(memory, Long.MAX_VALUE, seed, _ -> true, RecordMemory.UNLIMITED)).orElseThrow();
  }

  private static void complete(Cleaning cleaning) {
    while (cleaning.hasNext()) {
      assertThat(cleaning.swap(cleaning.next().orElseThrow())).isTrue();
    }
    cleaning.finish();
  }

  private List<String> files() {
    return ((MemoryDisk.Directory) disk.scan().partitions().getFirst()).list();
  }

  /** The usable part of a heap of 320 MiB is about 309 MiB with the serial collector. */
  @Test
  void onePassCoversHalfAMillionKeysWithTheDefaultHeap() {
    HeapAccount memory = new HeapLedger(new HeapPlan(300L << 20)).account(HeapShare.COMPACTION);
    write(500_000, 5_000, i -> "00000000-0000-0000-0000-00000" + (1_000_000 + i) + "=old");
    write(25_000, 5_000, i -> "00000000-0000-0000-0000-00000" + (1_000_000 + 20 * i) + "=new");
    Cleaning cleaning = begin(memory, SEED);
    assertThat(cleaning.endOffset()).isEqualTo(525_000);
    assertThat(memory.used()).isBetween(12_000_000L, memory.maximum());
    complete(cleaning);
    assertThat(Batches.values(log).stream().collect(Collectors.groupingBy(value -> value, Collectors.counting())))
        .isEqualTo(Map.of("old", 475_000L, "new", 25_000L));
    assertThat(memory.used()).isZero();
    assertThat(files()).noneMatch(name -> name.endsWith(".cleaned"));
  }

  @Test
  void theMapIsOnlyAsLargeAsTheKeysNeed() {
    HeapAccount memory = HeapAccount.fixed(1 << 30);
    write(10_000, 100, i -> "k" + i % 20 + "=" + i);
    try (Cleaning _ = begin(memory, SEED)) {
      assertThat(memory.used()).isBetween(1L, 1_000L);
    }
    assertThat(memory.used()).isZero();
  }

  /** With the seed 0, all keys have the same hash. Some are prefixes of others, and most are compared in the file. */
  @Test
  void keysWithTheSameHashStayApart() {
    IntFunction<String> key = i -> "k".repeat(1 + i / 2 * 20) + (i % 2 == 0 ? "" : "x");
    write(200, 3, i -> key.apply(i) + "=old" + i);
    write(100, 3, i -> key.apply(2 * i) + "=new" + 2 * i);
    Cleaning cleaning = begin(HeapAccount.fixed(40_000), 0);
    assertThat(cleaning.isPartial()).isFalse();
    assertThat(files()).contains("keys.cleaned");
    complete(cleaning);
    assertThat(Batches.values(log)).containsExactlyInAnyOrderElementsOf(
        IntStream.range(0, 200).mapToObj(i -> (i % 2 == 0 ? "new" : "old") + i).toList());
  }

  @Test
  void aPassProgressesWhileOtherPassesHoldAllMemory() {
    HeapAccount memory = HeapAccount.fixed(160_000);
    memory.add(160_000);
    write(2_000, 10, i -> "k" + i + "=1");
    try (Cleaning cleaning = begin(memory, SEED)) {
      assertThat(cleaning.isPartial()).isTrue();
      assertThat(cleaning.endOffset()).isBetween(300L, 400L);
    }
  }

  @Test
  void aPassThatCannotSpillItsKeysLeavesNothing() {
    HeapAccount memory = HeapAccount.fixed(10_000);
    write(300, 10, i -> "k".repeat(100) + i + "=1");
    List<String> before = files();
    disk.setRoom(100);
    assertThatThrownBy(() -> begin(memory, SEED)).isInstanceOf(OttlaException.class);
    assertThat(files()).containsExactlyInAnyOrderElementsOf(before);
    assertThat(memory.used()).isZero();
    assertThat(log.hasFailed()).isFalse();
  }
}
