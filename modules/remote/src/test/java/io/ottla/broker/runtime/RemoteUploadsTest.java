package io.ottla.broker.runtime;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.catalog.FixedView;
import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.lifecycle.ControllerCalls;
import io.ottla.broker.log.Batches;
import io.ottla.broker.partition.RetentionHolds;
import io.ottla.broker.remote.bucket.BucketException.Reason;
import io.ottla.broker.remote.bucket.MemoryBucket;
import io.ottla.broker.remote.bucket.RateLimit;
import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.broker.remote.status.RemoteStatus;
import io.ottla.broker.remote.store.CheckpointGate;
import io.ottla.broker.remote.store.Manifests;
import io.ottla.broker.remote.store.ObjectUploader;
import io.ottla.broker.remote.store.RemoteCommits;
import io.ottla.broker.remote.upload.RemoteUploads;
import io.ottla.broker.remote.upload.UploadContext;
import io.ottla.broker.remote.upload.UploadedTopics;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.LeaderRecoveryState;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.RemoteRecord;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.remote.RemoteOrigin;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.metadata.settings.RemoteConfigs;
import io.ottla.common.random.SecureRandomSource;
import io.ottla.common.wire.admin.CommitRemoteLogsRequest;
import io.ottla.common.wire.admin.CommitRemoteLogsResponse;
import io.ottla.common.wire.admin.FinishRemoteDeletionRequest;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The threads that run a broker's uploads and deletions. The test's controller accepts every commit. */
@Timeout(60)
@Tag("always")
class RemoteUploadsTest extends SteppedBrokers {
  private static final Duration LONG = Duration.ofSeconds(50);
  private static final long MINUTE_MS = 60_000;

  private final AtomicLong clockMs = new AtomicLong(System.currentTimeMillis());
  private final MemoryBucket bucket = new MemoryBucket();
  private final RemoteStatus status = new RemoteStatus(clockMs::get);
  private final List<Integer> requestSizes = new CopyOnWriteArrayList<>();
  private final AtomicLong clockReadings = new AtomicLong();
  private volatile MetadataImage image = MetadataImage.EMPTY;
  private volatile Runnable beforeCommit = () -> {};
  private final BrokerView view = new FixedView(1, 1, MetadataImage.EMPTY) {
    @Override
    public MetadataImage image() {
      return image;
    }

    @Override
    public long recordTimeMs() {
      return clockMs.get();
    }
  };
  private final ControllerCalls controller = (ControllerCalls) Proxy.newProxyInstance(getClass().getClassLoader(),
      new Class<?>[] {ControllerCalls.class}, (_, _, arguments) -> administer(arguments[0]));
  private final RemoteUploads uploads = uploads(5);

  private RemoteUploads uploads(long intervalMs) {
    return new RemoteUploads(
        new UploadContext(bucket, new Manifests(bucket, 1 << 20), new ObjectUploader(bucket, RateLimit.NONE),
            CheckpointGate.OPEN, RetentionHolds.NONE, status, intervalMs),
        view, this::now, new SecureRandomSource(), () -> broker(1).manager.hosted(),
        new RemoteCommits(view, () -> controller), () -> controller);
  }

  @AfterEach
  void stopUploads() {
    uploads.close();
  }

  private Now now() {
    clockReadings.incrementAndGet();
    return new Now(clockMs.get(), clockMs.get());
  }

  private @Nullable Object administer(Object request) {
    if (request instanceof FinishRemoteDeletionRequest finish) {
      change(new RemoteRecord.FinishDeletion(finish.topicId()));
      return null;
    }
    List<CommitRemoteLogsRequest.Commit> commits = ((CommitRemoteLogsRequest) request).commits();
    beforeCommit.run();
    requestSizes.add(commits.size());
    change(commits.stream().map(commit -> new RemoteRecord.Log(commit.topicId(), commit.partition(), commit.log()))
        .toArray(MetadataRecord[]::new));
    return new CommitRemoteLogsResponse(Collections.nCopies(commits.size(), CommitRemoteLogsResponse.Result.ACCEPTED),
        image.index());
  }

  private synchronized void change(MetadataRecord... records) {
    log.add(records);
    publish();
    image = log.image();
  }

