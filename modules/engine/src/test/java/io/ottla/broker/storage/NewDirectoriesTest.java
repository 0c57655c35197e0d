package io.ottla.broker.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogStore;
import io.ottla.broker.log.NewLog;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.epoch.EpochEntry;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.record.BatchBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Logs that are created together share a hard-linked checkpoint and have no index files yet. */
class NewDirectoriesTest {
  private static final UUID TOPIC = new UUID(1, 2);
  private static final String EPOCHS = "leader-epoch-checkpoint";

  @TempDir
  private Path root;

  private static TopicIdPartition id(int partition) {
    return new TopicIdPartition(TOPIC, partition);
  }

  private Path file(int partition, String name) {
    return root.resolve(TOPIC + "-" + partition).resolve(name);
  }

  private LogStore start() throws IOException {
    LogStore store = new LogStore(NioLogDirectory.open(root, "cluster", 1, new UUID(3, 4)), LogConfig.DEFAULT);
    assertThat(store.start().isCorrupt()).isFalse();
    return store;
  }

  @Test
  void changingOrDeletingOneLogAfterARestartLeavesTheOthersIntact() throws IOException {
    try (LogStore store = start()) {
      store.create(IntStream.range(0, 3)
          .mapToObj(partition -> new NewLog(new PartitionMetadata(id(partition), "t", new UUID(5, partition)), 0))
          .toList());
    }
    assertThat(Files.isSameFile(file(0, EPOCHS), file(2, EPOCHS))).isTrue();
    assertThat(file(2, "00000000000000000000.index")).doesNotExist();
    byte[] shared = Files.readAllBytes(file(2, EPOCHS));

    try (LogStore store = start()) {
      PartitionLog changed = store.log(id(1)).orElseThrow();
      BatchBuilder batch = new BatchBuilder(64);
      batch.add(1, null, new byte[] {1}, List.of());
      changed.appender().appendAsLeader(batch.build(), 0, 1);
      changed.flush();
      changed.startEpoch(7);
      store.delete(List.of(id(0)));
    }

    assertThat(file(2, EPOCHS)).hasBinaryContent(shared);
    try (LogStore store = start()) {
      assertThat(store.log(id(1)).orElseThrow().epochs()).containsExactly(new EpochEntry(0, 0), new EpochEntry(7, 1));
      assertThat(store.log(id(2)).orElseThrow().epochs()).containsExactly(new EpochEntry(0, 0));
    }
  }
}
