package io.ottla.broker.remote.upload;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.Batches;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogConfigs;
import io.ottla.broker.log.LogStore;
import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.Retention;
import io.ottla.broker.log.TransactionalLogs;
import io.ottla.broker.log.cleaner.Hold;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.broker.partition.LeaderOffsets;
import io.ottla.broker.remote.bucket.MemoryBucket;
import io.ottla.broker.remote.bucket.RateLimit;
import io.ottla.broker.remote.format.Manifest;
import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.broker.remote.format.RemoteObject;
import io.ottla.broker.remote.status.RemoteStatus;
import io.ottla.broker.remote.store.CheckpointGate;
import io.ottla.broker.remote.store.Manifests;
import io.ottla.broker.remote.store.ObjectUploader;
import io.ottla.broker.remote.store.RemoteCommits.Kind;
import io.ottla.broker.remote.store.RemoteCommits.Outcome;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.record.AbortedTransaction;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.Compression;
import io.ottla.common.record.TransactionMarker;
import io.ottla.common.wire.admin.CommitRemoteLogsRequest;
import io.ottla.common.wire.admin.CommitRemoteLogsRequest.Commit;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One tiered partition on two brokers with real logs and uploaders, a bucket in memory, and a model of the controller.
 * Replication is instantaneous, but the replicas roll their segments independently and see the metadata late.
 */
final class SimCluster {
  static final TopicIdPartition ID = new TopicIdPartition(new UUID(1, 2), 0);
  static final String DIRECTORY = ObjectKeys.directory("cluster", ID);
  static final long DELAY_MS = 60_000;
  static final long INTERVAL_MS = 1_000;
  static final long DAY_MS = Garbage.ORPHAN_AGE_MS;
  static final int SEGMENT_BYTES = 400;
  private static final LogConfig CONFIG = new LogConfig(SEGMENT_BYTES, 100, new AppendLimits(2_000, 1_000_000));

  enum Bug {
    NONE,
    CONTROLLER_ACCEPTS_DEPOSED_LEADERS,
    UNKNOWN_OUTCOME_COUNTS_AS_REJECTED,
    IMAGE_LACKS_THE_PREVIOUS_LEADERS_COMMITS,
    UPLOADS_PASS_THE_LAST_STABLE_OFFSET,
    RECOVERY_LEAVES_THE_LOG_VERIFIED,
    LEADER_APPENDS_BEFORE_THE_ADOPTION,
    SWEEP_IGNORES_UNREADABLE_MANIFESTS,
    NAMES_ARE_NOT_RANDOM
  }

  record State(int leader, int epoch, long generation, RemoteLog log, long recoveryEpoch) {}

  long nowMs = Batches.NOW;
  final MemoryBucket bucket = new MemoryBucket(() -> nowMs).pageSize(7);
  final RemoteStatus status = new RemoteStatus(() -> nowMs);
  final List<State> history = new ArrayList<>(List.of(new State(0, 1, 1, RemoteLog.none(1), 0)));
  /** Every batch that was ever appended, by base offset. */
  final NavigableMap<Long, byte[]> batches = new TreeMap<>();
  final List<AbortedTransaction> aborted = new ArrayList<>();
  final List<Broker> brokers;
  Tiering.Settings settings = new Tiering.Settings(false, 3_600_000, SEGMENT_BYTES, DELAY_MS, false);
  Hold hold = Hold.NONE;
  CheckpointGate gate = CheckpointGate.OPEN;
  Object schemas = 0;
  List<String> adoptedDirectories = List.of();
  long deletedGeneration = -1;
  boolean recovering;
  private final Bug bug;
  private final Random random;
  private final Map<Long, Long> openTransactions = new HashMap<>();
  private final Map<Long, Integer> sequences = new HashMap<>();
  private long markers;

  SimCluster(long seed, Bug bug) {
    this.bug = bug;
    this.random = new Random(seed);
    this.brokers = List.of(new Broker(0), new Broker(1));
  }

