package io.ottla.broker.remote.copy;

import io.ottla.broker.partition.CompactedReplicas;
import io.ottla.broker.partition.CopyLeader;
import io.ottla.broker.remote.bucket.MemoryBucket;
import io.ottla.broker.remote.bucket.RateLimit;
import io.ottla.broker.remote.bucket.TransferMemory;
import io.ottla.broker.remote.format.Manifest;
import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.broker.remote.status.RemoteStatus;
import io.ottla.broker.remote.store.CheckpointGate;
import io.ottla.broker.remote.store.Manifests;
import io.ottla.broker.remote.store.RemoteCommits.Kind;
import io.ottla.broker.remote.store.RemoteCommits.Outcome;
import io.ottla.common.metadata.MetadataRecord.RemoteRecord;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.remote.RemoteOrigin;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.wire.admin.CommitRemoteLogsRequest;
import io.ottla.common.wire.admin.CommitRemoteLogsRequest.Commit;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** One cluster with a copied partition, whose steps run on the test's thread. */
final class CopiedPartition implements Steps {
  static final long INTERVAL_MS = 30_000;
  static final long DELETE_DELAY_MS = 60_000;
  private static final int FULL_BYTES = 1_000;
  private static final int PAGE_OBJECTS = 5;

  final CompactedReplicas replicas = new CompactedReplicas();
  final MemoryBucket bucket;
  final RemoteStatus status = new RemoteStatus(() -> this.nowMs);
  /** Less than one object, so that a nested transfer would block. */
  final TransferMemory memory = new TransferMemory(FULL_BYTES);
  final CopyServices services;
  long nowMs;
  Runnable beforeStep = () -> {};
  Function<Commit, Outcome> network = this::decide;
  CheckpointGate gate = CheckpointGate.OPEN;
  private final String clusterId;
  private PartitionCopy copy;
  private int epoch;

  CopiedPartition() {
    this("source", new MemoryBucket(), List.of());
  }

  private CopiedPartition(String clusterId, MemoryBucket bucket, List<RemoteOrigin> origins) {
    this.clusterId = clusterId;
    this.bucket = bucket;
    services = new CopyServices(new CopyObjects(bucket, new Manifests(bucket, 0, PAGE_OBJECTS), RateLimit.NONE,
        RateLimit.NONE, memory, status, FULL_BYTES), commit -> network.apply(commit), index -> gate.await(index),
        () -> nowMs, () -> nowMs, new Random(1)::nextLong, INTERVAL_MS);
    replicas.change(new RemoteRecord.Topic(replicas.id().topicId(), RemoteTopic.Kind.COPY, 1, 1, origins));
    replicas.replicate();
    copy = newCopy();
  }

  /** Returns a new cluster that must still download this cluster's committed copy. */
  CopiedPartition restored(RemoteOrigin... between) {
    CopiedPartition target = new CopiedPartition("target", bucket,
        Stream.concat(Stream.of(between), Stream.of(new RemoteOrigin(clusterId, replicas.id().topicId()))).toList());
    target.replicas.change(new RemoteRecord.Download(target.replicas.id().topicId(), 0, view().log()));
    return target;
  }

  CopyView view() {
    return Objects.requireNonNull(CopyView.of(replicas.image(), replicas.id()));
  }

  PartitionCopy newCopy() {
    CopyLeader leader = replicas.leader();
    epoch = leader.epoch();
    return new PartitionCopy(leader, clusterId, this::view, services, this);
  }

  /** Returns the state of the current leader. */
  PartitionCopy copy() {
    copy = epoch == replicas.leader().epoch() ? copy : newCopy();
    return copy;
  }

  void sync() {
    copy().refresh(true);
  }

  void download() {
    new CopyDownload(replicas.leader(), clusterId, Objects.requireNonNull(view().download()), services, this)
        .run(view().generation());
  }

  void sweepAfter(long ms) {
    copy().sweep();
    nowMs += ms;
    for (boolean more = true; more;) {
      more = copy().sweep();
    }
  }

  /** Decides like the controller. */
  Outcome decide(Commit commit) {
    if (commit.leaderEpoch() != replicas.leader().epoch() || commit.log().generation() != view().generation()) {
      return new Outcome(Kind.REJECTED, "The leader is fenced.");
    }
    if (commit.type() == CommitRemoteLogsRequest.Type.DOWNLOADED) {
      replicas.change(new RemoteRecord.Download(commit.topicId(), 0, null));
    } else if (Objects.equals(commit.previousManifest(), view().log().manifest())) {
      replicas.change(new RemoteRecord.Log(commit.topicId(), 0, commit.log()));
    } else {
      return new Outcome(Kind.REJECTED, "The manifest has changed.");
    }
    return Outcome.COMMITTED;
  }

  String directory() {
    return ObjectKeys.copyDirectory(clusterId, replicas.id());
  }

  /** Returns a reader of the bucket's current content, which causes no requests and meets no faults. */
  Manifests inspector() {
    MemoryBucket clone = new MemoryBucket();
    bucket.keys().forEach(key -> clone.store(key, bucket.bytes(key)));
    return new Manifests(clone, 0);
  }

  /** Returns the records of the committed copy, which must be complete. */
  NavigableMap<Long, String> copied() {
    RemoteLog log = view().log();
    return log.manifest() == null ? new TreeMap<>() : recordsOf(log.manifest());
  }

  NavigableMap<Long, String> recordsOf(String manifestKey) {
    Manifests manifests = inspector();
    Manifest manifest = manifests.load(manifestKey);
    manifests.verify(manifest);
    NavigableMap<Long, String> records = new TreeMap<>();
    manifests.objects(manifest, 0).forEach(object -> RecordBatches
        .records(ByteBuffer.wrap(bucket.bytes(object.key())), manifest.startOffset(), manifest.endOffset())
        .forEach(record -> records.put(record.offset(), text(Objects.requireNonNull(record.key()))
            + (record.value() == null ? "" : "=" + text(record.value())))));
    return records;
  }

  /** Returns the content of all objects as one text. */
  String everything() {
    return String.join("", bucket.keys().stream().map(key -> text(bucket.bytes(key))).toList());
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  /** Returns the table that a consumer builds from {@code key=value} records and tombstones. */
  static Map<String, String> table(Collection<String> records) {
    Map<String, String> table = new TreeMap<>();
    for (String record : records) {
      int sign = record.indexOf('=');
      if (sign < 0) {
        table.remove(record);
      } else {
        table.put(record.substring(0, sign), record.substring(sign + 1));
      }
    }
    return table;
  }

  /** Writes one batch for each of several new keys. About six of them fill an object. */
  void fill(String prefix, int keys) {
    for (int i = 0; i < keys; i++) {
      replicas.write(prefix + i + "=" + "x".repeat(100));
    }
  }

  /** Runs an action before the step with the given number, counted from the next step, which has the number 1. */
  void beforeStep(int number, Runnable action) {
    int[] steps = {0};
    beforeStep = () -> {
      if (++steps[0] == number) {
        action.run();
      }
    };
  }

  @Override
  public void run(Runnable step) {
    beforeStep.run();
    step.run();
  }

  @Override
  public void pause() {
    nowMs += 10;
    replicas.replicate();
  }
}