  private UUID tiered(int partitions, RemoteOrigin... origins) {
    UUID topic = topic(partitions, 2, 1);
    change(new RemoteRecord.Topic(topic, RemoteTopic.Kind.TIERED, 2, 2, List.of(origins)));
    return topic;
  }

  /** Returns a topic whose first partition awaits its adoption. */
  private UUID unverified(int partitions) {
    UUID topic = tiered(partitions);
    change(new RemoteRecord.Topic(topic, RemoteTopic.Kind.TIERED, 3, 2, List.of()),
        new MetadataRecord.PartitionChange(topic, 0, null, null, null, null, null, null, 1, null, null));
    return topic;
  }

  private long remoteEnd(UUID topic, int partition) {
    return requireNonNull(image.remote().tiered(new TopicIdPartition(topic, partition))).endOffset();
  }

  private static void await(BooleanSupplier condition) {
    while (!condition.getAsBoolean() && !Thread.currentThread().isInterrupted()) {
      Thread.yield();
    }
  }

  /** Waits until the checks that start after this call have had time to run. */
  private void awaitChecks() {
    long readings = clockReadings.get();
    await(() -> clockReadings.get() > readings + 50);
  }

  @Test
  void aSyncUploadsAllPartitionsWithFewRequestsToTheController() {
    UUID topic = tiered(30);
    beforeCommit = () -> await(() -> bucket.keys().size() >= 120);
    uploads.sync(LONG);
    for (int partition = 0; partition < 30; partition++) {
      assertThat(remoteEnd(topic, partition)).isEqualTo(replica(1, topic, partition).highWatermark()).isPositive();
    }
    assertThat(requestSizes).hasSizeLessThan(8);
  }

  /** Aiven #820: an upload hung, and the disk filled unnoticed. */
  @Test
  void aHungUploadBlocksNoOtherPartitionAndItsLagGrows() {
    UUID topic = tiered(8);
    change(new MetadataRecord.ConfigRecord(ConfigResource.topic(image.topic(topic).orElseThrow().name()),
        RemoteConfigs.FLUSH_MS, "1"));
    try (var _ = bucket.hang(request -> request.key().contains("/0/"))) {
      uploads.start();
      await(() -> List.of(1, 2, 3, 4, 5, 6, 7).stream().allMatch(partition -> remoteEnd(topic, partition) > 0));
      awaitChecks();
      clockMs.addAndGet(MINUTE_MS);
      await(() -> status.uploadLagMs() == MINUTE_MS);
      assertThat(remoteEnd(topic, 0)).isZero();
    }
    await(() -> remoteEnd(topic, 0) > 0 && status.uploadLagMs() == 0);
  }

  @Test
  void aFailedSyncNamesThePartitionAndTheCause() {
    UUID topic = tiered(1);
    TopicIdPartition id = new TopicIdPartition(topic, 0);
    try (var _ = bucket.fail(Reason.DENIED, _ -> true)) {
      Thread timeout = Thread.startVirtualThread(() -> {
        await(() -> status.partitions().values().stream().anyMatch(progress -> progress.failure() != null));
        clockMs.addAndGet(LONG.toMillis());
      });
      assertThatThrownBy(() -> uploads.sync(LONG)).hasMessageStartingWith("The broker has not uploaded 1 of")
          .hasMessageContainingAll(image.topic(topic).orElseThrow().name() + "-0", "Injected failure");
      await(() -> !timeout.isAlive());
    }
    uploads.start();
    uploads.sync(LONG);
    await(() -> requireNonNull(status.partitions().get(id)).failure() == null);
  }

  @Test
  void anAdoptionStartsAndIsRetriedBeforeTheRegularCheckAndTheStatusExplainsTheRejectedWrites() {
    UUID topic = unverified(2);
    TopicIdPartition id = new TopicIdPartition(topic, 0);
    change(new RemoteRecord.Log(topic, 1, RemoteLog.none(3)));
    try (RemoteUploads hourly = uploads(60 * MINUTE_MS)) {
      try (var _ = bucket.fail(Reason.UNAVAILABLE, _ -> true)) {
        hourly.start();
        await(() -> status.partitions().values().stream().anyMatch(progress -> progress.failure() != null));
        assertThat(replica(1, topic, 0).awaitsAdoption()).isTrue();
        assertThat(requireNonNull(requireNonNull(status.partitions().get(id)).failure()).message())
            .contains("rejects writes", "Injected failure", RemoteConfigs.ACCEPT_LOSS);
      }
      clockMs.addAndGet(1_000);
      await(() -> requireNonNull(image.remote().topic(topic)).isVerified(0));
      assertThat(replica(1, topic, 0).awaitsAdoption()).isFalse();
      assertThat(status.partitions()).as("the poll skips the verified partition").containsOnlyKeys(id);
    }
  }

