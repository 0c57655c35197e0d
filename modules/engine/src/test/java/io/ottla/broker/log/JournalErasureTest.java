package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.cleaner.Cleaning;
import io.ottla.broker.log.cleaner.Cleaning.CleaningLimits;
import io.ottla.broker.log.port.JournalFile;
import io.ottla.common.record.Compression;
import io.ottla.common.time.TimeInterval;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A deletion erases only the journal files that may have a copy of a deleted record. */
final class JournalErasureTest {
  private final MemoryDisk disk = new MemoryDisk();
  private final LogStore store = new LogStore(disk, LogConfigs.with(LogConfig.DEFAULT, new Compaction(0, 1_000, 0)));
  private final PartitionLog log;

  JournalErasureTest() {
    store.start();
    log = store.create(List.of(new NewLog(Batches.METADATA, 0))).getFirst();
  }

  /** Journals each value in a round of its own, so the values alternate between the files. */
  private void writeRounds(String... values) {
    for (String value : values) {
      log.appender().appendAsLeader(Batches.keyed(Compression.NONE, Batches.NOW, "key=" + value), 0, Batches.NOW);
      assertThat(store.flushTogether(List.of(log))).isEmpty();
      store.checkpointRecoveryPoints();
    }
  }

  private String contentAfterTwoCheckpoints() throws IOException {
    store.checkpointRecoveryPoints();
    store.checkpointRecoveryPoints();
    ByteBuffer content = ByteBuffer.allocate(64 * 1024);
    for (String name : Journal.FILES) {
      try (JournalFile file = disk.openJournal(name)) {
        file.read(content, 0);
      }
    }
    return StandardCharsets.ISO_8859_1.decode(content.flip()).toString();
  }

  @Test
  void retentionErasesAFileAgainOnlyWhenItReachesTheFilesRecords() throws IOException {
    writeRounds("old", "old", "old", "old");
    log.deletion().raiseLogStart(2, 4);
    assertThat(contentAfterTwoCheckpoints()).doesNotContain("old");

    writeRounds("fifth", "sixth");
    log.deletion().raiseLogStart(4, 6);
    assertThat(contentAfterTwoCheckpoints()).contains("fifth", "sixth");
    log.deletion().raiseLogStart(5, 6);
    assertThat(contentAfterTwoCheckpoints()).doesNotContain("fifth").contains("sixth");
  }

  @Test
  void aRecordThatShorterRoundsDidNotOverwriteIsErased() throws IOException {
    writeRounds("x".repeat(1_000) + "secret", "a", "b", "c", "d");
    assertThat(contentAfterTwoCheckpoints()).contains("secret");
    log.deletion().raiseLogStart(1, 5);
    assertThat(contentAfterTwoCheckpoints()).doesNotContain("secret");
  }

  @Test
  void aRecordThatCompactionRemovedIsErased() throws IOException {
    writeRounds("secret", "newer");
    log.appender().roll();
    assertThat(contentAfterTwoCheckpoints()).contains("secret");
    Cleaning cleaning =
        Cleaning.begin(log, 2, TimeInterval.exactly(Batches.NOW), new CleaningLimits(1 << 20, _ -> true)).orElseThrow();
    assertThat(cleaning.swap(cleaning.next().orElseThrow())).isTrue();
    cleaning.finish();
    assertThat(contentAfterTwoCheckpoints()).doesNotContain("secret");
  }
}
