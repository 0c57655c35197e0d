package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.journal.JournalEntry;
import io.ottla.broker.log.journal.JournalScan;
import io.ottla.broker.log.journal.JournalScan.Found;
import io.ottla.broker.log.port.JournalFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A corrupt cancellation at the end of the journal looks like a torn write. */
class LostCancellationTest {
  private static final class Broker {
    private final MemoryDisk disk = new MemoryDisk();
    private LogStore store = new LogStore(disk, LogConfig.DEFAULT);
    private final PartitionLog log;

    Broker() {
      store.start();
      log = store.create(List.of(new NewLog(Batches.METADATA, 0))).getFirst();
    }

    void append(String... values) {
      log.appender().appendAsLeader(Batches.of(values), log.latestEpoch(), Batches.NOW);
    }

    /** Journals the appended records, and replaces those from the offset on with a directly flushed record. */
    void replaceFrom(long offset, String value) {
      assertThat(store.flushTogether(List.of(log))).isEmpty();
      log.truncation().truncateTo(offset);
      log.startEpoch(1);
      append(value);
      log.flush();
    }

    void destroyCancellations(UnaryOperator<List<Found>> selection) throws IOException {
      try (JournalFile file = disk.openJournal(Journal.FILES.getLast())) {
        List<Found> all = JournalScan.of(file).entries().stream().filter(Found::isCancellation).toList();
        for (Found entry : selection.apply(all)) {
          file.write(ByteBuffer.allocate(JournalEntry.HEADER_BYTES), entry.at());
        }
        file.flush();
      }
    }

    LogStore.StartReport restart() {
      store = new LogStore(disk, LogConfig.DEFAULT);
      return store.start();
    }

    List<String> values() {
      return Batches.values(store.logs().getFirst());
    }
  }

  private static Broker afterTruncation() {
    Broker broker = new Broker();
    broker.append("kept");
    broker.append("old", "old");
    broker.replaceFrom(1, "new");
    return broker;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void eitherCopyOfACancellationIsEnough(boolean firstLost) throws IOException {
    Broker broker = afterTruncation();
    broker.destroyCancellations(all -> List.of(firstLost ? all.getFirst() : all.getLast()));
    assertThat(broker.restart().isCorrupt()).isFalse();
    assertThat(broker.values()).containsExactly("kept", "new");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void truncatedRecordsDoNotReplaceFlushedOnes(boolean recoveryPointStored) throws IOException {
    Broker broker = afterTruncation();
    if (recoveryPointStored) {
      broker.store.storeRecoveryPoints();
    }
    broker.destroyCancellations(all -> all);
    assertThat(broker.restart().journalCorruptions()).hasSize(1);
    assertThat(broker.values()).containsExactly("kept", "new");
  }

  /** With earlier batches, replay finds the start of the flushed batch through the index. */
  @ParameterizedTest
  @ValueSource(ints = {0, 20})
  void aCancelledEntryDoesNotOverwriteTheMiddleOfABatch(int earlierBatches) throws IOException {
    Broker broker = new Broker();
    IntStream.rangeClosed(0, earlierBatches).forEach(_ -> broker.append("x".repeat(1_000)));
    broker.log.flush();
    broker.store.storeRecoveryPoints();
    broker.append("old");
    String longer = "n".repeat(2_000);
    broker.replaceFrom(earlierBatches, longer);
    broker.destroyCancellations(all -> all);
    assertThat(broker.restart().journalCorruptions()).hasSize(1);
    assertThat(broker.values()).hasSize(earlierBatches + 1).endsWith(longer);
  }

  /** Recovery moves the new record to a new segment, after which a replay no longer compares it with the entry. */
  @Test
  void aPowerCutDuringTheStartDoesNotHideTheCorruption() throws IOException {
    for (int step = 0; step < 60; step++) {
      Broker broker = new Broker();
      broker.disk.writeCheckpoint(LogStore.REGISTRATION_FILE, new byte[] {1});
      broker.append("kept");
      broker.log.flush();
      broker.store.storeRecoveryPoints();
      broker.append("old");
      broker.replaceFrom(1, "new");
      broker.destroyCancellations(all -> all);
      broker.disk.planPowerCut(step);
      try {
        broker.restart();
      } catch (MemoryDisk.PowerCut e) {
        broker.disk.losePower(new Random(step));
      }
      broker.disk.planPowerCut(-1);
      broker.restart();
      assertThat(broker.disk.readCheckpoint(LogStore.REGISTRATION_FILE)).as("step %d", step).isNull();
      assertThat(broker.values()).as("step %d", step).containsExactly("kept", "new");
    }
  }
}
