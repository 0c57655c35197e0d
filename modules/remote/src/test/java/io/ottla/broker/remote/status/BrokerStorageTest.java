package io.ottla.broker.remote.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.remote.bucket.BucketException.Reason;
import io.ottla.broker.remote.bucket.MemoryBucket;
import io.ottla.broker.remote.status.BrokerStorage.LocalLog;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.RemoteRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.metadata.settings.RemoteConfigs;
import io.ottla.common.wire.replica.StorageMessages.BucketState;
import io.ottla.common.wire.replica.StorageMessages.LeaderStatus;
import io.ottla.common.wire.replica.StorageMessages.StatusRequest;
import io.ottla.common.wire.replica.StorageMessages.StatusResponse;
import io.ottla.common.wire.replica.StorageMessages.SyncRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class BrokerStorageTest {
  private static final TopicIdPartition ID = new TopicIdPartition(new UUID(1, 1), 0);

  private final AtomicLong nowMs = new AtomicLong(100_000);
  private final MemoryBucket bucket = new MemoryBucket();
  private final RemoteStatus status = new RemoteStatus(nowMs::get);
  private final Map<TopicIdPartition, LocalLog> logs = new HashMap<>(Map.of(ID, new LocalLog(0, 10, 500)));
  private volatile MetadataImage image = MetadataDelta.apply(MetadataImage.EMPTY, 1, 1, List.of(
      new MetadataRecord.RegisterBroker(1, ID.topicId(), List.of(), List.of(), null, MetadataLevel.FEATURES),
      MetadataRecord.BrokerChange.unfence(1, 1), new MetadataRecord.TopicRecord(ID.topicId(), "t"),
      new MetadataRecord.PartitionRecord(ID.topicId(), 0,
          PartitionState.created(List.of(1), List.of(1), List.of(PartitionState.UNASSIGNED_DIRECTORY), 0)),
      new RemoteRecord.Topic(ID.topicId(), RemoteTopic.Kind.TIERED, 1, 1, List.of())));

  private final class View implements BrokerView {
    @Override
    public int brokerId() {
      return 1;
    }

    @Override
    public long brokerEpoch() {
      return 1;
    }

    @Override
    public String clusterId() {
      return "c";
    }

    @Override
    public MetadataImage image() {
      return image;
    }

    @Override
    public boolean awaitIndex(long index, Duration timeout) {
      return image.index() >= index;
    }
  }

  private BrokerStorage storage(Duration patience, RemoteTask... tasks) {
    return new BrokerStorage(new View(), _ -> Map.copyOf(logs), status, new BucketProbe(bucket, nowMs::get, patience),
        List.of(tasks));
  }

  private List<String> sync(RemoteTask... tasks) {
    return storage(Duration.ZERO, tasks).sync(new SyncRequest("c", 1, 1, false, 1_000)).failures();
  }

  private StatusResponse status() {
    return storage(Duration.ofMinutes(1)).status(new StatusRequest("c", 1, null));
  }

  private void change(MetadataRecord change) {
    image = MetadataDelta.apply(image, image.index() + 1, 1, List.of(change));
  }

  @Test
  void wrongCredentialsAndAMissingBucketAreNamedBeforeAnyUpload() {
    assertThat(status().bucket()).isEqualTo(BucketState.OK);
    Map.of(Reason.DENIED, BucketState.DENIED, Reason.NO_BUCKET, BucketState.NO_BUCKET).forEach((reason, state) -> {
      try (MemoryBucket.Fault _ = bucket.fail(reason, _ -> true)) {
        assertThat(status().bucket()).isEqualTo(state);
        assertThat(status().errors()).hasSize(1);
      }
    });
  }

  @Test
  void aBucketThatDeniesReadsIsNamedButAReplacedCheckpointIsNot() {
    bucket.store("c/checkpoints/1-1.json", new byte[10]);
    assertThat(status().bucket()).isEqualTo(BucketState.OK);
    Map.of(Reason.DENIED, BucketState.DENIED, Reason.MISSING, BucketState.OK).forEach((reason, state) -> {
      try (MemoryBucket.Fault _ = bucket.fail(reason, request -> request.operation() == MemoryBucket.Operation.GET)) {
        assertThat(status().bucket()).isEqualTo(state);
      }
    });
  }

  @Test
  void theWarmUpSendsOneRequestHoweverOftenItIsCalled() {
    BucketProbe probe = new BucketProbe(bucket, nowMs::get, Duration.ofMinutes(1));
    CompletableFuture<MemoryBucket.Request> first = new CompletableFuture<>();
    try (MemoryBucket.Fault _ = bucket.before(first::complete)) {
      probe.warmUp("c");
      assertThat(first).succeedsWithin(Duration.ofMinutes(1));
    }
    probe.test("c"); // waits for the same request
    nowMs.addAndGet(60_000);
    probe.warmUp("c");
    nowMs.addAndGet(-60_000);
    probe.test("c"); // would wait for a second request
    assertThat(bucket.count(MemoryBucket.Operation.LIST)).isEqualTo(1);
  }

  @Test
  void aHangingBucketDelaysNoStatusAndGetsOneRequest() {
    BrokerStorage storage = storage(Duration.ofMillis(20));
    try (MemoryBucket.Fault _ = bucket.hang(_ -> true)) {
      for (int request = 0; request < 3; request++) {
        assertThat(storage.status(new StatusRequest("c", 1, null)).bucket()).isEqualTo(BucketState.UNAVAILABLE);
        nowMs.addAndGet(60_000);
      }
      assertThat(bucket.count(MemoryBucket.Operation.LIST)).isLessThanOrEqualTo(1);
    }
  }

  /** Aiven #820: an upload hung unnoticed, so the lag must grow without further reports. */
  @Test
  void theLagGrowsWhileATaskHangsAndAnErrorLastsUntilASuccess() {
    status.failed(ID, "Slow down.");
    status.progress(ID, 10, nowMs.get());
    status.checkpointed(nowMs.get());
    status.failed(RemoteStatus.Activity.CHECKPOINT, "Denied.");
    nowMs.addAndGet(7_000);
    assertThat(status().partitions())
        .containsExactly(new LeaderStatus(ID.topicId(), 0, 0, 10, 500, 7_000, "Slow down."));
    assertThat(status().checkpointAgeMs()).isEqualTo(7_000);
    assertThat(status().errors()).singleElement().asString().contains("checkpoint", "Denied.");
    status.succeeded(ID);
    assertThat(status().partitions().getFirst().error()).isNull();
  }

  @Test
  void aSyncSucceedsOnlyIfTheMetadataHasTheRecordsThatWereStableAtItsStart() {
    assertThat(sync(_ -> {})).containsExactly("Partition t-0 is uploaded up to offset 0 of 10.");
    assertThat(sync(_ -> {
      logs.put(ID, new LocalLog(0, 20, 900));
      change(new RemoteRecord.Log(ID.topicId(), 0, new RemoteLog(1, "m", 0, 10, 0, 500)));
    })).isEmpty();
    change(new MetadataRecord.ConfigRecord(ConfigResource.topic("t"), RemoteConfigs.COPY_DISABLE, "true"));
    assertThat(sync()).singleElement().asString().contains("10 of 20", "remote.log.copy.disable=true");
    logs.clear();
    assertThat(sync(_ -> {
      throw new IllegalStateException("The bucket hangs.");
    })).containsExactly("The bucket hangs.", "Partition t-0 is not served by its leader.");
  }

  @Test
  void aBrokerRejectsTheRequestOfAnotherBrokerAndWaitsForTheMetadata() {
    BrokerStorage storage = storage(Duration.ZERO);
    assertThatThrownBy(() -> storage.sync(new SyncRequest("c", 2, 1, true, 1))).hasMessageContaining("not broker 2");
    assertThat(storage.sync(new SyncRequest("c", 1, 99, true, 1)).failures()).singleElement().asString()
        .contains("out of date");
  }
}
