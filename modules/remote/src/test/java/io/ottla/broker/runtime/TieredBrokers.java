package io.ottla.broker.runtime;

import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.partition.GuardOptions;
import io.ottla.broker.partition.GuardedOutcome;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.partition.RetentionHolds;
import io.ottla.broker.remote.bucket.MemoryBucket;
import io.ottla.broker.remote.bucket.RateLimit;
import io.ottla.broker.remote.format.Manifest;
import io.ottla.broker.remote.status.RemoteStatus;
import io.ottla.broker.remote.store.CheckpointGate;
import io.ottla.broker.remote.store.Manifests;
import io.ottla.broker.remote.store.ObjectUploader;
import io.ottla.broker.remote.upload.ProducerLoad;
import io.ottla.broker.remote.upload.UploadContext;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.LeaderRecoveryState;
import io.ottla.common.metadata.MetadataRecord.PartitionChange;
import io.ottla.common.metadata.MetadataRecord.RemoteRecord;
import io.ottla.common.metadata.UncleanElections;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.metadata.settings.RemoteConfigs;
import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.WriteGuard;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;

/** Brokers with a tiered partition. The tests commit its remote log themselves, so the bucket is empty. */
abstract class TieredBrokers extends SteppedBrokers {
  static final int RECORDS = 20;
  static final int SETTLE_MS = 20 * STEP_MS;

  final long startMs = System.currentTimeMillis();
  final MemoryBucket bucket = new MemoryBucket();
  final UploadContext uploads = new UploadContext(bucket, new Manifests(bucket, 0),
      new ObjectUploader(bucket, RateLimit.NONE), CheckpointGate.OPEN, RetentionHolds.NONE,
      new RemoteStatus(() -> nowMs), 1);
  TopicIdPartition id = new TopicIdPartition(new UUID(0, 1), 0);

  /** Creates a topic on brokers 1 and 2 whose committed records have expired locally and have idempotency keys. */
  @BeforeEach
  void createTopic() {
    id = new TopicIdPartition(log.create("orders", 1, 1, 2), 0);
    set(ConfigResource.topic("orders"), RemoteConfigs.LOCAL_RETENTION_MS, 1);
    set(ConfigResource.topic("orders"), TopicConfigs.MIN_INSYNC_REPLICAS, 1);
    IntStream.range(0, RECORDS).forEach(this::write);
    run(SETTLE_MS);
  }

  void enableTiering() {
    log.add(new RemoteRecord.Topic(id.topicId(), RemoteTopic.Kind.TIERED, log.end(), log.end(), List.of()));
    publish();
  }

  void upload(long start, long end) {
    if (log.image().remote().tiered(id) == null) {
      enableTiering();
    }
    commit(new RemoteLog(remote().generation(), "manifest", start, end, local(leader()).epochOf(end - 1), 1));
  }

  void commit(RemoteLog committed) {
    log.add(new RemoteRecord.Log(id.topicId(), 0, committed));
    publish();
  }

  void electUncleanly(int broker) {
    log.add(new PartitionChange(id.topicId(), 0, null, List.of(broker), null, null, null, null, broker,
        LeaderRecoveryState.RECOVERING, null));
    UncleanElections.recordOfPartition(log.image(), log.image().topic(id.topicId()).orElseThrow(), 0)
        .ifPresent(log::add);
    publish();
  }

  /** Lets an elected broker lead, although the bucket has no producer state. */
  void acceptLossOfProducers(int broker) {
    loadProducers(broker, null, true);
  }

  /** Lets an elected broker load the producer state, and report its recovery if it then leads. */
  void loadProducers(int broker, @Nullable Manifest adoptable, boolean lossAccepted) {
    ProducerLoad.run(replica(broker), uploads, () -> adoptable, lossAccepted);
    if (replica(broker).leads() && state(id.topicId(), 0).leaderRecoveryState() == LeaderRecoveryState.RECOVERING) {
      log.add(new PartitionChange(id.topicId(), 0, null, null, null, null, null, null, null,
          LeaderRecoveryState.RECOVERED, null));
      publish();
    }
  }

  RemoteLog remote() {
    return Objects.requireNonNull(log.image().remote().tiered(id));
  }

  int leader() {
    return state(id.topicId(), 0).leader();
  }

  LocalReplica replica(int broker) {
    return replica(broker, id.topicId(), 0);
  }

  PartitionLog local(int broker) {
    return replica(broker).log();
  }

  void retain(int broker) {
    broker(broker).manager.maintenance().runOnce();
  }

  WriteGuard.Key key(int number) {
    return new WriteGuard.Key(new UUID(5, number), startMs, 1, number, 0, 1, false);
  }

  CompletableFuture<GuardedOutcome> write(int number) {
    BatchBuilder batch = new BatchBuilder(0);
    batch.guard(key(number));
    batch.add(startMs - 3_600_000, null, new byte[100], List.of());
    return broker(leader()).manager.appendGuarded(id, batch.build(),
        new GuardOptions(GuardOptions.ANY_OFFSET, false, 1),
        60_000);
  }
}