  @Test
  void anUncleanLeaderRetriesTheLoadOfTheUploadedProducerStateAndTheStatusExplainsTheWait() {
    UUID topic = tiered(1);
    TopicIdPartition id = new TopicIdPartition(topic, 0);
    ByteBuffer batch = Batches.produced(clockMs.get(), 7, 0, 0, "v");
    broker(1).manager.append(id, batch.duplicate(), -1, MINUTE_MS).join();
    uploads.sync(LONG);
    uploads.close();
    replica(1, topic, 0).lock().run(() -> replica(1, topic, 0).log().truncation().resetTo(0));
    change(new MetadataRecord.PartitionChange(topic, 0, null, null, null, null, null, null, 1,
        LeaderRecoveryState.RECOVERING, null));
    try (RemoteUploads hourly = uploads(60 * MINUTE_MS)) {
      try (var _ = bucket.fail(Reason.UNAVAILABLE, _ -> true)) {
        hourly.start();
        await(() -> status.partitions().values().stream().anyMatch(progress -> progress.failure() != null));
        assertThat(requireNonNull(requireNonNull(status.partitions().get(id)).failure()).message())
            .contains("producer state", "Injected failure", RemoteConfigs.ACCEPT_LOSS);
      }
      clockMs.addAndGet(1_000);
      await(() -> replica(1, topic, 0).leads() && requireNonNull(status.partitions().get(id)).failure() == null);
    }
    assertThat(requireNonNull(replica(1, topic, 0).log().appender().duplicateOf(batch)).firstOffset()).isEqualTo(2);
  }

  @Test
  void aFailingSweepBacksOffUpToAnHourAndStaysInTheStatus() {
    tiered(1);
    uploads.start();
    uploads.sync(LONG);
    AtomicLong attempts = new AtomicLong();
    try (var _ = bucket.fail(Reason.DENIED, _ -> attempts.incrementAndGet() > 0)) {
      clockMs.addAndGet(24 * 60 * MINUTE_MS);
      await(() -> status.failure(RemoteStatus.Activity.DELETE) != null);
      long failedMs = clockMs.addAndGet(120 * MINUTE_MS);
      await(() -> requireNonNull(status.failure(RemoteStatus.Activity.DELETE)).timeMs() == failedMs);
      awaitChecks();
      long before = attempts.get();
      clockMs.addAndGet(59 * MINUTE_MS);
      awaitChecks();
      assertThat(attempts).hasValue(before);
      assertThat(status.failure(RemoteStatus.Activity.DELETE)).isNotNull();
    }
    clockMs.addAndGet(MINUTE_MS);
    await(() -> status.failure(RemoteStatus.Activity.DELETE) == null);
  }

  @Test
  void aFailingAdoptionBacksOffExponentiallyUpToALimit() {
    UUID topic = unverified(1);
    AtomicLong attempts = new AtomicLong();
    TopicIdPartition id = new TopicIdPartition(topic, 0);
    try (var _ = bucket.fail(Reason.UNAVAILABLE, _ -> attempts.incrementAndGet() > 0)) {
      uploads.start();
      long expected = 0;
      for (long backoffMs : List.of(1_000L, 2_000L, 4_000L, 8_000L, 16_000L, 30_000L, 30_000L)) {
        long attempt = ++expected;
        await(() -> failedAt(id, clockMs.get()));
        clockMs.addAndGet(backoffMs / 2);
        awaitChecks();
        assertThat(attempts).hasValue(attempt);
        clockMs.addAndGet(backoffMs / 2);
      }
      await(() -> failedAt(id, clockMs.get()));
    }
    clockMs.addAndGet(30_000);
    await(() -> requireNonNull(image.remote().topic(topic)).isVerified(0));
  }

