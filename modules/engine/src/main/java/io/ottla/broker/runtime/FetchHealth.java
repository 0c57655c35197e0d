package io.ottla.broker.runtime;

import io.ottla.broker.partition.LogDir;
import io.ottla.common.disk.DirectoryIo;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Decides whether the replicas that follow one leader may serve consumers. The leader decides for a whole follower, so
 * all fetchers of that leader share an instance. Thread-safe, and queries take no lock.
 */
final class FetchHealth {
  private final List<FetchRounds> inSyncFetchers = new CopyOnWriteArrayList<>();
  /** The log directories of all partitions that were ever added. */
  private final Set<LogDir> dirs = ConcurrentHashMap.newKeySet();

  void watch(FetchRounds inSyncFetcher) {
    inSyncFetchers.add(inSyncFetcher);
  }

  void watch(LogDir dir) {
    dirs.add(dir);
  }

  /**
   * Returns whether the leader responds on time. The limit is longer than the leader's for requests, so the leader does
   * not send back the consumers that this follower has rejected.
   */
  boolean isResponding() {
    return inSyncFetchers.stream().noneMatch(fetcher -> fetcher.isOverdueBy(2 * FetchHandler.OVERDUE_MS));
  }

  /**
   * Returns whether a disk or a fetcher other than the sender of a request is stalled. A stall counts long before the
   * follower rejects reads, so the leader has stopped redirecting by then.
   */
  boolean hasStall(FetchRounds sender) {
    for (LogDir dir : dirs) {
      if (dir.isOnline() && dir.io().isStalled(DirectoryIo.SHORT_STALL_MS)) {
        return true;
      }
    }
    for (FetchRounds fetcher : inSyncFetchers) {
      if (fetcher != sender && fetcher.isOverdueBy(FetchHandler.OVERDUE_MS)) {
        return true;
      }
    }
    return false;
  }
}
