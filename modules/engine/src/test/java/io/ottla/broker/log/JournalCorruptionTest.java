package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.lifecycle.DirectoryState;
import io.ottla.broker.lifecycle.Registrar;
import io.ottla.broker.lifecycle.Registrar.StartedDirectory;
import io.ottla.broker.log.journal.JournalEntry;
import io.ottla.broker.log.journal.JournalHalf;
import io.ottla.broker.log.journal.JournalHeader;
import io.ottla.broker.log.port.JournalFile;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.broker.log.port.SegmentFile;
import io.ottla.broker.log.segment.SegmentNames;
import io.ottla.common.config.Durability;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.wire.broker.RestartClass;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A start reports a journal that has lost flushed entries, and never reports what a power cut alone leaves. */
final class JournalCorruptionTest {
  private static final String FILE = Journal.FILES.getLast();
  private static final int ENTRY_BYTES = JournalEntry.HEADER_BYTES + Batches.of("a").remaining();

  /** A directory with three empty logs and a registration. */
  private static final class Broker {
    private final MemoryDisk disk = new MemoryDisk();
    private LogStore store = new LogStore(disk, LogConfig.DEFAULT);
    private final List<PartitionLog> logs;

    Broker() {
      store.start();
      logs = store.create(IntStream.range(0, 3).mapToObj(number -> new NewLog(new PartitionMetadata(
          new TopicIdPartition(Batches.ID.topicId(), number), "orders", new UUID(3, number)), 0)).toList());
      new DirectoryState(disk).store(new DirectoryState.Registration(1, Durability.SYNC, ""));
    }

    void commit(int log, String value) {
      logs.get(log).appender().appendAsLeader(Batches.of(value), 0, Batches.NOW);
      assertThat(store.flushTogether(List.of(logs.get(log)))).isEmpty();
    }

    void truncateSegment(int log, int size) throws IOException {
      try (SegmentFile segment = logs.get(log).segments().directory().open(SegmentNames.log(0))) {
        segment.truncate(size);
      }
    }

    void overwriteJournal(int position, ByteBuffer bytes) throws IOException {
      try (JournalFile file = disk.openJournal(FILE)) {
        file.write(bytes, position);
      }
    }

    void flipJournalBit(int position) throws IOException {
      ByteBuffer one = ByteBuffer.allocate(1);
      try (JournalFile file = disk.openJournal(FILE)) {
        file.read(one, position);
      }
      overwriteJournal(position, ByteBuffer.wrap(new byte[] {(byte) (one.get(0) ^ 1 << position % 8)}));
    }

    /** Starts again and returns the corruptions of the journal. */
    List<String> restart() {
      store = new LogStore(disk, LogConfig.DEFAULT);
      LogStore.StartReport report = store.start();
      assertThat(report.isCorrupt()).isEqualTo(!report.journalCorruptions().isEmpty());
      assertThat(store.journalCorruptions()).isEqualTo(report.journalCorruptions().size());
      return report.journalCorruptions();
    }

    List<String> values(int log) {
      return Batches.values(store.log(logs.get(log).id()).orElseThrow());
    }
  }

  /** One acknowledged record in each log, which only the journal holds. */
  private static Broker afterPowerCut() throws IOException {
    Broker broker = new Broker();
    for (int log = 0; log < 3; log++) {
      broker.commit(log, "a");
      broker.truncateSegment(log, 0);
    }
    return broker;
  }

  @Test
  void aFlippedBitAnywhereBeforeTheLastFlushIsCorruption() throws IOException {
    for (int position = 0; position < JournalHeader.BYTES + 2 * ENTRY_BYTES; position++) {
      Broker broker = afterPowerCut();
      broker.flipJournalBit(position);
      assertThat(broker.restart()).as("byte %d", position).singleElement().asString().startsWith(FILE);
    }
  }

  @Test
  void entriesAfterACorruptOneAreStillReplayed() throws IOException {
    Broker broker = afterPowerCut();
    broker.overwriteJournal(JournalHeader.BYTES, ByteBuffer.allocate(ENTRY_BYTES));
    assertThat(broker.restart()).hasSize(1);
    assertThat(IntStream.range(0, 3).mapToObj(broker::values)).containsExactly(List.of(), List.of("a"), List.of("a"));
  }

  @Test
  void corruptionIsFoundAcrossALongRangeOfInvalidBytes() throws IOException {
    Broker broker = new Broker();
    IntStream.range(0, 3).forEach(_ -> broker.commit(0, "x".repeat(60_000)));
    broker.commit(1, "a");
    broker.overwriteJournal(JournalHeader.BYTES, ByteBuffer.allocate(150_000));
    assertThat(broker.restart()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"journal-0", "journal-1"})
  void aMissingFileIsCorruption(String name) throws IOException {
    Broker broker = afterPowerCut();
    broker.disk.deleteCheckpoint(name);
    assertThat(broker.restart()).containsExactly(name + " is missing");
  }

