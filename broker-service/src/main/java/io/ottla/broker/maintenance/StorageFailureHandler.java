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
 * Takes log directories and replicas that failed out of service. A directory is offline from the call on; what follows,
 * answering the requests that wait and telling the controllers, goes on a thread of its own, since the caller may hold
 * a replica's lock. With the last directory the process ends.
 *
 * <p>A failed directory is also recorded on disk, in every directory that can still be written, before anything of it
 * is replaced elsewhere: should it be readable at the next start, its logs are old copies and must not be taken for
 * this broker's replicas.
 */
public final class StorageFailureHandler {
  private static final Logger LOG = LoggerFactory.getLogger(StorageFailureHandler.class);
  private static final long RECORD_TIMEOUT_MS = 500;

  private final List<LogDir> dirs;
  private final OfflineReplicas offline;
  private final Supplier<Collection<LocalReplica>> replicas;
  private final Executor background;
  private final Consumer<Throwable> fatal;
  /** Failed directories all of whose replicas are known to be offline. */
  private final Set<LogDir> settled = ConcurrentHashMap.newKeySet();
  private volatile Runnable onNews = () -> {};

  /**
   * @param replicas the replicas in service
   * @param background where to do what the caller must not wait for
   * @param fatal told when the last directory is lost
   */
  public StorageFailureHandler(List<LogDir> dirs, OfflineReplicas offline, Supplier<Collection<LocalReplica>> replicas,
      Executor background, Consumer<Throwable> fatal) {
    this.dirs = List.copyOf(dirs);
    this.offline = offline;
    this.replicas = replicas;
    this.background = background;
    this.fatal = fatal;
  }

  /** What to call when there is something new to tell the controllers. */
  public void onNews(Runnable action) {
    onNews = action;
  }

  /**
   * Directories that failed, once the controllers know of each replica that was in it. Not before: a broker that
   * registers again without a directory it no longer has is believed about all others.
   */
  public List<UUID> offlineDirectories() {
    return settled.stream().map(LogDir::id).filter(id -> !offline.hasUnconfirmedIn(id)).sorted().toList();
  }

  /**
   * A log failed, and serves nothing from now on: it alone goes offline, or all of its directory with it. Never blocks.
   */
  public void logFailed(LocalReplica replica, LogFailedException cause) {
    if (cause.scope() == LogFailedException.Scope.DIRECTORY) {
      directoryFailed(replica.dir(), cause);
    } else if (replicas.get().contains(replica) && !offline.contains(replica.id())) {
      LOG.error("event=alarm kind=REPLICA_OFFLINE partition={} topic={}", replica.id(), replica.topic(), cause);
      background.execute(() -> takeOffline(replica, cause));
    }
  }

  /** Something in this directory could not be read, written or forced: all of it goes offline at once. Never blocks. */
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
    // A thread may hang in the failed disk with a replica's lock; that must not keep the controllers from hearing of
    // it.
    background.execute(() -> affected.forEach(LocalReplica::abandonWaits));
    for (LogDir other : dirs) {
      if (other.isOnline()) {
        recordFailure(dir, other);
      }
    }
    settled.add(dir);
    if (dirs.stream().anyMatch(LogDir::isOnline)) {
      onNews.run();
      recordFailure(dir, dir);
    } else {
      recordFailureInTime(dir);
      fatal.accept(cause);
    }
  }

  /** Records the failure of a directory in a directory. */
  private void recordFailure(LogDir failed, LogDir in) {
    try {
      in.manifest().noteFailed(failed.id());
    } catch (LogFailedException | OttlaException e) {
      if (in.isOnline()) {
        directoryFailed(in, e);
      } else {
        LOG.debug("event=failure_not_noted directory={}", in, e);
      }
    }
  }

  /** The failed directory itself may still take the record, but the end of the process does not wait long for it. */
  private void recordFailureInTime(LogDir dir) {
    CompletableFuture<Void> recorded = new CompletableFuture<>();
    background.execute(() -> {
      recordFailure(dir, dir);
      recorded.complete(null);
    });
    try {
      recorded.get(RECORD_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      LOG.warn("event=failure_not_noted directory={} reason=\"it does not answer\"", dir);
    } catch (ExecutionException e) {
      throw new IllegalStateException("never completed with a failure", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void takeOffline(LocalReplica replica, Throwable cause) {
    if (!replicas.get().contains(replica)) {
      return; // the topic was deleted since, or the replica begun anew
    }
    offline.add(replica.id(), replica.goOffline(), replica.dir());
    onNews.run();
    replica.abandonWaits();
    try {
      replica.dir().store().giveUp(replica.log(), String.valueOf(cause.getMessage()));
    } catch (LogFailedException e) {
      directoryFailed(replica.dir(), e);
    }
  }
}
