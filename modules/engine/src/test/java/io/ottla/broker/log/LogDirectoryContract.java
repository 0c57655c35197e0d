package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.log.port.JournalFile;
import io.ottla.broker.log.port.LogDirectory;
import io.ottla.broker.log.port.NewPartition;
import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.broker.log.port.SegmentFile;
import io.ottla.common.id.TopicIdPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What every storage behind the log must do; run by the real files and by the disk in memory. */
public abstract class LogDirectoryContract {
  private static final PartitionMetadata METADATA = new PartitionMetadata(new TopicIdPartition(new UUID(1, 2), 3),
      "orders", new UUID(4, 5));

  private LogDirectory directory;

  /** A fresh, empty directory. */
  protected abstract LogDirectory openFresh() throws IOException;

  /** The same directory as a new process finds it. */
  protected abstract LogDirectory reopen(LogDirectory closed) throws IOException;

  @BeforeEach
  void open() throws IOException {
    directory = openFresh();
    assertThat(directory.scan().partitions()).isEmpty();
  }

  @AfterEach
  void close() throws IOException {
    directory.close();
  }

  /** A replica whose directory begins with nothing but its metadata. */
  protected static PartitionDirectory create(LogDirectory directory, PartitionMetadata metadata) throws IOException {
    return directory.create(List.of(new NewPartition(metadata, List.of(), Map.of()))).getFirst();
  }

