package io.ottla.broker.transaction;

import io.ottla.common.id.TopicIdPartition;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reads the ends of the partitions that one broker leads, for a {@link BackupPoint}. Thread-safe. */
@FunctionalInterface
public interface LogEndCalls {
  /**
   * Returns the ends in the order of the partitions, without retries. The future fails with an
   * {@link io.ottla.common.error.OttlaException} unless the broker leads each partition in the given epoch.
   */
  CompletableFuture<Ends> read(List<Led> partitions, long timeoutMs);

  record Led(TopicIdPartition id, int leaderEpoch) {}

  /** The body of a request to another broker. */
  record Request(String clusterId, List<Led> partitions) {}

  record Ends(List<BackupPoint.LogEnd> partitions) {}
}
