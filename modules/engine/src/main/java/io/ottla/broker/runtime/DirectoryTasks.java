package io.ottla.broker.runtime;

import io.ottla.broker.log.LogFailedException;
import io.ottla.broker.partition.LogDir;
import io.ottla.broker.replica.ReplicaInvariantException;
import io.ottla.common.id.TopicIdPartition;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A bulkhead for the file I/O of metadata changes. The caller hands a task to a log directory and waits until the task
 * completes or the directory hangs. A task is never cancelled or repeated: it stays in flight until
 * {@link #collectCompleted} finds it completed. Until then its directory accepts no other task, and the caller must not
 * change the task's replicas. Used by one thread at a time.
 */
final class DirectoryTasks {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryTasks.class);
  private static final long CHECK_MS = 20;

  /** Runs actions concurrently with each other and with the caller. A simulation runs them inline. */
  @FunctionalInterface
  interface Starter {
    /** Starts the actions and returns a future for their end. After a failure, the remaining ones may not run. */
    CompletableFuture<?> start(LogDir dir, List<Runnable> actions);
  }

  private record Task(Set<TopicIdPartition> replicas, CompletableFuture<?> completion) {}

  private final Starter starter;
  private final Map<LogDir, Task> inFlight = new LinkedHashMap<>();
  private boolean bounded;

  DirectoryTasks(Starter starter) {
    this.starter = starter;
  }

  /** Runs the actions on other threads. Interrupting the caller does not interrupt them, which would close files. */
  static CompletableFuture<?> onThreads(LogDir dir, List<Runnable> actions) {
    return dir.io().start(() -> {
      dir.store().concurrently(actions, Runnable::run);
      return true;
    });
  }

  /** Stops waiting for hung directories from now on. Before this call, every task is accepted and awaited. */
  void boundWaits() {
    bounded = true;
  }

  /** Returns whether changes in the directory must be deferred. */
  boolean isBlocked(LogDir dir) {
    return bounded && (inFlight.containsKey(dir) || dir.isHung());
  }

  /** Returns whether an in-flight task changes the replica. */
  boolean isInFlight(TopicIdPartition id) {
    return !inFlight.isEmpty() && inFlight.values().stream().anyMatch(task -> task.replicas().contains(id));
  }

  /**
   * Runs a task that changes these replicas.
   *
   * @return false if the directory is blocked; the task is then either in flight or was not started
   */
  boolean run(LogDir dir, Collection<TopicIdPartition> replicas, Runnable action) {
    return start(dir, replicas, List.of(action)) && await(dir);
  }

  /** Starts a task of concurrent actions, unless the directory is blocked. Returns whether the task was started. */
  boolean start(LogDir dir, Collection<TopicIdPartition> replicas, List<Runnable> actions) {
    if (isBlocked(dir)) {
      return false;
    }
    inFlight.put(dir, new Task(Set.copyOf(replicas), starter.start(dir, actions)));
    return true;
  }

  /** Waits for the task of a directory and throws its exception, if any. Returns false if the directory hangs first. */
  boolean await(LogDir dir) {
    Task task = inFlight.get(dir);
    if (task == null) {
      return true;
    }
    while (!task.completion().isDone()) {
      if (bounded && dir.isHung()) {
        LOG.warn(
            "event=metadata_deferred directory={} replicas={} reason=\"the log directory is hung; check the disk\"",
            dir, task.replicas().size());
        return false;
      }
      task.completion().handle((_, _) -> true).completeOnTimeout(false, CHECK_MS, TimeUnit.MILLISECONDS).join();
    }
    inFlight.remove(dir);
    try {
      task.completion().join();
      return true;
    } catch (CompletionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof RuntimeException failure ? failure : e;
    }
  }

  /**
   * Unblocks the directories whose tasks have completed. Rethrows log failures and invariant violations. Other failures
   * are only logged, and the caller retries the change.
   */
  void collectCompleted() {
    for (Map.Entry<LogDir, Task> entry : Map.copyOf(inFlight).entrySet()) {
      try {
        if (entry.getValue().completion().isDone()) {
          await(entry.getKey());
        }
      } catch (LogFailedException | ReplicaInvariantException e) {
        throw e;
      } catch (RuntimeException e) {
        LOG.warn("event=deferred_metadata_failed directory={}", entry.getKey(), e);
      }
    }
  }

  /** Waits until no task is running, however long that takes. */
  void drain() {
    inFlight.values().forEach(task -> task.completion().handle((_, _) -> true).join());
  }
}
