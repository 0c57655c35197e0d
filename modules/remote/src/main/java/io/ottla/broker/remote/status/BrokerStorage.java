package io.ottla.broker.remote.status;

import io.ottla.broker.remote.status.RemoteStatus.Activity;
import io.ottla.broker.remote.status.RemoteStatus.Progress;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.remote.RemoteImage;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.metadata.settings.RemoteConfigs;
import io.ottla.common.wire.replica.StorageMessages.BucketState;
import io.ottla.common.wire.replica.StorageMessages.LeaderStatus;
import io.ottla.common.wire.replica.StorageMessages.StatusRequest;
import io.ottla.common.wire.replica.StorageMessages.StatusResponse;
import io.ottla.common.wire.replica.StorageMessages.SyncRequest;
import io.ottla.common.wire.replica.StorageMessages.SyncResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One broker's part of {@code ottla storage status} and {@code ottla storage sync}. Thread-safe. */
public final class BrokerStorage {
  /** A sync occupies a thread for each task until it ends. */
  private static final int MAX_SYNCS = 4;
  private static final int MAX_NAMED_PARTITIONS = 10;

  private final BrokerView view;
  private final Leaders leaders;
  private final RemoteStatus status;
  private final @Nullable BucketProbe probe;
  private final List<RemoteTask> tasks;
  private final Semaphore syncs = new Semaphore(MAX_SYNCS);

  /** The local log of a partition that this broker leads. */
  public record LocalLog(long startOffset, long stableOffset, long bytes) {}

  @FunctionalInterface
  public interface Leaders {
    /** Returns the logs of the selected topics that this broker leads. Omits those whose disk is stalled. */
    Map<TopicIdPartition, LocalLog> logs(Predicate<UUID> topics);
  }

  /** @param probe null if this broker has no bucket */
  public BrokerStorage(BrokerView view, Leaders leaders, RemoteStatus status, @Nullable BucketProbe probe,
      List<RemoteTask> tasks) {
    this.view = view;
    this.leaders = leaders;
    this.status = status;
    this.probe = probe;
    this.tasks = List.copyOf(tasks);
  }

  public StatusResponse status(StatusRequest request) {
    requireAddressee(request.clusterId(), request.brokerId());
    BucketProbe.Result bucket =
        probe == null ? new BucketProbe.Result(BucketState.NOT_CONFIGURED, null) : probe.test(view.clusterId());
    List<String> errors = new ArrayList<>(Stream.ofNullable(bucket.error()).toList());
    for (Activity activity : Activity.values()) {
      RemoteStatus.Failure failure = status.failure(activity);
      if (failure != null) {
        errors.add("The last " + activity.name().toLowerCase(Locale.ROOT) + " failed at "
            + Instant.ofEpochSecond(failure.timeMs() / 1_000) + ": " + failure.message());
      }
    }
    RemoteImage remote = view.image().remote();
    UUID wanted = request.topicId();
    List<LeaderStatus> partitions = leaders.logs(id -> wanted == null ? remote.topic(id) != null : wanted.equals(id))
        .entrySet().stream().map(one -> leaderStatus(one.getKey(), one.getValue())).toList();
    return new StatusResponse(bucket.state(), errors, status.checkpointAgeMs(), partitions, status.positions());
  }

  private LeaderStatus leaderStatus(TopicIdPartition id, LocalLog log) {
    Progress progress = status.partitions().get(id);
    return new LeaderStatus(id.topicId(), id.partition(), log.startOffset(), log.stableOffset(), log.bytes(),
        progress == null ? 0 : status.lagMs(progress),
        progress == null || progress.failure() == null ? null : progress.failure().message());
  }

  public SyncResponse sync(SyncRequest request) {
    requireAddressee(request.clusterId(), request.brokerId());
    if (probe == null) {
      return new SyncResponse(List.of("The broker has no remote.storage.url."));
    }
    if (!syncs.tryAcquire()) {
      return new SyncResponse(List.of(MAX_SYNCS + " other syncs are in progress."));
    }
    try {
      Duration timeout = Duration.ofMillis(request.timeoutMs());
      if (!view.awaitIndex(request.metadataIndex(), timeout)) {
        return new SyncResponse(List.of("The broker's metadata is out of date."));
      }
      return new SyncResponse(request.checkpoint() ? run(RemoteTask.Stage.CHECKPOINT, timeout) : upload(timeout));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new SyncResponse(List.of("The broker is stopping."));
    } finally {
      syncs.release();
    }
  }

  /** Runs the tasks, and then checks the metadata, because a task skips a partition whose uploads are suspended. */
  private List<String> upload(Duration timeout) throws InterruptedException {
    MetadataImage before = view.image();
    Map<TopicIdPartition, LocalLog> logs = leaders.logs(id -> before.remote().topic(id) != null);
    List<String> failures = run(RemoteTask.Stage.RECORDS, timeout);
    MetadataImage after = view.image();
    List<String> behind = new ArrayList<>();
    before.forEachPartition((topic, number, state) -> {
      RemoteTopic remote = after.remote().topic(topic.id());
      if (state.leader() == view.brokerId() && remote != null && before.remote().topic(topic.id()) != null) {
        reasonIfBehind(remote, number, logs.get(new TopicIdPartition(topic.id(), number)), after, topic)
            .ifPresent(reason -> behind.add("Partition " + topic.name() + "-" + number + " " + reason + "."));
      }
    });
    behind.stream().limit(MAX_NAMED_PARTITIONS).forEach(failures::add);
    if (behind.size() > MAX_NAMED_PARTITIONS) {
      failures.add((behind.size() - MAX_NAMED_PARTITIONS) + " more partitions are not uploaded.");
    }
    return failures;
  }

  private static Optional<String> reasonIfBehind(RemoteTopic remote, int partition, @Nullable LocalLog log,
      MetadataImage image, TopicImage topic) {
    if (log == null) {
      return Optional.of("is not served by its leader");
    }
    if (remote.download(partition) != null) {
      return Optional.of("is still being restored");
    }
    long end = remote.log(partition).endOffset();
    // Compaction may have removed the last records, so only the copier knows whether a copy is complete.
    if (remote.kind() == RemoteTopic.Kind.COPY || Math.max(end, log.startOffset()) >= log.stableOffset()) {
      return Optional.empty();
    }
    return Optional.of("is uploaded up to offset " + end + " of " + log.stableOffset()
        + (image.settings(topic).remoteCopyDisabled() ? ", and has " + RemoteConfigs.COPY_DISABLE + "=true" : ""));
  }

  /** Runs the tasks of a stage concurrently, and returns the messages of those that fail. */
  private List<String> run(RemoteTask.Stage stage, Duration timeout) throws InterruptedException {
    List<String> failures = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<? extends Future<?>> running = tasks.stream().filter(task -> task.stage() == stage)
          .map(task -> threads.submit(() -> task.sync(timeout))).toList();
      for (Future<?> task : running) {
        try {
          task.get();
        } catch (ExecutionException e) {
          Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
          failures.add(Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
        }
      }
    }
    return failures;
  }

  /** Another broker may have taken over the address of a fenced broker. */
  private void requireAddressee(String clusterId, int brokerId) {
    if (!view.clusterId().equals(clusterId) || view.brokerId() != brokerId) {
      throw ErrorCode.INVALID_REQUEST.exception("this is broker " + view.brokerId() + " of cluster " + view.clusterId()
          + ", not broker " + brokerId + " of cluster " + clusterId);
    }
  }
}
