package io.ottla.broker.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.log.port.LogDirectory;
import io.ottla.broker.log.port.NewPartition;
import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.broker.log.port.SegmentFile;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.fault.StorageFaults;
import io.ottla.common.id.TopicIdPartition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Phaser;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ConcurrentStorageTest {
  private static final int LOGS = 16;

  @TempDir
  private Path root;

  private static List<PartitionDirectory> create(LogDirectory directory) throws IOException {
    UUID id = new UUID(1, 1);
    return directory.create(IntStream.range(0, LOGS)
        .mapToObj(i -> new NewPartition(new PartitionMetadata(new TopicIdPartition(id, i), "t", id), List.of(),
            Map.of()))
        .toList());
  }

  private static void unchecked(DirectoryIo.Action action) {
    try {
      action.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void checkpointsThatFindTheDiskFullTogetherShareTheReserve() throws IOException {
    Reserve reserve = new Reserve(root);
    reserve.fill();
    Phaser both = new Phaser(2);

    ConcurrentFiles.each(List.of("a", "b"), 2, file -> unchecked(() -> new Checkpoints(root, reserve) {
      @Override
      void replace(String name, byte[] content) throws IOException {
        if (Files.exists(root.resolve(Reserve.FILE))) {
          both.arriveAndAwaitAdvance();
          throw new IOException("No space left on device");
        }
        super.replace(name, content);
      }
    }.writeCheckpoint(file, new byte[] {1})));

    assertThat(root.resolve("a")).hasSize(1);
    assertThat(root.resolve("b")).hasSize(1);
  }

  @Test
  void injectedFlushDelaysOverlapAndMoreFilesThanDescriptorsKeepTheirData() throws IOException {
    NodeFaults faults = NodeFaults.of(true);
    LogDirectory disk = NioLogDirectory.open(root, "cluster", 1, new UUID(2, 2), LOGS / 4);
    try (LogDirectory directory =
        new IsolatedLogDirectory(FaultyLogDirectory.over(disk, faults), new DirectoryIo("dir"))) {
      List<PartitionDirectory> partitions = create(directory);
      // The delayed flushes fail before they reach their files, whose channels an interrupt could otherwise close.
      faults.storage(new StorageFaults(true, 0, 60_000, true, false));
      Set<Thread> flushing = ConcurrentHashMap.newKeySet();
      Queue<SegmentFile> files = new ConcurrentLinkedQueue<>();

      CompletableFuture<Void> flushed =
          CompletableFuture.runAsync(() -> directory.concurrently(partitions, partition -> unchecked(() -> {
            SegmentFile file = partition.open("a.log");
            files.add(file);
            file.append(ByteBuffer.allocate(3));
            flushing.add(Thread.currentThread());
            assertThatThrownBy(file::flush).hasMessageContaining("injected fault");
          })), Thread::startVirtualThread);
      while (!flushed.isDone()
          && flushing.stream().filter(thread -> thread.getState() == Thread.State.TIMED_WAITING).count() < LOGS) {
        Thread.onSpinWait();
      }
      flushing.forEach(Thread::interrupt); // ends the delays
      flushed.join();
      faults.storage(StorageFaults.NONE);
      directory.concurrently(files, file -> unchecked(file::flush));

      for (int i = 0; i < LOGS; i++) {
        assertThat(root.resolve(new UUID(1, 1) + "-" + i).resolve("a.log")).hasSize(3);
      }
      files.forEach(file -> unchecked(file::close));
    }
  }
}
