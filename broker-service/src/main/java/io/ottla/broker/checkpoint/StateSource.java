package io.ottla.broker.checkpoint;

import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The state of the other features, without authorization. A method that queries a coordinator blocks for a few seconds
 * at most, and throws {@link io.ottla.common.error.OttlaException} if the coordinator is unavailable. Thread-safe.
 */
public interface StateSource {
  /** Returns the groups in a partition of the offsets topic. */
  List<String> groups(int partition);

  /**
   * Returns a group's commits and start positions.
   *
   * @param awaitTransactions whether to wait briefly for the outcome of the group's pending offsets
   */
  List<OffsetCommit> offsets(String group, boolean awaitTransactions);

  /** Returns a queue's description as in the REST API, without secrets and without the coordinator's state. */
  ObjectNode settings(QueueDefinition queue, MetadataImage image);

  /**
   * Returns the fields of a queue in {@code cluster.json} that its coordinator provides.
   *
   * @param maxUnsettled if the queue has more unsettled records, the result has no {@code checkpoint}
   */
  ObjectNode progress(QueueDefinition queue, long maxUnsettled);

  /** Returns the offset ranges of a topic's partitions, except those whose leader does not respond. */
  Map<Integer, PartitionOffsets> ranges(TopicImage topic);

  JsonNode registry(MetadataImage image);
}
