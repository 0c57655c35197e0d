package io.ottla.broker.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.port.LogDirectory;
import io.ottla.broker.log.port.NewPartition;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.id.TopicIdPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.AbstractList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operation on many logs is not a stall while its system calls return. */
class SlowDirectoryTest {
  private static final UUID ID = new UUID(1, 1);

  @TempDir
  private Path root;
  private final AtomicLong nowMs = new AtomicLong();
  private final DirectoryIo io = new DirectoryIo("dir", nowMs::get);
  private final AtomicBoolean hung = new AtomicBoolean();

  private void pass(long ms) {
    nowMs.addAndGet(ms);
    if (io.isStalled(DirectoryIo.LONG_STALL_MS)) {
      hung.set(true);
    }
  }

  /** Returns a list for which time passes whenever the directory turns to another element. */
  private <T> List<T> slow(List<T> items, long stepMs) {
    return new AbstractList<>() {
      @Override
      public T get(int index) {
        pass(stepMs);
        return items.get(index);
      }

      @Override
      public int size() {
        return items.size();
      }
    };
  }

  @Test
  void onlyASingleLongStepOfAMetadataChangeIsAStall() throws IOException {
    List<TopicIdPartition> ids = IntStream.range(0, 21).mapToObj(i -> new TopicIdPartition(ID, i)).toList();
    List<NewPartition> logs =
        ids.stream().map(id -> new NewPartition(new PartitionMetadata(id, "t", ID), List.of(), Map.of())).toList();
    try (LogDirectory directory = new IsolatedLogDirectory(NioLogDirectory.open(root, "cluster", 1, ID), io)) {
      directory.create(slow(logs, 1_000));
      directory.keep(slow(ids.subList(0, 10), 1_000));
      directory.delete(slow(ids.subList(10, 20), 1_000));
      assertThat(hung).isFalse();

      directory.delete(slow(ids.subList(20, 21), DirectoryIo.LONG_STALL_MS));
      assertThat(hung).isTrue();
    }
  }

  @Test
  void concurrentStepsReportTheirProgress() throws IOException {
    Map<Path, Integer> directories = new ConcurrentHashMap<>();
    IntStream.range(0, 1_000).forEach(i -> directories.put(root.resolve("log-" + i), i));

    io.run(() -> ConcurrentFiles.each(directories, (_, _) -> pass(50)));

    assertThat(nowMs).hasValue(50_000);
    assertThat(hung).isFalse();
  }
}
