package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.partition.AppendOutcome;
import io.ottla.cluster.kit.Waiting;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.admin.CreateTopicResponse;
import io.ottla.common.wire.admin.ReassignPartitionsRequest;
import io.ottla.common.wire.admin.ReassignPartitionsRequest.Target;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real brokers transfer the state of the producers whose batches were deleted before a partition was reassigned. */
@Tag("replication")
class ProducerTransferClusterTest {
  @TempDir
  private Path root;

  @Test
  void aNewLeaderRecognizesTheRetryOfABatchThatItNeverCopied() throws Exception {
    try (InProcessCluster cluster = new InProcessCluster(root)) {
      CreateTopicResponse created = cluster.broker(101).controllers()
          .administer(new CreateTopicRequest("t", null, null, Map.of(0, List.of(101)), Map.of(), false), null);
      TopicIdPartition partition = new TopicIdPartition(Objects.requireNonNull(created.topicId()), 0);
      for (int producer = 0; producer < 3; producer++) {
        assertThat(produce(cluster, 101, partition, producer)).isEqualTo(2L * producer);
      }
      assertThat(cluster.deleteRecords(101, partition, 5)).as("inside the last batch").isEqualTo(5);

      assertThat(cluster.broker(101).controllers()
          .administer(new ReassignPartitionsRequest(List.of(new Target("t", 0, List.of(102)))), null).answers())
          .allMatch(answer -> answer.error() == null);
      Waiting.until("broker 102 is the leader", InProcessCluster.PATIENCE, () -> cluster.broker(102).view().image()
          .partition(partition.topicId(), 0).filter(state -> state.leader() == 102).isPresent());

      for (int producer = 0; producer < 4; producer++) { // three retries and a new producer
        assertThat(produce(cluster, 102, partition, producer)).isEqualTo(2L * producer);
      }
      assertThat(cluster.failures()).isEmpty();
    }
  }

  private static long produce(InProcessCluster cluster, int broker, TopicIdPartition partition, long producer) {
    return Waiting.until("a batch is acknowledged", InProcessCluster.PATIENCE,
        () -> append(cluster, broker, partition, producer), () -> "failures " + cluster.failures());
  }

  private static @Nullable Long append(InProcessCluster cluster, int broker, TopicIdPartition partition,
      long producer) {
    BatchBuilder builder = new BatchBuilder(256);
    builder.add(System.currentTimeMillis(), null, new byte[] {1}, List.of());
    builder.add(System.currentTimeMillis(), null, new byte[] {2}, List.of());
    builder.producer(producer, (short) 0, 0);
    AppendOutcome outcome = Objects.requireNonNull(cluster.broker(broker).partitions())
        .append(partition, builder.build(), -1, 20_000).join();
    return outcome instanceof AppendOutcome.Ok ok ? ok.baseOffset() : null;
  }
}