  private static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII));
  }

  private static String content(SegmentFile file, long position, int size) throws IOException {
    ByteBuffer target = ByteBuffer.allocate(size);
    int read = file.read(target, position);
    assertThat(target.position()).isEqualTo(read);
    return new String(target.array(), 0, read, StandardCharsets.US_ASCII);
  }

  @Test
  void appendedBytesAreReadAtTheirPosition() throws IOException {
    try (SegmentFile file = create(directory, METADATA).open("a.log")) {
      ByteBuffer source = bytes("xxhellox").position(2).limit(7);
      file.append(source);
      file.append(bytes(" world"));

      assertThat(source.hasRemaining()).isFalse();
      assertThat(file.size()).isEqualTo(11);
      assertThat(file.name()).isEqualTo("a.log");
      assertThat(content(file, 3, 5)).isEqualTo("lo wo");
      assertThat(content(file, 8, 100)).isEqualTo("rld");
      assertThat(content(file, 11, 5)).isEmpty();
      assertThat(content(file, 50, 5)).isEmpty();
    }
  }

  @Test
  void aWriteKeepsTheLaterBytesAndMayExtendTheFile() throws IOException {
    try (SegmentFile file = create(directory, METADATA).open("a.log")) {
      file.append(bytes("abcdef"));
      file.write(bytes("-X").position(1), 1);
      assertThat(content(file, 0, 10)).isEqualTo("aXcdef");
      file.write(bytes("YZ"), 5);
      file.append(bytes("!"));
      assertThat(content(file, 0, 10)).isEqualTo("aXcdeYZ!");
    }
  }

  @Test
  void appendsGoOnAtTheEndAfterACutAndAfterReopening() throws IOException {
    PartitionDirectory partition = create(directory, METADATA);
    try (SegmentFile file = partition.open("a.log")) {
      file.append(bytes("abcdef"));
      file.truncate(3);
      file.flush();
      assertThat(file.size()).isEqualTo(3);
      file.append(bytes("X"));
      assertThatThrownBy(() -> file.truncate(5)).isInstanceOf(IllegalArgumentException.class);
    }
    try (SegmentFile file = partition.open("a.log")) {
      file.append(bytes("Y"));
      assertThat(content(file, 0, 10)).isEqualTo("abcXY");
    }
  }

  @Test
  void theJournalIsWrittenInPlaceAndStaysUntilItIsDeleted() throws IOException {
    assertThat(directory.hasJournal("journal-0")).isFalse();
    try (JournalFile file = directory.openJournal("journal-0")) {
      file.write(bytes("abcdef"), 0);
      file.write(bytes("XY"), 1);
      file.write(bytes("ZZ"), 5);
      file.flush();
    }
    directory.close();
    directory = reopen(directory);
    assertThat(directory.scan().partitions()).isEmpty();
    assertThat(directory.hasJournal("journal-0")).isTrue();
    try (JournalFile file = directory.openJournal("journal-0")) {
      ByteBuffer found = ByteBuffer.allocate(20);
      assertThat(file.read(found, 0)).isEqualTo(7);
      assertThat(found.flip()).isEqualTo(bytes("aXYdeZZ"));
      file.truncate(0);
      assertThat(file.read(found.clear(), 0)).isZero();
    }
    directory.deleteCheckpoint("journal-0");
    assertThat(directory.hasJournal("journal-0")).isFalse();
  }

  @Test
  void theMarkOfARequiredJournalSurvivesARestartUntilItIsRemoved() throws IOException {
    assertThat(directory.isJournalRequired()).isFalse();
    directory.setJournalRequired(true);
    directory.setJournalRequired(true);
    directory.close();
    directory = reopen(directory);
    assertThat(directory.isJournalRequired()).isTrue();
    directory.setJournalRequired(false);
    assertThat(directory.isJournalRequired()).isFalse();
  }

  @Test
  void aClosedFileSaysSo() throws IOException {
    SegmentFile file = create(directory, METADATA).open("a.log");
    file.append(bytes("abc"));
    file.close();

    assertThatThrownBy(() -> content(file, 0, 1)).isInstanceOf(ClosedChannelException.class);
    assertThatThrownBy(() -> file.append(bytes("d"))).isInstanceOf(ClosedChannelException.class);
    assertThatThrownBy(file::flush).isInstanceOf(ClosedChannelException.class);
  }

  @Test
  void filesAreListedAndRemoved() throws IOException {
    PartitionDirectory partition = create(directory, METADATA);
    partition.open("a.log").close();
    partition.open("b.log").close();
    partition.flush();
    assertThat(partition.list()).contains("a.log", "b.log");

    partition.delete("a.log");
    partition.delete("a.log");
    partition.flush();
    assertThat(partition.list()).contains("b.log").doesNotContain("a.log");
  }

  @Test
  void aRenamedFileTakesItsHandlesAlongAndReplacesWhatHadTheName() throws IOException {
    PartitionDirectory partition = create(directory, METADATA);
    try (SegmentFile file = partition.open("a.log"); SegmentFile replaced = partition.open("b.log")) {
      file.append(bytes("abc"));
      replaced.append(bytes("old"));
      file.renameTo("b.log");
      file.append(bytes("def"));
      partition.flush();

      assertThat(file.name()).isEqualTo("b.log");
      assertThat(content(file, 0, 10)).isEqualTo("abcdef");
      assertThat(content(replaced, 0, 10)).as("readers of the old file go on").isEqualTo("old");
      assertThat(partition.list()).contains("b.log").doesNotContain("a.log");
    }
    try (SegmentFile file = partition.open("b.log")) {
      assertThat(content(file, 0, 10)).isEqualTo("abcdef");
    }
  }

  @Test
  void checkpointsAreReplacedAsAWholeAndSurviveARestart() throws IOException {
    PartitionDirectory partition = create(directory, METADATA);
    assertThat(partition.readCheckpoint("c")).isNull();
    partition.writeCheckpoint("c", new byte[] {1, 2, 3});
    partition.writeCheckpoint("c", new byte[] {4});
    directory.writeCheckpoint("d", new byte[] {5});
    directory.writeCheckpoint("e", new byte[] {6});
    directory.deleteCheckpoint("e");
    directory.deleteCheckpoint("e");
    directory.close();
    directory = reopen(directory);

    assertThat(directory.scan().partitions().getFirst().readCheckpoint("c")).containsExactly(4);
    assertThat(directory.readCheckpoint("d")).containsExactly(5);
    assertThat(directory.readCheckpoint("e")).isNull();
  }

  @Test
  void aReplicaIsFoundAgainByItsIds() throws IOException {
    create(directory, METADATA);
    assertThatThrownBy(() -> create(directory, METADATA)).isInstanceOf(IOException.class);
    UUID id = directory.directoryId();
    directory.close();
    directory = reopen(directory);

    LogDirectory.Scan scan = directory.scan();
    assertThat(scan.partitions()).extracting(PartitionDirectory::metadata).containsExactly(METADATA);
    assertThat(scan.setAside()).isEmpty();
    assertThat(directory.directoryId()).isEqualTo(id);
  }

  @Test
  void manyReplicasAreMadeInOrderWithWhatTheyBeginWith() throws IOException {
    List<NewPartition> wanted = IntStream.range(0, 40)
        .mapToObj(i -> new NewPartition(new PartitionMetadata(new TopicIdPartition(new UUID(3, 3), i), "many",
            new UUID(6, i)), List.of("a.log", "b.log"), Map.of("c", new byte[] {(byte) i})))
        .toList();
    assertThat(directory.create(wanted)).extracting(PartitionDirectory::metadata)
        .containsExactlyElementsOf(wanted.stream().map(NewPartition::metadata).toList());
    assertThatThrownBy(() -> directory.create(wanted.subList(39, 40))).isInstanceOf(IOException.class);
    directory.close();
    directory = reopen(directory);

    List<PartitionDirectory> found = directory.scan().partitions();
    assertThat(found).hasSize(40);
    for (PartitionDirectory one : found) {
      assertThat(one.list()).contains("a.log", "b.log");
      assertThat(one.readCheckpoint("c")).containsExactly(one.metadata().id().partition());
    }
  }

  @Test
  void aDeletedOrSetAsideReplicaIsNotFoundAgainAndCanBeCreatedAnew() throws IOException {
    create(directory, METADATA).open("a.log").close();
    directory.delete(List.of(METADATA.id()));
    assertThat(create(directory, METADATA).list()).doesNotContain("a.log");
    directory.setAside(METADATA.id());
    directory.close();
    directory = reopen(directory);

    assertThat(directory.scan().partitions()).isEmpty();
    assertThat(create(directory, METADATA).list()).doesNotContain("a.log");
  }
}
