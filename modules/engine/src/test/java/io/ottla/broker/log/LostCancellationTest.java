package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.journal.JournalScan;
import io.ottla.broker.log.port.JournalFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A corrupt cancellation at the end of the journal looks like a torn write. */
class LostCancellationTest {
  @Test
  void truncatedRecordsDoNotReplaceFlushedOnes() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    LogStore store = new LogStore(disk, LogConfig.DEFAULT);
    store.start();
    PartitionLog log = store.create(List.of(new NewLog(Batches.METADATA, 0))).getFirst();
    log.appender().appendAsLeader(Batches.of("kept"), 0, Batches.NOW);
    log.appender().appendAsLeader(Batches.of("old", "old"), 0, Batches.NOW);
    assertThat(store.flushTogether(List.of(log))).isEmpty();
    log.truncation().truncateTo(1);
    log.startEpoch(1);
    log.appender().appendAsLeader(Batches.of("new"), 1, Batches.NOW);
    log.flush();
    store.storeRecoveryPoints();
    try (JournalFile file = disk.openJournal(Journal.FILES.getLast())) {
      file.write(ByteBuffer.allocate(Integer.BYTES), JournalScan.of(file).entries().getLast().at());
    }

    LogStore restarted = new LogStore(disk, LogConfig.DEFAULT);
    assertThat(restarted.start().journalCorruptions()).hasSize(1);
    assertThat(Batches.values(restarted.logs().getFirst())).containsExactly("kept", "new");
  }
}
