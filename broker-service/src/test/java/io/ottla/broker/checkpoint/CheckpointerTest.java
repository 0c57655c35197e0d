package io.ottla.broker.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.bucket.MemoryBucket.Operation;
import io.ottla.broker.remote.status.RemoteStatus;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.RemoteRecord;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.remote.RemoteTopic;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CheckpointerTest {
  private static final long INTERVAL_MS = 60_000;

  private final TestCluster cluster = new TestCluster();
  private final RemoteStatus status = new RemoteStatus(() -> cluster.nowMs);
  private final Checkpointer first = checkpointer(1, new RemoteStatus(() -> cluster.nowMs));
  private final Checkpointer second = checkpointer(2, status);

  private Checkpointer checkpointer(int brokerId, RemoteStatus reports) {
    return new Checkpointer(cluster.writer(brokerId), cluster.view(brokerId),
        () -> TimeUnit.MILLISECONDS.toNanos(cluster.nowMs), INTERVAL_MS, reports);
  }

  @AfterEach
  void close() {
    first.close();
    second.close();
  }

  @Test
  void onlyTheFirstActiveBrokerWritesOncePerInterval() {
    second.tick();
    assertThat(cluster.bucket.requests()).isEmpty();
    first.tick();
    cluster.offsets.put("a", 1L);
    first.tick();
    assertThat(cluster.bucket.keys()).hasSize(1);
    cluster.nowMs += INTERVAL_MS;
    first.tick();
    assertThat(cluster.bucket.keys()).hasSize(2);
  }

  @Test
  void theGateOpensWhenTheBucketHasTheTopic() {
    first.tick();
    second.await(cluster.log.end());
    assertThat(cluster.bucket.count(Operation.PUT)).isEqualTo(1);

    cluster.log.create("payments", 1, 2);
    cluster.unavailable.add("a");
    second.await(cluster.log.end());
    assertThat(cluster.newest().path("topics").findValuesAsString("name")).contains("payments");
    cluster.bucket.clearRequests();
    second.await(cluster.log.end());
    assertThat(cluster.bucket.requests()).isEmpty();
  }

  @Test
  void aFailureKeepsTheGateClosedAndIsReportedUntilAWriteSucceeds() {
    try (var _ = cluster.bucket.fail(BucketException.Reason.DENIED, request -> request.operation() == Operation.PUT)) {
      for (int partition = 0; partition < 100; partition++) {
        assertThatThrownBy(() -> second.await(cluster.log.end())).hasMessageContaining("No checkpoint was written");
      }
    }
    assertThat(cluster.bucket.count(Operation.PUT)).isEqualTo(1);
    assertThat(status.failure(RemoteStatus.Activity.CHECKPOINT)).isNotNull();
    second.tick();
    assertThat(status.failure(RemoteStatus.Activity.CHECKPOINT)).isNull();
    assertThat(status.checkpointMs()).isEqualTo(cluster.nowMs);
  }

  @Test
  void aSyncFailsIfACoordinatorIsUnavailable() {
    cluster.offsets.put("a", 3L);
    second.sync(Duration.ofSeconds(30));
    assertThat(cluster.newest().at("/groups/0/offsets/0/offset").asLong()).isEqualTo(3);
    cluster.unavailable.add("a");
    assertThatThrownBy(() -> second.sync(Duration.ofSeconds(9))).hasMessageContaining("incomplete");
  }

  @Test
  void aSyncEndsAtItsTimeoutIfTheBucketHangs() {
    try (var _ = cluster.bucket.hang(_ -> true)) {
      assertThatThrownBy(() -> second.sync(Duration.ofMillis(50))).hasMessageContaining("within 50 ms");
    }
  }

  @Test
  void theUploadsOfAllPartitionsShareOneCheckpointForEachChange() {
    UUID id = cluster.log.create("wide", 200, 1, 2);
    List<MetadataRecord> changes = List.of(new RemoteRecord.Topic(id, RemoteTopic.Kind.TIERED, 1, 1, List.of()),
        new MetadataRecord.NextSchemaId(7),
        new MetadataRecord.ConfigRecord(ConfigResource.topic("wide"), "retention.ms", "1000"),
        new RemoteRecord.Topic(id, RemoteTopic.Kind.TIERED, 2, 1, List.of()));
    for (MetadataRecord change : changes) {
      cluster.log.add(change);
      cluster.bucket.clearRequests();
      second.tick();
      for (int partition = 0; partition < 200; partition++) {
        (partition % 2 == 0 ? first : second).await(cluster.log.end());
        cluster.log.add(new RemoteRecord.Log(id, partition, new RemoteLog(1, "m", 0, cluster.log.end(), 0, 1)));
      }
      assertThat(cluster.bucket.count(Operation.PUT)).as("after %s", change).isEqualTo(1);
    }
  }
}
