package io.ottla.broker.maintenance;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.ottla.broker.log.LogFailedException;
import io.ottla.broker.partition.LogDir;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.common.error.OttlaException;

/**
 * Takes failed log directories and replicas offline. A directory is offline as soon as its failure is reported. The
 * remaining steps, which complete the pending requests and notify the controllers, run on a background thread because
 * the caller may hold a replica's lock. If the last log directory fails, the process exits.
 *
 * <p>Before any replica of a failed directory is re-created elsewhere, the failure is recorded on disk in every
 * directory that is still writable. If the failed directory is readable at the next startup, its logs are stale copies
 * and must not be used as this broker's replicas.
 */
public final class StorageFailureHandler {
  private static final Logger LOG = LoggerFactory.getLogger(StorageFailureHandler.class);
  private static final long RECORD_TIMEOUT_MS = 500;

  private final List<LogDir> dirs;
  private final OfflineReplicas offline;
  private final Supplier<Collection<LocalReplica>> replicas;
  private final Executor background;
  private final Consumer<Throwable> fatal;
  /** The failed directories whose replicas have all been marked offline. */
  private final Set<LogDir> settled = ConcurrentHashMap.newKeySet();
  private volatile Runnable onFailure = () -> {};

  /**
   * @param replicas supplies the replicas that are in service
   * @param background runs the work that the caller must not wait for
   * @param fatal called when the last log directory has failed
   */
  public StorageFailureHandler(List<LogDir> dirs, OfflineReplicas offline, Supplier<Collection<LocalReplica>> replicas,
      Executor background, Consumer<Throwable> fatal) {
    this.dirs = List.copyOf(dirs);
    this.offline = offline;
    this.replicas = replicas;
    this.background = background;
    this.fatal = fatal;
  }

  /** Sets the callback to run when there is a new failure to report to the controllers. */
  public void onFailure(Runnable action) {
    onFailure = action;
  }

  /**
   * Returns the failed directories whose replicas the controllers have all confirmed as lost. A directory must not be
   * reported earlier: if the broker then registers again without that directory, the controllers assume that all of its
   * remaining replicas are intact.
   */
  public List<UUID> offlineDirectories() {
    return settled.stream().map(LogDir::id).filter(id -> !offline.hasUnconfirmedIn(id)).sorted().toList();
  }

  /**
   * Handles the failure of a log, which no longer serves requests. Takes the replica or its entire log directory
   * offline, depending on the scope of the failure. Never blocks.
   */
  public void logFailed(LocalReplica replica, LogFailedException cause) {
    if (cause.scope() == LogFailedException.Scope.DIRECTORY) {
      directoryFailed(replica.dir(), cause);
    } else if (replicas.get().contains(replica) && !offline.contains(replica.id())) {
      LOG.error("event=alarm kind=REPLICA_OFFLINE partition={} topic={}", replica.id(), replica.topic(), cause);
      background.execute(() -> takeOffline(replica, cause));
    }
  }

  /** Takes an entire log directory offline immediately, after a read, write or flush in it has failed. Never blocks. */
  public void directoryFailed(LogDir dir, Throwable cause) {
    if (dir.goOffline()) {
      LOG.error("event=alarm kind=LOG_DIRECTORY_OFFLINE directory={} id={} replicas={}", dir, dir.id(), dir.replicas(),
          cause);
      background.execute(() -> takeOffline(dir, cause));
    }
  }

  private void takeOffline(LogDir dir, Throwable cause) {
    List<LocalReplica> affected = replicas.get().stream().filter(replica -> replica.dir() == dir).toList();
    affected.forEach(replica -> offline.add(replica.id(), replica.goOffline(), dir));
    // Use a separate task: a thread may be stuck on the failed disk while it holds a replica's lock, and that must not
    // delay the report to the controllers.
    background.execute(() -> affected.forEach(LocalReplica::abandonWaits));
    for (LogDir other : dirs) {
      if (other.isOnline()) {
        recordFailure(dir, other);
      }
    }
    settled.add(dir);
    if (dirs.stream().anyMatch(LogDir::isOnline)) {
      onFailure.run();
      recordFailure(dir, dir);
    } else {
      recordFailureWithTimeout(dir);
      fatal.accept(cause);
    }
  }

  /** Records the failure of directory {@code failed} on disk in directory {@code in}. */
  private void recordFailure(LogDir failed, LogDir in) {
    try {
      in.manifest().recordFailed(failed.id());
    } catch (LogFailedException | OttlaException e) {
      if (in.isOnline()) {
        directoryFailed(in, e);
      } else {
        LOG.debug("event=failure_not_noted directory={}", in, e);
      }
    }
  }

  /** Tries to record the failure in the failed directory itself. Times out so that a hung disk cannot block exit. */
  private void recordFailureWithTimeout(LogDir dir) {
    CompletableFuture<Void> recorded = new CompletableFuture<>();
    background.execute(() -> {
      recordFailure(dir, dir);
      recorded.complete(null);
    });
    try {
      recorded.get(RECORD_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      LOG.warn("event=failure_not_noted directory={} reason=\"the write to the directory timed out\"", dir);
    } catch (ExecutionException e) {
      throw new IllegalStateException("the future for recording a directory failure unexpectedly completed with an "
          + "exception", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void takeOffline(LocalReplica replica, Throwable cause) {
    if (!replicas.get().contains(replica)) {
      return; // the topic has been deleted or the replica re-created in the meantime
    }
    offline.add(replica.id(), replica.goOffline(), replica.dir());
    onFailure.run();
    replica.abandonWaits();
    try {
      replica.dir().store().markCorrupt(replica.log(), String.valueOf(cause.getMessage()));
    } catch (LogFailedException e) {
      directoryFailed(replica.dir(), e);
    }
  }
}