  State state() {
    return history.getLast();
  }

  RemoteLog remote() {
    return state().log();
  }

  Broker leader() {
    return brokers.get(state().leader());
  }

  long end() {
    return leader().log.logEndOffset();
  }

  void retain(long maxAgeMs, long maxBytes) {
    onAll(log -> log.updateConfig(LogConfigs.with(CONFIG, new Retention(maxAgeMs, maxBytes, DELAY_MS))));
  }

  private void onAll(Consumer<PartitionLog> action) {
    brokers.forEach(broker -> action.accept(broker.log));
  }

  /** Appends batches with two records each. */
  void produce(int count) {
    for (int i = 0; i < count; i++) {
      append(log -> log.appender().appendAsLeader(Batches.keyed(Compression.NONE, nowMs, "a=first", "b=second"),
          state().epoch(), nowMs));
    }
  }

  void produceInTransaction(long producer) {
    int sequence = sequences.merge(producer, 1, Integer::sum) - 1;
    openTransactions.putIfAbsent(producer, end());
    append(log -> log.appender().appendAsLeader(TransactionalLogs.batch(producer, 0, sequence, "t=1"), state().epoch(),
        nowMs));
  }

  void endTransaction(long producer, boolean commit) {
    Long first = openTransactions.remove(producer);
    if (first != null) {
      if (!commit) {
        aborted.add(new AbortedTransaction(producer, first, end(), 0));
      }
      TransactionMarker marker = new TransactionMarker(producer, (short) 0, 0, ++markers, commit);
      append(log -> log.appender().appendMarker(marker, state().epoch(), nowMs));
    }
  }

  private void append(Consumer<PartitionLog> append) {
    long offset = end();
    assertThat(batches).as("the offsets of acknowledged records").doesNotContainKey(offset);
    onAll(append);
    ByteBuffer batch = leader().log.reader().read(offset, 1, end()).readFully();
    byte[] bytes = new byte[batch.remaining()];
    batch.get(bytes);
    batches.put(offset, bytes);
    leader().highWatermark = end();
  }

  /** Elects a leader, which no broker knows until it applies the metadata. */
  void elect(int broker) {
    State old = state();
    start(new State(broker, old.epoch() + 1, old.generation(), old.log(), old.recoveryEpoch()));
  }

  private void start(State next) {
    history.add(next);
    if (end() < next.log().endOffset()) {
      onAll(log -> log.truncation().resetTo(next.log().endOffset()));
    }
    onAll(log -> log.startEpoch(next.epoch()));
    leader().highWatermark = end();
  }

  /** Continues from an earlier state of the metadata, as {@code ottla quorum recover} does. */
  void recoverQuorum(State copy) {
    State old = state();
    long generation = bug == Bug.RECOVERY_LEAVES_THE_LOG_VERIFIED ? old.generation() : old.generation() + 1;
    start(new State(copy.leader(), old.epoch() + 1_000, generation, copy.log(), old.recoveryEpoch() + 1));
    brokers.forEach(Broker::restart);
  }

  /** Recovers the quorum after the loss of both replicas, so that only the bucket has the records. */
  void recoverWithEmptyDisks(State copy) {
    onAll(log -> log.truncation().resetTo(0));
    sequences.clear(); // the logs have forgotten their producers
    recoverQuorum(copy);
  }

  void acceptLoss() {
    settings = new Tiering.Settings(settings.copyDisabled(), settings.flushMs(), settings.objectBytes(),
        settings.deleteDelayMs(), true);
  }

  /** Models the check that {@code LocalReplica} makes before an append. */
  boolean acceptsAppends() {
    return remote().generation() == state().generation() || settings.lossAccepted()
        || bug == Bug.LEADER_APPENDS_BEFORE_THE_ADOPTION;
  }

