package io.ottla.broker.queue;

import io.ottla.broker.queue.core.Acknowledgement;
import io.ottla.common.id.TopicIdPartition;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One request in a share session.
 *
 * @param acknowledgements for each partition, ranges in ascending order that do not overlap
 * @param fetch null if the request only acknowledges records
 */
public record ShareRequest(String group, String member, int epoch,
    Map<TopicIdPartition, List<Acknowledgement>> acknowledgements, @Nullable Fetch fetch) {
  /**
   * The changes of the session's partitions, and the limits of the response.
   *
   * @param wholeBatches whether {@code maxRecords} may be exceeded to complete a stored batch
   */
  public record Fetch(List<TopicIdPartition> added, List<TopicIdPartition> forgotten, int maxRecords,
      boolean wholeBatches, int maxBytes,
      int minBytes, int maxWaitMs) {}
}
