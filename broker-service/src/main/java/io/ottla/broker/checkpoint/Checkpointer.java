package io.ottla.broker.checkpoint;

import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.status.RemoteStatus;
import io.ottla.broker.remote.status.RemoteTask;
import io.ottla.broker.remote.store.CheckpointGate;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.runtime.Futures;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.time.MonotonicClock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a broker's {@link CheckpointWriter} on one thread. The active broker with the lowest id writes periodically. Any
 * broker writes when one of its uploads or a sync needs a newer checkpoint. Thread-safe.
 */
public final class Checkpointer implements CheckpointGate, RemoteTask, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Checkpointer.class);
  private static final long TICK_MS = 1_000;
  /** After a failure, the waiting uploads share its error for this time instead of each repeating the attempt. */
  private static final long FAILURE_MS = 1_000;
  private static final long RETRY_MS = 10_000;
  private static final long GATE_TIMEOUT_MS = 30_000;

  private final CheckpointWriter writer;
  private final BrokerView view;
  private final MonotonicClock clock;
  private final long intervalMs;
  private final RemoteStatus status;
  private final ScheduledThreadPoolExecutor thread = NodeThreads.timer("ottla-cluster-checkpoint");
  /** The bucket has a checkpoint with the topics and schemas as of this index. */
  private volatile long coveredIndex = -1;
  // Only the thread uses the following fields.
  private final TopicChanges changes = new TopicChanges();
  private long dueMs = Long.MIN_VALUE;
  private @Nullable OttlaException failure;
  private long failedMs;

  @FunctionalInterface
  private interface Task<A> {
    A run() throws InterruptedException;
  }

  public Checkpointer(CheckpointWriter writer, BrokerView view, MonotonicClock clock, long intervalMs,
      RemoteStatus status) {
    this.writer = writer;
    this.view = view;
    this.clock = clock;
    this.intervalMs = intervalMs;
    this.status = status;
    thread.setRemoveOnCancelPolicy(true);
  }

  public void start() {
    long tickMs = Math.min(TICK_MS, intervalMs);
    var _ = thread.scheduleWithFixedDelay(this::tick, tickMs, tickMs, TimeUnit.MILLISECONDS);
  }

  void tick() {
    MetadataImage image = view.image();
    skipUnchanged(image);
    boolean isWriter =
        image.brokers().keySet().stream().filter(image::isActive).findFirst().orElse(-1) == view.brokerId();
    // A broker that has reported a problem also writes, until it can clear the report.
    boolean hasProblem = status.failure(RemoteStatus.Activity.CHECKPOINT) != null;
    if (!isReady(image) || !(isWriter || hasProblem) || clock.millis() < dueMs) {
      return;
    }
    try {
      attempt(() -> write(false));
      dueMs = clock.millis() + intervalMs;
    } catch (OttlaException reported) {
      dueMs = clock.millis() + Math.min(intervalMs, RETRY_MS);
    }
  }

  /** A starting broker has an empty image. */
  private boolean isReady(MetadataImage image) {
    return image.index() > 0 && !view.clusterId().isEmpty();
  }

  @Override
  public void await(long metadataIndex) {
    if (coveredIndex >= metadataIndex) {
      return;
    }
    long covered = run(GATE_TIMEOUT_MS, () -> {
      skipUnchanged(view.image());
      if (coveredIndex >= metadataIndex) {
        return coveredIndex;
      }
      if (failure != null && clock.millis() - failedMs < FAILURE_MS) {
        throw failure;
      }
      return attempt(() -> cover(metadataIndex));
    });
    if (covered < metadataIndex) {
      throw unavailable("This broker has not applied the metadata at index " + metadataIndex + " yet.");
    }
  }

  /** A checkpoint also serves the later indexes at which no topic or schema has changed. */
  private void skipUnchanged(MetadataImage image) {
    if (coveredIndex >= changes.observe(image)) {
      coveredIndex = Math.max(coveredIndex, image.index());
    }
  }

  private long cover(long metadataIndex) throws InterruptedException {
    coveredIndex = Math.max(coveredIndex, writer.newestIndex());
    skipUnchanged(view.image());
    if (coveredIndex < metadataIndex) {
      write(false);
    }
    return coveredIndex;
  }

  @Override
  public Stage stage() {
    return Stage.CHECKPOINT;
  }

  /** Writes a checkpoint with every change and commit that was acknowledged before this call, or throws. */
  @Override
  public void sync(Duration timeout) {
    long deadlineMs = clock.millis() + timeout.toMillis();
    while (true) {
      CheckpointWriter.Result result = run(deadlineMs - clock.millis(), () -> attempt(() -> writeLatest(timeout)));
      if (result.problems().isEmpty()) {
        return;
      }
      if (result.complete() || deadlineMs - clock.millis() < RETRY_MS) {
        throw unavailable("The checkpoint is incomplete. " + String.join(" ", result.problems()));
      }
      Futures.sleep(FAILURE_MS);
    }
  }

  private CheckpointWriter.Result writeLatest(Duration timeout) throws InterruptedException {
    if (!view.catchUp(timeout)) {
      throw ErrorCode.CONTROLLER_NOT_AVAILABLE.exception("No controller responds.");
    }
    if (!isReady(view.image())) {
      throw unavailable("This broker is still starting.");
    }
    return write(true);
  }

  private CheckpointWriter.Result write(boolean awaitTransactions) throws InterruptedException {
    long begunMs = view.recordTimeMs();
    CheckpointWriter.Result result = writer.write(awaitTransactions);
    coveredIndex = Math.max(coveredIndex, result.index());
    Coverage coverage = result.coverage();
    if (coverage != null) {
      status.positionsChecked(begunMs, coverage.pending().isEmpty() ? begunMs : coverage.coveredMs(),
          coverage.heldBy());
    }
    if (result.problems().isEmpty()) {
      status.checkpointed(begunMs);
    } else {
      status.failed(RemoteStatus.Activity.CHECKPOINT,
          "The newest checkpoint is incomplete. " + String.join(" ", result.problems()));
    }
    failure = null;
    return result;
  }

  /** Runs a task, and reports its failure. */
  private <A> A attempt(Task<A> task) {
    OttlaException error;
    try {
      return task.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw unavailable("This broker is stopping.");
    } catch (OttlaException e) {
      error = e.code().exception("No checkpoint was written. " + e.getMessage());
    } catch (BucketException e) {
      error = unavailable("No checkpoint was written. " + e.getMessage());
    } catch (RuntimeException e) {
      LOG.error("event=cluster_checkpoint_bug", e);
      error = ErrorCode.INTERNAL.exception("No checkpoint was written. The broker's log has the cause.");
    }
    String message = String.valueOf(error.getMessage());
    if (failure == null || !message.equals(failure.getMessage())) {
      LOG.warn("event=cluster_checkpoint_failed error=\"{}\"", message);
    }
    failure = error;
    failedMs = clock.millis();
    status.failed(RemoteStatus.Activity.CHECKPOINT, message);
    throw error;
  }

  /** Runs work on the thread, so that a bucket that hangs cannot hold the caller beyond its timeout. */
  private <A> A run(long timeoutMs, Supplier<A> work) {
    CompletableFuture<A> result = new CompletableFuture<>();
    Future<?> queued;
    try {
      queued = thread.submit(() -> {
        try {
          result.complete(work.get());
        } catch (OttlaException e) {
          result.completeExceptionally(e);
        }
      });
    } catch (RejectedExecutionException e) {
      throw unavailable("This broker is stopping.");
    }
    if (!Futures.await(result, timeoutMs)) {
      queued.cancel(false);
      throw unavailable("No checkpoint was written within " + Math.max(0, timeoutMs) + " ms.");
    }
    return Futures.result(result);
  }

  private static OttlaException unavailable(String message) {
    return ErrorCode.REMOTE_STORAGE_UNAVAILABLE.exception(message);
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
