package io.ottla.broker.coordinator;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.record.TransactionMarker;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Writes transaction markers to the partitions that one broker leads. Thread-safe; the calling thread may block
 * briefly.
 */
@FunctionalInterface
public interface MarkerCalls {
  /**
   * Returns the partitions in which the marker is committed, without retries. The future fails only with an
   * {@link io.ottla.common.error.OttlaException}.
   */
  CompletableFuture<Written> write(TransactionMarker marker, List<TopicIdPartition> partitions, long timeoutMs);

  /** The body of a request to another broker. */
  record Request(String clusterId, TransactionMarker marker, List<TopicIdPartition> partitions, long timeoutMs) {}

  record Written(List<TopicIdPartition> partitions) {}
}
