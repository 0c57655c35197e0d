package io.ottla.broker.queue;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.queue.QueueCall.Position;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.security.AclOperation;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Keeps a topic from getting more partitions while an ordered queue has a backlog. Keys would map to other partitions,
 * where their new records could overtake the unsettled ones. Methods block.
 */
public final class KeyOrderGuard {
  private final AuthorizedQueues queues;
  private final AuthorizedAdmin cluster;
  private final RecordGateway records;

  KeyOrderGuard(AuthorizedQueues queues, AuthorizedAdmin cluster, RecordGateway records) {
    this.queues = queues;
    this.cluster = cluster;
    this.records = records;
  }

  /**
   * Throws ORDERED_BACKLOG unless the topic's ordered queues have certainly settled all records. A request that the
   * controller will reject passes, so that its client gets the controller's error.
   *
   * @param total the new number of partitions
   */
  public void requireDrained(String name, int total) {
    cluster.catchUp(); // another broker may just have created a queue
    TopicImage topic = cluster.image().topic(name).orElse(null);
    List<QueueDefinition> ordered = topic == null ? List.of() : cluster.image().queuesByTopic().orderedOf(topic.id());
    if (topic == null || ordered.isEmpty() || total <= topic.partitions().size()
        || !cluster.allows(AclOperation.ALTER, name)) {
      return;
    }
    List<Integer> numbers = IntStream.range(0, topic.partitions().size()).boxed().toList();
    List<TopicIdPartition> partitions =
        numbers.stream().map(number -> new TopicIdPartition(topic.id(), number)).toList();
    Map<TopicIdPartition, Position> positions =
        queues.positions(partitions, queue -> queue.topicId().equals(topic.id()) && queue.settings().ordered());
    Map<Integer, PartitionOffsets> ranges = records.ranges(name, numbers, HeldMemory.unlimited());
    for (TopicIdPartition partition : partitions) {
      Position lowest = positions.getOrDefault(partition, Position.NONE);
      PartitionOffsets range = ranges.get(partition.partition());
      if (range == null || Math.max(lowest.offset(), range.beginning()) < range.end()) {
        String queue = QueueNames.shown(cluster,
            ordered.stream().filter(one -> one.name().equals(lowest.queue())).toList());
        throw backlog(name, total, range == null || lowest.offset() < 0
            ? queue + " may have unsettled records (its coordinator or a partition's leader does not respond)"
            : queue + " has unsettled records");
      }
    }
  }

  private static OttlaException backlog(String topic, int total, String cause) {
    return ErrorCode.ORDERED_BACKLOG.exception("Cannot add partitions to " + topic + ", because " + cause
        + ", which the new records of their keys could overtake. Stop the producers, drain the queue, and retry. To "
        + "accept the reordering, run `ottla topics alter " + topic + " --partitions " + total
        + " --force`, or specify 'force' over HTTP.");
  }
}