  @Test
  void startsStayLossyUntilTheBrokerHasRegisteredAgain() throws IOException {
    Broker broker = afterPowerCut();
    assertThat(restartClassWithIntactLogs(broker)).isEqualTo(RestartClass.CRASH_DURABLE);
    broker.flipJournalBit(JournalHeader.BYTES);
    assertThat(broker.restart()).isNotEmpty();

    assertThat(broker.restart()).as("the first start removed the journal").isEmpty();
    assertThat(restartClassWithIntactLogs(broker)).isEqualTo(RestartClass.LOSSY);
  }

  private static RestartClass restartClassWithIntactLogs(Broker broker) {
    return Registrar.restartClass(
        List.of(new StartedDirectory(broker.disk.directoryId(), new DirectoryState(broker.disk), "", -1, true, true)));
  }

  /** Pages of one write reach the disk in any order, so valid entries can follow the torn one. */
  @Test
  void aPowerCutAtAnyStepOfAGroupCommitIsNotCorruption() {
    for (int seed = 0; seed < 400; seed++) {
      Random random = new Random(seed * 7_919L);
      Broker broker = new Broker();
      int acknowledged = 0;
      broker.disk.planPowerCut(seed % 100);
      try {
        while (true) {
          broker.logs
              .forEach(log -> log.appender().appendAsLeader(Batches.sized(1, random.nextInt(90)), 0, Batches.NOW));
          broker.store.flushTogether(broker.logs);
          acknowledged++;
          if (random.nextInt(3) == 0) {
            broker.store.checkpointRecoveryPoints();
          }
        }
      } catch (MemoryDisk.PowerCut e) {
        broker.disk.losePower(random);
      }
      assertThat(broker.restart()).as("seed %d", seed).isEmpty();
      for (int log = 0; log < 3; log++) {
        assertThat(broker.values(log)).as("seed %d", seed).hasSizeGreaterThanOrEqualTo(acknowledged);
      }
    }
  }

  /** The second entry was written while the first one's flush was in progress. */
  @Test
  void anEntryWrittenDuringAFlushDoesNotClaimThatFlush() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    JournalHalf half = new JournalHalf(disk, FILE);
    half.create(1);
    half.append(ByteBuffer.allocate(100));
    disk.duringNextForce(() -> {
      try {
        assertThat(half.flushedBytes()).isEqualTo(JournalHeader.BYTES);
        half.append(ByteBuffer.allocate(100));
      } catch (IOException e) {
        throw new AssertionError(e);
      }
    });
    half.flush(1);
    assertThat(half.flushedBytes()).isEqualTo(JournalHeader.BYTES + 100);
  }

  /** An earlier round leaves record values in the file, and a client chooses those bytes. */
  @Test
  void bytesThatLookLikeAnEntryButLackTheRoundsSaltAreIgnored() throws IOException {
    Broker broker = new Broker();
    broker.commit(0, "a");
    JournalEntry forged = new JournalEntry(1, broker.logs.get(1).incarnation(), 0, 0, 1, -1, Integer.MAX_VALUE,
        Batches.stamped(Batches.of("forged"), 0, 0));
    ByteBuffer bytes = ByteBuffer.allocate(forged.sizeInBytes());
    forged.writeTo(bytes);
    broker.overwriteJournal(JournalHeader.BYTES + ENTRY_BYTES, bytes.flip());

    assertThat(broker.restart()).isEmpty();
    assertThat(broker.values(1)).isEmpty();
  }

  @Test
  void aSegmentThatAPowerCutLostIsCreatedFromItsEntries() throws IOException {
    Broker broker = new Broker();
    broker.commit(0, "a");
    broker.commit(0, "b");
    broker.logs.getFirst().segments().directory().delete(SegmentNames.log(0));
    assertThat(broker.restart()).isEmpty();
    assertThat(broker.values(0)).containsExactly("a", "b");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aGapBeforeAnEntryIsCorruption(boolean segmentMissing) throws IOException {
    Broker broker = new Broker();
    PartitionLog log = broker.logs.getFirst();
    log.appender().appendAsLeader(Batches.of("a"), 0, Batches.NOW);
    log.flush();
    broker.commit(0, "b");
    if (segmentMissing) {
      log.segments().directory().delete(SegmentNames.log(0));
    } else {
      broker.truncateSegment(0, 10);
    }
    assertThat(broker.restart()).singleElement().asString().contains("ends at offset 0", "up to offset 2");
  }
}
