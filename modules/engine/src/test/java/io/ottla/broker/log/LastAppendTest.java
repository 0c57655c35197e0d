package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.heap.HeapAccount;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class LastAppendTest {
  private final MemoryDisk disk = new MemoryDisk();
  private final HeapAccount memory = HeapAccount.fixed(10_000);
  private final LogStore store =
      new LogStore(disk, LogConfig.DEFAULT.within(LogBudget.UNLIMITED.withLastAppends(memory)));
  private PartitionLog log;

  @BeforeEach
  void createLog() {
    store.start();
    log = store.create(List.of(new NewLog(Batches.METADATA, 0))).getFirst();
  }

  private void append(ByteBuffer batch) {
    log.appender().appendAsLeader(batch, 0, Batches.NOW);
  }

  private List<String> valuesAfterPowerCut() {
    disk.losePower(new Random(1));
    LogStore next = new LogStore(disk, LogConfig.DEFAULT);
    assertThat(next.start().isCorrupt()).isFalse();
    return Batches.values(next.logs().iterator().next());
  }

  @Test
  void theCopyEqualsTheFileAfterTheCallerHasReusedItsBuffer() {
    append(Batches.of("a"));
    ByteBuffer batch = Batches.of("b", "c");
    append(batch);
    batch.put(0, new byte[batch.limit()]);
    assertThat(log.reader().cachedFrom(1)).isEqualTo(log.reader().read(1, 1_000, 3).readFully());
    assertThat(List.of(0L, 2L, 3L)).allMatch(offset -> log.reader().cachedFrom(offset) == null);
  }

  @Test
  void theJournalReadsNoFileForOneAppend() {
    append(Batches.of("a"));
    disk.failReads();
    assertThat(store.flushTogether(List.of(log))).isEmpty();
    assertThat(log.durableOffset()).isEqualTo(1);
  }

  @Test
  void theJournalAlsoCopiesTheAppendsBeforeTheLast() {
    append(Batches.of("a"));
    append(Batches.of("b"));
    assertThat(store.flushTogether(List.of(log))).isEmpty();
    assertThat(valuesAfterPowerCut()).containsExactly("a", "b");
  }

  @Test
  void aTruncatedAppendIsNotServed() {
    append(Batches.of("a"));
    log.truncation().truncateTo(0);
    assertThat(log.reader().cachedFrom(0)).isNull();
    assertThat(memory.used()).isZero();
  }

  @Test
  void anAppendThatExceedsTheMemoryIsNotCopied() {
    append(Batches.sized(1, 9_000));
    assertThat(memory.used()).isEqualTo(log.sizeInBytes());
    append(Batches.sized(1, 11_000));
    assertThat(memory.used()).isZero();
    assertThat(log.reader().cachedFrom(0)).isNull();
    assertThat(log.reader().cachedFrom(1)).isNull();
  }

  @Test
  void theMemoryReturnsOnceAtTheAppendsEndOrWhenTheLogCloses() {
    append(Batches.of("a", "b"));
    log.lastAppend().releaseUpTo(1);
    assertThat(memory.used()).isPositive();
    log.lastAppend().releaseUpTo(2);
    log.lastAppend().releaseUpTo(2);
    assertThat(memory.used()).isZero();
    append(Batches.of("c"));
    log.close();
    assertThat(memory.used()).isZero();
  }
}
