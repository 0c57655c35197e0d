package io.ottla.broker.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogStore;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.RecordBatch;
import io.ottla.common.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OpenFilesTest {
  private static final int LIMIT = 8;
  /** Every batch gets a segment of its own. */
  private static final LogConfig TINY_SEGMENTS = new LogConfig(100, 50, AppendLimits.DEFAULT);
  private static final TopicIdPartition PARTITION = new TopicIdPartition(new UUID(1, 1), 0);
  private static final Path DESCRIPTORS = Path.of("/proc/self/fd");

  @TempDir
  private Path root;
  private final Queue<IOException> flushFailures = new ArrayDeque<>();
  private final AtomicInteger flushes = new AtomicInteger();
  private final OpenFiles files = new OpenFiles(2) {
    @Override
    void flush(FileChannel channel, boolean metadata) throws IOException {
      flushes.incrementAndGet();
      IOException failure = flushFailures.poll();
      if (failure instanceof ClosedChannelException) {
        channel.close();
      }
      if (failure != null) {
        throw failure;
      }
    }
  };

  private NioSegmentFile open(String name) throws IOException {
    return new NioSegmentFile(root.resolve(name), new Reserve(root), files);
  }

  private NioSegmentFile written(String name, int value) throws IOException {
    NioSegmentFile file = open(name);
    file.append(ByteBuffer.wrap(new byte[] {(byte) value}));
    return file;
  }

  private static int firstByte(NioSegmentFile file) throws IOException {
    ByteBuffer target = ByteBuffer.allocate(1);
    assertThat(file.read(target, 0)).isEqualTo(1);
    return target.get(0);
  }

  private LogStore start() throws IOException {
    LogStore store = new LogStore(NioLogDirectory.open(root, "cluster", 1, new UUID(9, 9), LIMIT), TINY_SEGMENTS);
    assertThat(store.start().isCorrupt()).isFalse();
    return store;
  }

  private static void append(PartitionLog log) {
    BatchBuilder batch = new BatchBuilder(200);
    batch.add(1_000, null, new byte[20], List.of());
    log.appender().appendAsLeader(batch.build(), 0, 1_000);
  }

  private long openSegmentFiles() throws IOException {
    Path partition = root.toRealPath().resolve(PARTITION.topicId() + "-0");
    try (Stream<Path> descriptors = Files.list(DESCRIPTORS)) {
      return descriptors.filter(descriptor -> pointsInto(descriptor, partition)).count();
    }
  }

  private static boolean pointsInto(Path descriptor, Path directory) {
    try {
      return Files.readSymbolicLink(descriptor).startsWith(directory);
    } catch (IOException e) {
      return false; // another thread has closed it
    }
  }

  @Test
  void aLogWithManySegmentsStaysWithinTheLimitWhileItIsWrittenRecoveredAndRead() throws IOException {
    assumeTrue(Files.isDirectory(DESCRIPTORS));
    int segments = 40;
    try (LogStore store = start()) {
      PartitionLog log = store.create(new PartitionMetadata(PARTITION, "t", new UUID(3, 3)));
      log.startEpoch(0);
      for (int i = 0; i < segments; i++) {
        append(log);
      }
      log.flush();
      assertThat(openSegmentFiles()).isBetween(1L, (long) LIMIT);
    }
    try (LogStore store = start()) {
      assertThat(openSegmentFiles()).isBetween(1L, (long) LIMIT);
      PartitionLog log = store.log(PARTITION).orElseThrow();
      for (int offset = 0; offset < segments; offset++) {
        ByteBuffer batches = log.reader().verified(log.reader().read(offset, 1_000, segments));
        assertThat(RecordBatches.verified(batches)).extracting(RecordBatch::nextOffset).containsExactly(offset + 1L);
      }
      assertThat(openSegmentFiles()).isBetween(1L, (long) LIMIT);
    }
    assertThat(openSegmentFiles()).isZero();
  }

  @Test
  void aFlushedFileIsEvictedBeforeAnOlderOneWithUnflushedWrites() throws IOException {
    try (NioSegmentFile active = written("active", 1); NioSegmentFile sealed = written("sealed", 2)) {
      sealed.flush();
      open("third").close();
      assertThat(flushes).hasValue(1);
      assertThat(active.isDirty()).isTrue();
      assertThat(files.count()).isEqualTo(1);
    }
  }

  @Test
  void aFlushThatFailsDuringEvictionFailsTheNextFlushOfThatFile() throws IOException {
    try (NioSegmentFile first = written("first", 1); NioSegmentFile second = written("second", 2)) {
      flushFailures.add(new IOException("Input/output error"));
      open("third").close();
      assertThatThrownBy(first::flush).hasRootCauseMessage("Input/output error");
      second.flush();
    }
  }

  @Test
  void anEvictedFileIsReopenedUnderItsNewName() throws IOException {
    try (NioSegmentFile file = written("old", 7)) {
      assertThat(file.evict()).isTrue();
      file.renameTo("new");
      written("old", 8).close();
      assertThat(firstByte(file)).isEqualTo(7);
    }
  }

  @Test
  void anEvictedFileThatHasVanishedIsNotCreatedAgain() throws IOException {
    try (NioSegmentFile file = written("file", 7)) {
      assertThat(file.evict()).isTrue();
      Files.delete(root.resolve("file"));
      assertThatThrownBy(() -> firstByte(file)).isInstanceOf(NoSuchFileException.class);
      assertThat(root.resolve("file")).doesNotExist();
    }
  }

  @Test
  void aFlushThatAnInterruptCutsOffHasFailedAndIsNotRetried() throws IOException {
    try (NioSegmentFile file = written("file", 7)) {
      flushFailures.add(new AsynchronousCloseException());
      assertThatThrownBy(file::flush).isNotInstanceOf(ClosedChannelException.class).hasMessageContaining("interrupted");
      assertThatThrownBy(file::flush).hasMessageContaining("earlier");
      assertThat(flushes).hasValue(1);
    }
  }

  @Test
  void aFlushThatFindsTheChannelAlreadyClosedRunsOnANewOne() throws IOException {
    try (NioSegmentFile file = written("file", 7)) {
      flushFailures.add(new ClosedChannelException());
      file.flush();
      assertThat(flushes).hasValue(2);
    }
  }
}
