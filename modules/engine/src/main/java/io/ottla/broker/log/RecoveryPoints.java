package io.ottla.broker.log;

import io.ottla.broker.log.port.LogDirectory;
import io.ottla.broker.log.port.RecoveryPoint;
import io.ottla.common.id.TopicIdPartition;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The recovery point checkpoint for the logs of one log directory. The stored offsets lag behind the flushed offsets by
 * at most the interval between two calls of {@link #refresh}, and are never ahead of them. This class is thread-safe;
 * its lock prevents a refresh from overwriting a recovery point that a truncation has just lowered.
 */
final class RecoveryPoints {
  private final LogDirectory directory;
  private final OffsetCheckpoint checkpoint;
  /** The offsets of the truncations that wait for the lock. One write lowers all of them (group commit). */
  private final Map<TopicIdPartition, Long> lowering = new ConcurrentHashMap<>();
  private Map<TopicIdPartition, Long> stored;

  RecoveryPoints(LogDirectory directory) throws IOException {
    this.directory = directory;
    checkpoint = new OffsetCheckpoint(directory, "recovery-point-checkpoint", "recovery-points");
    stored = checkpoint.load();
  }

  synchronized long get(TopicIdPartition id) {
    return stored.getOrDefault(id, 0L);
  }

  RecoveryPoint of(TopicIdPartition id) {
    return offset -> lower(id, offset);
  }

  private void lower(TopicIdPartition id, long offset) throws IOException {
    lowering.put(id, offset);
    synchronized (this) {
      try {
        if (get(id) > offset) {
          Map<TopicIdPartition, Long> next = new TreeMap<>(stored);
          lowering.forEach((one, limit) -> next.computeIfPresent(one, (_, point) -> Math.min(point, limit)));
          replace(next);
        }
      } finally {
        lowering.remove(id);
      }
    }
  }

  /** Durably removes the replicas' recovery points, so that new logs with the same ids do not inherit them. */
  synchronized void forget(Collection<TopicIdPartition> ids) throws IOException {
    if (ids.stream().anyMatch(stored::containsKey)) {
      Map<TopicIdPartition, Long> next = new TreeMap<>(stored);
      ids.forEach(next::remove);
      replace(next);
    }
  }

  /** Advances each given log's recovery point to its segments' flushed offset. Other replicas are not affected. */
  void refresh(Collection<PartitionLog> logs) throws IOException {
    directory.concurrently(logs.stream().filter(PartitionLog::isEpochFileDue).toList(), RecoveryPoints::saveEpochs);
    advance(logs);
  }

  private static void saveEpochs(PartitionLog log) {
    try {
      log.saveEpochs();
    } catch (LogClosedException e) {
      // The log was removed during a failed write, and its recovery point stays below the deferred epochs.
    }
  }

  private synchronized void advance(Collection<PartitionLog> logs) throws IOException {
    Map<TopicIdPartition, Long> next = new TreeMap<>(stored);
    for (PartitionLog log : logs) {
      if (!log.hasFailed()) {
        next.put(log.id(), log.recoveryPoint());
      }
    }
    if (!next.equals(stored)) {
      checkpoint.storeIfSpace(next);
      stored = next;
    }
  }

  private void replace(Map<TopicIdPartition, Long> next) throws IOException {
    checkpoint.store(next);
    stored = next;
  }
}
