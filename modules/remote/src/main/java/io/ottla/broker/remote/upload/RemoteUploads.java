package io.ottla.broker.remote.upload;

import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.lifecycle.ControllerCalls;
import io.ottla.broker.log.LogClosedException;
import io.ottla.broker.log.LogFailedException;
import io.ottla.broker.log.SliceGoneException;
import io.ottla.broker.partition.LeaderOffsets;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.remote.bucket.DeletionBackoff;
import io.ottla.broker.remote.bucket.TransferWorkers;
import io.ottla.broker.remote.status.RemoteStatus;
import io.ottla.broker.remote.status.RemoteStatus.Activity;
import io.ottla.broker.remote.status.RemoteTask;
import io.ottla.broker.remote.store.RemoteCommits;
import io.ottla.broker.remote.store.RemoteCommits.Kind;
import io.ottla.broker.remote.store.RemoteCommits.Outcome;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.settings.RemoteConfigs;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.random.RandomSource;
import io.ottla.common.wire.admin.CommitRemoteLogsRequest.Commit;
import io.ottla.formats.Backoff;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link PartitionUploader}s of a broker on a small thread pool. A partition holds a worker for one step, and
 * none while it waits for its commit, so a slow partition does not block the others. Workers are never interrupted,
 * because they read log files.
 */
