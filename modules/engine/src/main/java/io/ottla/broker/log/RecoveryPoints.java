package io.ottla.broker.log;

import io.ottla.broker.log.port.CheckpointDirectory;
import io.ottla.broker.log.port.RecoveryPoint;
import io.ottla.common.id.TopicIdPartition;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/**
 * The recovery point checkpoint for the logs of one log directory. The stored offsets lag behind the flushed offsets by
 * at most the interval between two calls of {@link #refresh}, and are never ahead of them. This class is thread-safe;
 * its lock prevents a refresh from overwriting a recovery point that a truncation has just lowered.
 */
final class RecoveryPoints {
  private final OffsetCheckpoint checkpoint;
  private Map<TopicIdPartition, Long> stored;

  RecoveryPoints(CheckpointDirectory directory) throws IOException {
    checkpoint = new OffsetCheckpoint(directory, "recovery-point-checkpoint", "recovery-points");
    stored = checkpoint.load();
  }

  synchronized long get(TopicIdPartition id) {
    return stored.getOrDefault(id, 0L);
  }

  RecoveryPoint of(TopicIdPartition id) {
    return offset -> lower(id, offset);
  }

  private synchronized void lower(TopicIdPartition id, long offset) throws IOException {
    if (get(id) > offset) {
      Map<TopicIdPartition, Long> next = new TreeMap<>(stored);
      next.put(id, offset);
      replace(next);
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
  synchronized void refresh(Collection<PartitionLog> logs) throws IOException {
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