  void setRemote(RemoteLog log) {
    State old = state();
    history.add(new State(old.leader(), old.epoch(), old.generation(), log, old.recoveryEpoch()));
  }

  Outcome decide(Commit commit) {
    RemoteLog old = remote();
    boolean lax = bug == Bug.CONTROLLER_ACCEPTS_DEPOSED_LEADERS;
    Outcome rejected = new Outcome(Kind.REJECTED, "");
    if ((!lax && commit.leaderEpoch() != state().epoch()) || commit.log().generation() != state().generation()) {
      return rejected;
    }
    if (commit.type() == CommitRemoteLogsRequest.Type.START
        || Objects.equals(old.manifest(), commit.log().manifest())) {
      setRemote(old.startingAt(commit.log().startOffset()));
    } else if (lax || Objects.equals(old.manifest(), commit.previousManifest())) {
      setRemote(commit.log().startingAt(old.startOffset()));
      if (old.generation() != state().generation() && !commit.log().isEmpty()) {
        elect(state().leader());
      }
    } else {
      return rejected;
    }
    return Outcome.COMMITTED;
  }

  /** Runs all brokers without faults until no work is due. */
  void settle() {
    for (Broker broker : brokers) {
      broker.applyMetadata();
      for (Commit commit = broker.uploader.prepare(); commit != null; commit = broker.uploader.prepare()) {
        broker.receive(decide(commit));
      }
      for (boolean more = true; more;) {
        more = broker.uploader.collectGarbage();
      }
    }
  }

  /** Uploads all stable records. */
  void sync() {
    leader().uploader.request(end());
    settle();
  }

  void pass(long ms) {
    nowMs += ms;
    settle();
  }

  void passSweep() {
    if (bug == Bug.SWEEP_IGNORES_UNREADABLE_MANIFESTS) {
      detachedManifests().stream().filter(key -> inspector().load(key).bytes() == 0).forEach(bucket::remove);
    }
    pass(DELAY_MS);
    pass(DAY_MS + 1);
    pass(DELAY_MS);
  }

  /** Returns a reader without a cache, whose requests neither fail nor count. */
  Manifests inspector() {
    MemoryBucket copy = new MemoryBucket();
    bucket.keys().forEach(key -> copy.store(key, bucket.bytes(key)));
    return new Manifests(copy, 0);
  }

  List<RemoteObject> objects() {
    Manifests manifests = inspector();
    List<RemoteObject> objects = new ArrayList<>();
    if (remote().manifest() != null) {
      manifests.objects(manifests.load(remote().manifest()), 0).forEach(objects::add);
    }
    return objects;
  }

  Set<String> committedKeys() {
    Set<String> keys = new TreeSet<>();
    if (remote().manifest() != null) {
      keys.add(remote().manifest());
      inspector().load(remote().manifest()).pages().forEach(page -> keys.add(page.key()));
      objects().forEach(object -> keys.addAll(List.of(object.key(), object.metaKey())));
      objects().reversed().stream().limit(1).forEach(last -> keys.add(last.producersKey()));
    }
    return keys;
  }

  List<String> detachedManifests() {
    return bucket.keys().stream().filter(key -> key.contains("detached-manifest")).toList();
  }

  long bytesFrom(long offset) {
    return batches.tailMap(Objects.requireNonNullElse(batches.floorKey(offset), 0L)).values().stream()
        .mapToLong(batch -> batch.length).sum();
  }

