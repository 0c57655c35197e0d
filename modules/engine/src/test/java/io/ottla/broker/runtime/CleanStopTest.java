package io.ottla.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.log.Batches;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogStore;
import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CleanStopTest {
  @Test
  void theLastCheckpointHasTheHighWatermarksOfTheClosedReplicas(@TempDir Path root) throws Exception {
    MetadataLog metadata = MetadataLog.withBrokers(1);
    TopicIdPartition id = new TopicIdPartition(metadata.create("t", 1, 1), 0);
    MemoryDisk disk = new MemoryDisk();
    try (TestHost host = new TestHost(root, 1, List.of(disk))) {
      host.manager.metadata().onDelta(MetadataDelta.between(MetadataImage.EMPTY, metadata.image()));
      assertThat(host.manager.append(id, Batches.of("a", "b"), -1, 30_000).get()).isInstanceOf(AppendOutcome.Ok.class);
    }
    assertThat(new LogStore(disk, LogConfig.DEFAULT).loadHighWatermarks()).containsEntry(id, 2L);
  }
}
