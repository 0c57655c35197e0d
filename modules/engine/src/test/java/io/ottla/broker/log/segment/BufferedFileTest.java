package io.ottla.broker.log.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.log.Batches;
import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.log.port.NewPartition;
import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.SegmentFile;
import io.ottla.broker.log.port.StorageFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class BufferedFileTest {
  private final MemoryDisk disk = new MemoryDisk();
  private PartitionDirectory directory;
  private SegmentFile backing;
  private BufferedFile buffered;

  @BeforeEach
  void open() throws IOException {
    directory = disk.create(List.of(new NewPartition(Batches.METADATA, List.of(), Map.of()))).getFirst();
    backing = directory.open("buffered");
    buffered = new BufferedFile(backing);
  }

  private static ByteBuffer read(SegmentFile file, long position, int bytes) throws IOException {
    ByteBuffer target = ByteBuffer.allocate(bytes + 3).position(3);
    assertThat(file.read(target, position)).isEqualTo(target.position() - 3);
    return target.flip();
  }

  @Test
  void itBehavesLikeAnUnbufferedFile() throws IOException {
    SegmentFile plain = directory.open("plain");
    Random random = new Random(1);
    for (int step = 0; step < 5_000; step++) {
      byte[] entry = new byte[12];
      random.nextBytes(entry);
      int operation = random.nextInt(60);
      long position = Math.max(0, plain.size() - random.nextInt(400));
      for (SegmentFile file : new SegmentFile[] {plain, buffered}) {
        switch (operation) {
          case 0 -> file.truncate(position);
          case 1 -> file.flush();
          case 2 -> file.write(ByteBuffer.wrap(entry), position);
          default -> file.append(ByteBuffer.wrap(entry));
        }
      }
      int bytes = random.nextInt(500);
      assertThat(buffered.size()).isEqualTo(plain.size());
      assertThat(buffered.size() - backing.size()).isBetween(0L, operation == 1 ? 0L : BufferedFile.MAX_BYTES);
      assertThat(read(buffered, position, bytes)).isEqualTo(read(plain, position, bytes));
    }
  }

  @Test
  void aFullDiskLeavesTheEntriesInTheBuffer() throws IOException {
    buffered.append(ByteBuffer.allocate(BufferedFile.MAX_BYTES));
    disk.setRoom(5);
    assertThatThrownBy(() -> buffered.append(ByteBuffer.allocate(8))).isInstanceOf(StorageFullException.class);
    assertThatThrownBy(buffered::flush).isInstanceOf(StorageFullException.class);
    buffered.flushWhatFits();
    assertThat(backing.size()).isZero();

    disk.setRoom(1_000);
    buffered.flush();
    assertThat(backing.size()).isEqualTo(BufferedFile.MAX_BYTES);
  }

  @Test
  void aSegmentWritesItsIndexRarelyButNeverFarBehind() throws IOException {
    Segment segment = Segment.create(directory, 0);
    Set<Integer> fileSizes = new HashSet<>();
    for (int offset = 0; offset < 100; offset++) {
      segment.append(Batches.stamped(Batches.of("x".repeat(8_192)), offset, 0), 4_096);
      int written = disk.size(Batches.METADATA.id(), SegmentNames.index(0)) / OffsetIndex.ENTRY_BYTES;
      fileSizes.add(written);
      assertThat(segment.index().count()).isEqualTo(offset).isLessThan(written + Segment.INDEX_LAG_BYTES / 8_192);
    }
    assertThat(fileSizes).containsExactlyInAnyOrder(0, 1, 17, 33, 49, 65, 81, 97);
  }
}