  /** Checks that a manifest's objects have exactly the log's batches and aborted transactions. */
  void verify(Manifests manifests, Manifest manifest) {
    manifests.verify(manifest);
    for (RemoteObject object : manifests.objects(manifest, 0)) {
      ByteArrayOutputStream expected = new ByteArrayOutputStream();
      batches.subMap(batches.floorKey(object.baseOffset()), object.endOffset()).values().forEach(expected::writeBytes);
      assertThat(bucket.bytes(object.key())).as(object.key()).isEqualTo(expected.toByteArray());
      assertThat(manifests.meta(object).aborted(object.baseOffset(), object.endOffset()).stream()
          .map(AbortedTransaction::lastOffset).toList()).as("the aborts of %s", object.key())
          .isEqualTo(aborted.stream()
              .filter(one -> one.firstOffset() < object.endOffset() && one.lastOffset() >= object.baseOffset())
              .map(AbortedTransaction::lastOffset).toList());
    }
  }

  final class Broker implements Cluster {
    final PartitionLog log;
    final Semaphore capacity = new Semaphore(1_000);
    PartitionUploader uploader;
    boolean fenced;
    /** The replica applies the metadata before the broker publishes the image. */
    State role = state();
    State image = state();
    private final int number;
    private long highWatermark;

    private Broker(int number) {
      this.number = number;
      LogStore store = new LogStore(new MemoryDisk(), CONFIG);
      store.start();
      log = store.create(new PartitionMetadata(ID, "orders", new UUID(3, number)));
      log.startEpoch(1);
      uploader = newUploader();
    }

    private PartitionUploader newUploader() {
      UploadContext context = new UploadContext(bucket, new Manifests(bucket, 4_000, 3),
          new ObjectUploader(bucket, RateLimit.NONE, 128), index -> gate.await(index), _ -> _ -> hold, status,
          INTERVAL_MS);
      return new PartitionUploader(ID, context, this, this::leadership, capacity);
    }

    void restart() {
      applyMetadata();
      capacity.release(1_000 - capacity.availablePermits());
      uploader = newUploader();
    }

    void applyMetadata() {
      role = state();
      image = state();
    }

    void receive(Outcome outcome) {
      if (outcome.kind() != Kind.UNKNOWN) {
        applyMetadata();
      }
      uploader.finish(bug == Bug.UNKNOWN_OUTCOME_COUNTS_AS_REJECTED && outcome.kind() == Kind.UNKNOWN
          ? new Outcome(Kind.REJECTED, "")
          : outcome);
    }

    /** Deletes as many local records as the committed metadata allows. */
    void retainLocally() {
      if (!recovering && role.log().generation() == role.generation()) {
        log.deletion().raiseLogStart(role.log().endOffset(), log.logEndOffset());
      }
    }

    private @Nullable Leader leadership() {
      long stable =
          bug == Bug.UPLOADS_PASS_THE_LAST_STABLE_OFFSET ? highWatermark : log.lastStableOffset(highWatermark);
      return role.leader() != number ? null
          : new Leader(log, new LeaderOffsets(role.epoch(), log.logStartOffset(), highWatermark, stable,
              brokers.get(1 - number).log.logStartOffset()), (_, end) -> {
                fenced = end == log.logEndOffset();
                return fenced;
              }, Runnable::run);
    }

    @Override
    public String id() {
      return "cluster";
    }

    @Override
    public Tiering tiering(TopicIdPartition partition) {
      int epoch = bug == Bug.IMAGE_LACKS_THE_PREVIOUS_LEADERS_COMMITS ? role.epoch() : image.epoch();
      return new Tiering(history.size(), epoch, image.generation(), image.log(), deletedGeneration, adoptedDirectories,
          schemas, settings);
    }

    @Override
    public long recoveryEpoch() {
      return image.recoveryEpoch();
    }

    @Override
    public boolean allowsDeletion() {
      return !recovering;
    }

    @Override
    public boolean catchUp() {
      applyMetadata();
      return true;
    }

    @Override
    public long monotonicMs() {
      return nowMs;
    }

    @Override
    public long earliestMs() {
      return nowMs;
    }

    @Override
    public long recordTimeMs() {
      return nowMs;
    }

    @Override
    public long random() {
      return bug == Bug.NAMES_ARE_NOT_RANDOM ? 0 : random.nextLong();
    }
  }
}
