package io.ottla.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.lifecycle.Leases;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.wire.replica.UsageMessages.Detail;
import io.ottla.common.wire.replica.UsageMessages.LeaderUsage;
import io.ottla.common.wire.replica.UsageMessages.ReplicaUsage;
import io.ottla.common.wire.replica.UsageMessages.UsageRequest;
import io.ottla.common.wire.replica.UsageMessages.UsageResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UsageReporterTest {
  @TempDir
  private Path root;

  private static UsageResponse report(TestHost host, Detail detail, @Nullable Set<UUID> topics) {
    return UsageReporter.report(host.manager, new UsageRequest("c1", 1, detail, topics));
  }

  @Test
  void aReportHasTheRequestedDetailOfTheRequestedTopics() throws Exception {
    MetadataLog log = MetadataLog.withBrokers(2);
    UUID led = log.create("led", 2, 1);
    UUID followed = log.create("followed", 1, 2, 1);
    try (TestHost host = new TestHost(root, 1)) {
      Leases.grant(host.session);
      host.manager.metadata().onDelta(MetadataDelta.between(MetadataImage.EMPTY, log.image()));
      long bytes = 0;
      for (int partition : List.of(0, 1, 1)) {
        BatchBuilder builder = new BatchBuilder(1_000);
        builder.add(System.currentTimeMillis(), null, new byte[100], List.of());
        ByteBuffer batch = builder.build();
        bytes += batch.remaining();
        assertThat(host.manager.append(new TopicIdPartition(led, partition), batch, -1, 60_000).get())
            .isInstanceOf(AppendOutcome.Ok.class);
      }

      UsageResponse totals = report(host, Detail.NONE, null);
      assertThat(totals.logBytes()).isEqualTo(bytes);
      assertThat(totals.leaders()).isEmpty();
      assertThat(totals.replicas()).isEmpty();
      assertThat(report(host, Detail.LEADERS, null).leaders()).containsExactly(new LeaderUsage(led, 2, bytes, 3));
      assertThat(report(host, Detail.LEADERS, Set.of(followed)).leaders()).isEmpty();
      assertThat(report(host, Detail.REPLICAS, Set.of(followed)).replicas())
          .containsExactly(new ReplicaUsage(followed, 0, false, 0, 0, 0, 0, null));
      assertThat(report(host, Detail.REPLICAS, Set.of(led)).replicas())
          .contains(new ReplicaUsage(led, 1, true, 0, 2, 2, bytes * 2 / 3, 2L));
    }
  }
}
