package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.port.JournalFile;
import io.ottla.broker.log.port.PartitionMetadata;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** A journal that the previous release left after a crash is replayed completely. */
final class JournalFormat1Test {
  private static final UUID INCARNATION = UUID.fromString("f6751bed-b56c-4078-a6e4-754a3376a5f6");
  /** Written by release f8a4053f in round 4: the record "last" at offset 1 and position 77, in leader epoch 1. */
  private static final String RELEASED_ENTRY = "c01a3d97000000480000000000000004f6751bedb56c4078a6e4754a3376a5f6"
      + "00000000000000000000004d000000000000000200000000000000010000003c00000001026080f29c000000000000000001a2b2d3606a"
      + "000001a2b2d3606a0000000000000009000000000001000000011400000001086c61737400";
  private static final String FIRST = "123456789";

  private final MemoryDisk disk = new MemoryDisk();
  private final LogStore store = new LogStore(disk, LogConfig.DEFAULT);

  JournalFormat1Test() {
    store.start();
    PartitionLog log = store.create(new PartitionMetadata(Batches.ID, "text", INCARNATION));
    log.appender().appendAsFollower(Batches.stamped(Batches.of(FIRST), 0, 1), 1);
    log.flush();
  }

  private static ByteBuffer released() {
    return ByteBuffer.wrap(HexFormat.of().parseHex(RELEASED_ENTRY));
  }

  /** An entry with one record of four bytes, like the released one. */
  private static ByteBuffer entry(long round, int offset, String value) {
    ByteBuffer batch = Batches.stamped(Batches.of(value), offset, 1);
    ByteBuffer entry = ByteBuffer.allocate(52 + batch.remaining()).putInt(0).putInt(batch.remaining()).putLong(round)
        .putLong(INCARNATION.getMostSignificantBits()).putLong(INCARNATION.getLeastSignificantBits()).putLong(0)
        .putInt(77 + (offset - 1) * batch.remaining()).putLong(offset + 1L).put(batch);
    CRC32C crc = new CRC32C();
    crc.update(entry.array(), 4, entry.capacity() - 4);
    return entry.putInt(0, (int) crc.getValue()).flip();
  }

  private void write(String name, ByteBuffer... entries) throws IOException {
    try (JournalFile file = disk.openJournal(name)) {
      file.write(Batches.join(entries), 0);
    }
  }

  private List<String> valuesAfterStart() {
    LogStore next = new LogStore(disk, LogConfig.DEFAULT);
    assertThat(next.start().isCorrupt()).isFalse();
    assertThat(Journal.FILES).noneMatch(disk::hasJournal);
    return Batches.values(next.log(Batches.ID).orElseThrow());
  }

  @Test
  void aSingleFileIsReplayed() throws IOException {
    write("journal-0", released());
    assertThat(valuesAfterStart()).containsExactly(FIRST, "last");
  }

  @Test
  void bothRoundsAreReplayedInOrderWithoutTheRemainsOfEarlierOnes() throws IOException {
    write("journal-1", entry(3, 1, "last"), entry(3, 2, "more"));
    write("journal-0", entry(4, 3, "next"), entry(2, 4, "gone"));
    assertThat(valuesAfterStart()).containsExactly(FIRST, "last", "more", "next");
  }

  /** A version without a journal leaves the files as they are, and may truncate the log. */
  @Test
  void aJournalNextToTheMarkOfACleanStopIsNotReplayed() throws IOException {
    store.closeCleanly(1);
    write("journal-0", released());
    assertThat(valuesAfterStart()).containsExactly(FIRST);
  }
}
