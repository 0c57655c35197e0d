package io.ottla.broker.transaction;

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
   *
   * @param id the transactional id, with which a leader can confirm the marker
   */
  CompletableFuture<Written> write(String id, TransactionMarker marker, List<TopicIdPartition> partitions,
      long timeoutMs);

  /** The body of a request to another broker. */
  record Request(String clusterId, TransactionMarker marker, List<TopicIdPartition> partitions, long timeoutMs,
      String id) {}

  record Written(List<TopicIdPartition> partitions) {}
}
