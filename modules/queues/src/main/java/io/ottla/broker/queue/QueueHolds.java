package io.ottla.broker.queue;

import io.ottla.broker.coordinator.CoordinatorRouter;
import io.ottla.broker.log.cleaner.Hold;
import io.ottla.broker.partition.RetentionHolds;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.mirror.AwaitedQueues;
import io.ottla.common.metadata.queue.QueueDefinition;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;

/**
 * Makes retention and compaction wait for the records that queues and subscriptions have not settled. A broker keeps no
 * positions: it queries the coordinators whenever it is about to remove records of a topic with queues. If a position
 * is unknown, as for {@link AwaitedQueues}, all records of the partition count as unsettled. Thread-safe.
 */
public final class QueueHolds implements RetentionHolds {
  private final BrokerView view;
  private final CoordinatorRouter<QueueCalls> router;

  public QueueHolds(BrokerView view, CoordinatorRouter<QueueCalls> router) {
    this.view = view;
    this.router = router;
  }

  @Override
  public Function<TopicIdPartition, Hold> query(Collection<TopicIdPartition> partitions) {
    Pending pending = start(partitions);
    pending.query.await();
    return pending.holds();
  }

  /** Starts a query without waiting for the responses. */
  Pending start(Collection<TopicIdPartition> partitions) {
    return new Pending(view.image(), partitions);
  }

  private static List<QueueDefinition> holders(MetadataImage image, UUID topicId) {
    return image.topic(topicId).map(topic -> AwaitedQueues.holders(image, topic)).orElse(List.of());
  }

  private static boolean awaitsQueues(MetadataImage image, TopicIdPartition partition) {
    return image.topic(partition.topicId()).filter(topic -> AwaitedQueues.areMissing(image, topic)).isPresent();
  }

  private static long graceMs(MetadataImage image, TopicIdPartition partition) {
    return image.topic(partition.topicId()).filter(topic -> !image.isInternal(topic))
        .map(topic -> image.settings(topic).retentionQueueGraceMs()).orElse(0L);
  }

  /** A query that has been sent. */
  final class Pending {
    private final MetadataImage queried;
    private final PositionQuery query;

    private Pending(MetadataImage image, Collection<TopicIdPartition> partitions) {
      this.queried = image;
      this.query = new PositionQuery(router, image, partitions.stream()
          .filter(one -> !holders(image, one.topicId()).isEmpty() && graceMs(image, one) > 0).toList(),
          QueueDefinition::holdsRetention);
    }

    /** Returns the holds according to the responses so far. */
    Function<TopicIdPartition, Hold> holds() {
      Map<TopicIdPartition, QueueCall.Position> positions = query.positions();
      return partition -> {
        // Outdated metadata may lack a queue, or its last seek.
        boolean outdated = view.outdated();
        MetadataImage image = view.image();
        if (outdated || awaitsQueues(image, partition)) {
          return new Hold(0, graceMs(image, partition));
        }
        List<QueueDefinition> queues = holders(image, partition.topicId());
        if (queues.isEmpty()) {
          return Hold.NONE;
        }
        QueueCall.Position position = positions.get(partition);
        boolean current = queues.equals(holders(queried, partition.topicId()));
        return new Hold(position != null && current ? Math.max(0, position.offset()) : 0, graceMs(image, partition));
      };
    }
  }
}