  private boolean failedAt(TopicIdPartition id, long timeMs) {
    RemoteStatus.Progress progress = status.partitions().get(id);
    return progress != null && progress.failure() != null && progress.failure().timeMs() == timeMs;
  }

  @Test
  void onlyManifestsThatTheMetadataDoesNotAccountForShowLostTiering() {
    UUID lost = topic(2, 2, 1);
    UUID stillTiered = tiered(1);
    UUID disabled = tiered(1);
    UUID enabledAgain = tiered(1);
    UUID copied = topic(1, 2, 1);
    change(new RemoteRecord.Disable(disabled), new RemoteRecord.Disable(enabledAgain));
    List.of(stillTiered, disabled, enabledAgain, new UUID(9, 9)).forEach(topic -> storeManifest(topic, 0, "", 2));
    storeManifest(enabledAgain, 0, "", 50);
    storeManifest(lost, 1, "", 40);
    storeManifest(copied, 0, "copy/", 40);
    UploadedTopics check = new UploadedTopics(bucket);
    assertThat(check.uploadedTopics(MetadataLog.CLUSTER, image)).isEqualTo(Map.of(lost, 40L, enabledAgain, 50L));
    try (var _ = bucket.fail(Reason.UNAVAILABLE, _ -> true)) {
      assertThat(check.uploadedTopics(MetadataLog.CLUSTER, image)).isNull();
    }
  }

  private void storeManifest(UUID topic, int partition, String subdirectory, long generation) {
    String directory = ObjectKeys.directory(MetadataLog.CLUSTER, new TopicIdPartition(topic, partition));
    bucket.store(ObjectKeys.manifest(directory + subdirectory, 0, 0, generation, 0), new byte[1]);
  }

  @Test
  void aDeletionWaitsForTheDelayAndARecoveryAndSparesLaterGenerationsAndUnadoptedOrigins() {
    RemoteOrigin adopted = new RemoteOrigin("lost", new UUID(8, 1));
    RemoteOrigin running = new RemoteOrigin("running", new UUID(8, 2));
    UUID topic = tiered(1, adopted, running);
    uploads.sync(LONG);
    TopicIdPartition id = new TopicIdPartition(topic, 0);
    List<String> spared = List.of(ObjectKeys.log(ObjectKeys.directory(MetadataLog.CLUSTER, id), 0, 0, 3, 0),
        ObjectKeys.log(ObjectKeys.directory("running", new TopicIdPartition(running.topicId(), 0)), 0, 0, 1, 0));
    spared.forEach(key -> bucket.store(key, new byte[1]));
    bucket.store(ObjectKeys.log(ObjectKeys.copyDirectory(MetadataLog.CLUSTER, id), 0, 0, 1, 0), new byte[1]);
    bucket.store(ObjectKeys.log(ObjectKeys.directory("lost", new TopicIdPartition(adopted.topicId(), 0)), 0, 0, 99, 0),
        new byte[1]);
    List<String> all = bucket.keys();
    change(new RemoteRecord.Disable(topic), new RemoteRecord.Adoption("lost"));
    // The active brokers divide the deletions among themselves.
    RemoteUploads other = new RemoteUploads(
        new UploadContext(bucket, new Manifests(bucket, 0), new ObjectUploader(bucket, RateLimit.NONE),
            CheckpointGate.OPEN, RetentionHolds.NONE, status, 5),
        new FixedView(1 + Math.floorMod(topic.hashCode(), 3), 1, image) {
          @Override
          public MetadataImage image() {
            return image;
          }
        }, this::now, new SecureRandomSource(), List::of, new RemoteCommits(view, () -> controller), () -> controller);
    try (other) {
      other.start();
      awaitChecks();
      assertThat(bucket.keys()).isEqualTo(all);
      change(QuorumRecovery.recordsOfStart(1).toArray(MetadataRecord[]::new));
      awaitChecks();
      clockMs.addAndGet(MINUTE_MS);
      awaitChecks();
      assertThat(bucket.keys()).isEqualTo(all);
      change(QuorumRecovery.recordOfFinish());
      await(() -> image.remote().deletions().isEmpty());
    }
    assertThat(bucket.keys()).containsExactlyInAnyOrderElementsOf(spared);
  }
}