public final class RemoteUploads implements RemoteTask, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RemoteUploads.class);
  private static final int MIN_WORKERS = 4;
  /** The share of this much heap for transfers holds two uploads, so the uploads leave memory for copies. */
  private static final long HEAP_BYTES_PER_WORKER = 256L << 20;
  private static final int MAX_GARBAGE_KEYS = 20_000;
  private static final long ADOPTION_POLL_MS = 1_000;
  private static final Backoff ADOPTION_BACKOFF = new Backoff(ADOPTION_POLL_MS, 30_000);
  private static final long SYNC_POLL_MS = 20;
  private static final long SYNC_RETRY_MS = 500;
  private static final String WRITES_REJECTED = "The leader rejects writes until its log is verified, unless you set "
      + RemoteConfigs.ACCEPT_LOSS + "=true, which can lose uploaded records. ";
  private static final String REQUESTS_REJECTED = "The leader rejects requests until it has loaded the producer state, "
      + "unless you set " + RemoteConfigs.ACCEPT_LOSS + "=true, which can duplicate retried records. ";

  private final UploadContext context;
  private final BrokerView view;
  private final Cluster cluster;
  private final Supplier<Collection<LocalReplica>> replicas;
  private final RemoteCommits commits;
  private final TopicDeletions deletions;
  private final AtomicBoolean deleting = new AtomicBoolean();
  private final Semaphore garbageCapacity = new Semaphore(MAX_GARBAGE_KEYS);
  private final Map<TopicIdPartition, Task> tasks = new ConcurrentHashMap<>();
  private final ScheduledThreadPoolExecutor timer = NodeThreads.timer("ottla-upload-timer");
  private final TransferWorkers workers = new TransferWorkers("ottla-upload",
      workerCount(Runtime.getRuntime().maxMemory(), Runtime.getRuntime().availableProcessors()));
  private volatile boolean closed;

  public RemoteUploads(UploadContext context, BrokerView view, Supplier<Now> clock, RandomSource random,
      Supplier<Collection<LocalReplica>> replicas, RemoteCommits commits, Supplier<ControllerCalls> controllers) {
    this.context = context;
    this.view = view;
    this.cluster = new BrokerCluster(view, clock, random);
    this.replicas = replicas;
    this.commits = commits;
    this.deletions = new TopicDeletions(view, cluster, context, request -> controllers.get().administer(request, null));
  }

  /** Uploads encrypt and checksum their bytes, so a large machine leaves half of its CPUs to the clients. */
  static int workerCount(long heapBytes, int cpus) {
    return (int) Math.max(MIN_WORKERS, Math.min(heapBytes / HEAP_BYTES_PER_WORKER, cpus / 2));
  }

  public void start() {
    var _ =
        timer.scheduleWithFixedDelay(this::check, context.intervalMs(), context.intervalMs(), TimeUnit.MILLISECONDS);
    var _ = timer.scheduleWithFixedDelay(this::checkAdoptions, ADOPTION_POLL_MS, ADOPTION_POLL_MS,
        TimeUnit.MILLISECONDS);
    var _ = timer.scheduleWithFixedDelay(workers::replaceBlockedThreads, 1, 1, TimeUnit.SECONDS);
  }

  /** Starts or retries an adoption or a {@link ProducerLoad} before the next regular check, because clients wait. */
  private synchronized void checkAdoptions() {
    if (!closed && !view.clusterId().isEmpty()) {
      replicas.get().stream().filter(replica -> replica.awaitsAdoption() || replica.awaitingProducers() != null)
          .forEach(replica -> taskOf(replica).check());
    }
  }

  private static boolean isElected(LocalReplica replica) {
    return (replica.leads() || replica.awaitingProducers() != null) && replica.remote() != null;
  }

  private Task taskOf(LocalReplica replica) {
    Task task = tasks.computeIfAbsent(replica.id(), _ -> new Task(replica));
    task.replica = replica;
    return task;
  }

  /** Schedules each tiered partition that this broker leads or still has work for, and the pending deletions. */
  private synchronized void check() {
    if (closed || view.clusterId().isEmpty()) {
      return;
    }
    for (LocalReplica replica : replicas.get()) {
      if (isElected(replica)) {
        taskOf(replica);
      }
    }
    tasks.values().removeIf(task -> !task.check());
    if (!view.image().remote().deletions().isEmpty() && deleting.compareAndSet(false, true)) {
      workers.execute(this::deleteTopics);
    }
  }

  private void deleteTopics() {
    if (!closed && deletions.step()) {
      workers.execute(this::deleteTopics);
    } else {
      deleting.set(false);
    }
  }

  /** Returns, by topic name, the number of partitions that keep expired records because of a hold. */
  public Map<String, Long> heldPartitions() {
    return tasks.values().stream().filter(task -> task.replica.leads() && task.uploader.isHeld())
        .collect(Collectors.groupingBy(task -> task.replica.topic(), Collectors.counting()));
  }

  /** Skips the records of topics with {@code remote.log.copy.disable}. */
  @Override
  public void sync(Duration timeout) {
    long startMs = cluster.monotonicMs();
    Map<TopicIdPartition, Long> targets = new HashMap<>();
    MetadataImage image = view.image();
    image.remote().topics().keySet().stream().flatMap(topicId -> image.topic(topicId).stream()).forEach(topic -> {
      for (int partition = 0; partition < topic.partitions().size(); partition++) {
        if (topic.partitions().get(partition).leader() == view.brokerId()) {
          targets.put(new TopicIdPartition(topic.id(), partition), RemoteStatus.NONE);
        }
      }
    });
    for (long checkedMs = startMs - SYNC_RETRY_MS; !targets.isEmpty(); pause()) {
      boolean retry = cluster.monotonicMs() - checkedMs >= SYNC_RETRY_MS;
      if (retry) {
        checkedMs = cluster.monotonicMs();
        check();
      }
      targets.entrySet().removeIf(target -> isSynced(target, retry));
      if (!targets.isEmpty() && (closed || cluster.monotonicMs() - startMs >= timeout.toMillis())) {
        throw syncFailure(targets.keySet().iterator().next(), targets.size());
      }
    }
  }

  /** @param target a partition and its stable end at the time of the sync, which this method sets once it is known */
  private boolean isSynced(Map.Entry<TopicIdPartition, Long> target, boolean retry) {
    Tiering tiering = cluster.tiering(target.getKey());
    if (tiering == null || tiering.settings().copyDisabled()) {
      return true;
    }
    Task task = tasks.get(target.getKey());
    Leader leader = task == null ? null : task.leader();
    if (task != null && leader != null && leader.hasCaughtUp() && (retry || target.getValue() == RemoteStatus.NONE)) {
      target.setValue(target.getValue() == RemoteStatus.NONE ? leader.stableEnd() : target.getValue());
      task.uploader.request(target.getValue());
      task.schedule();
    }
    // If the leadership has moved, the new leader uploads the records at its next check.
    return target.getValue() != RemoteStatus.NONE && tiering.log().endOffset() >= target.getValue()
        && tiering.isVerified() && (task == null || leader == null || task.uploader.isSettled(tiering.log()));
  }

  private RuntimeException syncFailure(TopicIdPartition first, int count) {
    RemoteStatus.Progress progress = context.status().partitions().get(first);
    String cause = progress != null && progress.failure() != null ? progress.failure().message()
        : "The upload is still running, or the leader has changed. Retry the sync.";
    return ErrorCode.REMOTE_STORAGE_UNAVAILABLE.exception("The broker has not uploaded " + count
        + " of its partitions, including " + view.image().topic(first.topicId()).map(TopicImage::name).orElse("") + "-"
        + first.partition() + ". " + cause);
  }

  private static void pause() {
    try {
      Thread.sleep(SYNC_POLL_MS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ErrorCode.REMOTE_STORAGE_UNAVAILABLE.exception("The sync was interrupted.");
    }
  }

  /** Does not wait for the bucket. An unfinished upload leaves orphans for the sweep. */
  @Override
  public void close() {
    closed = true;
    timer.shutdown();
    workers.release();
  }

  /** Serializes the steps of one partition. */
  private final class Task {
    private final TopicIdPartition id;
    private final PartitionUploader uploader;
    private volatile LocalReplica replica;
    /** Whether a step is queued or running, or waits for its commit. Guarded by this. */
    private boolean busy;
    /** Whether another step must follow the current one. Guarded by this. */
    private boolean again;
    /** Whether the status has an entry from this task. Guarded by the enclosing instance. */
    private boolean reported;
    /** The monotonic time before which a check does not retry a failed adoption or producer load. */
    private volatile long adoptionDueMs = Long.MIN_VALUE;
    private long adoptionBackoffMs;
    private @Nullable String lastProblem;
    private final DeletionBackoff deletionBackoff = new DeletionBackoff();

    Task(LocalReplica replica) {
      this.id = replica.id();
      this.replica = replica;
      this.uploader = new PartitionUploader(id, context, cluster, this::leader, garbageCapacity);
    }

    /** The replica's lock is not available while its disk hangs. */
    @Nullable
    Leader leader() {
      LocalReplica current = replica;
      LeaderOffsets offsets = !current.leads() || current.dir().isHung() ? null
          : current.lock().<@Nullable LeaderOffsets>unlessStalled(DirectoryIo.LONG_STALL_MS, current::leaderOffsets,
              () -> null);
      return offsets == null ? null
          : new Leader(current.log(), offsets, current::fenceForAdoption, current.lock()::run);
    }

    /** Returns false if the task is no longer needed. */
    boolean check() {
      RemoteLog remote = replica.remote();
      boolean leads = isElected(replica);
      Leader leader = leader();
      if (leader != null && remote != null) {
        uploader.observe(leader, remote);
      }
      synchronized (this) {
        if (!leads && (reported || (!busy && !uploader.hasRemainingWork()))) {
          context.status().forget(id);
        }
        reported = leads;
        if (!leads && !busy && !uploader.hasRemainingWork()) {
          return false;
        }
        if (!busy && !(waitsForBucket() && cluster.monotonicMs() < adoptionDueMs)) {
          schedule();
        }
        return true;
      }
    }

    private boolean waitsForBucket() {
      return replica.awaitsAdoption() || (replica.awaitingProducers() != null && !isLossAccepted());
    }

    private boolean isLossAccepted() {
      Tiering tiering = cluster.tiering(id);
      return tiering != null && tiering.settings().lossAccepted();
    }

    synchronized void schedule() {
      again = busy;
      if (!busy) {
        busy = true;
        workers.onDisk(replica.dir()::isHung).execute(this::step);
      }
    }

    private void step() {
      Commit commit = closed ? null : prepare();
      if (commit == null) {
        endStep(false);
      } else {
        var _ = commits.submit(commit).thenAccept(outcome -> workers.execute(() -> finish(outcome)));
      }
    }

    private @Nullable Commit prepare() {
      try {
        if (replica.awaitingProducers() != null && !replica.dir().isHung()) {
          ProducerLoad.run(replica, context, uploader::adoptableManifest, isLossAccepted());
        }
        Commit commit = uploader.prepare();
        if (commit == null) {
          report(null);
        }
        return commit;
      } catch (LogFailedException | LogClosedException e) {
        replica.maintain("upload", () -> {
          throw e;
        });
      } catch (SliceGoneException e) {
        LOG.debug("partition={} changed during an upload", id, e);
      } catch (RuntimeException e) {
        report(e.getMessage() == null ? e.toString() : e.getMessage());
      }
      return null;
    }

    private void finish(Outcome outcome) {
      uploader.finish(outcome);
      report(outcome.kind() == Kind.COMMITTED ? null : outcome.message());
      endStep(outcome.kind() == Kind.COMMITTED);
    }

    private void endStep(boolean progressed) {
      boolean moreGarbage = !closed && collectGarbage();
      synchronized (this) {
        busy = false;
        if (!closed && (again || progressed || (moreGarbage && lastProblem == null))) {
          schedule();
        }
      }
    }

    private boolean collectGarbage() {
      if (!deletionBackoff.isDue(cluster.monotonicMs())) {
        return false;
      }
      try {
        boolean more = uploader.collectGarbage();
        if (deletionBackoff.isFailing()) {
          context.status().succeeded(Activity.DELETE);
        }
        deletionBackoff.succeeded();
        return more;
      } catch (RuntimeException e) {
        if (!deletionBackoff.isFailing()) {
          LOG.warn("event=remote_deletion_failed partition={} reason=\"{}\"", id, e.getMessage());
        }
        deletionBackoff.failed(cluster.monotonicMs());
        context.status().failed(Activity.DELETE, String.valueOf(e.getMessage()));
        return false;
      }
    }

    /** Logs only the first of consecutive failures. */
    private void report(@Nullable String problem) {
      backOff(problem != null && waitsForBucket());
      if (problem == null) {
        context.status().succeeded(id);
      } else if (isElected(replica)) {
        context.status().failed(id, replica.awaitingProducers() != null ? REQUESTS_REJECTED + problem
            : replica.awaitsAdoption() ? WRITES_REJECTED + problem : problem);
        if (lastProblem == null) {
          LOG.warn("event=upload_failed partition={} topic={} reason=\"{}\"", id, replica.topic(), problem);
        }
      }
      lastProblem = problem;
    }

    /** Exponential back-off with jitter, because all partitions of a recovered cluster start to wait together. */
    private void backOff(boolean adoptionFailed) {
      adoptionBackoffMs = adoptionFailed ? ADOPTION_BACKOFF.nextMs(adoptionBackoffMs) : 0;
      adoptionDueMs = adoptionFailed
          ? cluster.monotonicMs() + adoptionBackoffMs - Math.floorMod(cluster.random(), adoptionBackoffMs / 2)
          : Long.MIN_VALUE;
    }
  }
}
