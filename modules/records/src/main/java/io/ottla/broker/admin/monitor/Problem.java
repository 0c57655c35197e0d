package io.ottla.broker.admin.monitor;

import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionCounter.Condition;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import java.util.Set;

/** A condition of a partition that needs attention, defined as for the metrics. */
public enum Problem {
  UNDER_REPLICATED(Condition.UNDER_REPLICATED),
  UNDER_MIN_ISR(Condition.UNDER_MIN_ISR),
  OFFLINE(Condition.OFFLINE);

  private final Condition condition;

  Problem(Condition condition) {
    this.condition = condition;
  }

  boolean affects(MetadataImage image, TopicImage topic, PartitionState partition) {
    // Looking up the topic's setting is slow, and the setting matters only for an under-replicated partition.
    boolean needsSetting = this == UNDER_MIN_ISR && UNDER_REPLICATED.affects(image, topic, partition);
    return condition.holds(partition, needsSetting ? image.configuredMinIsr(topic) : 0, Set.of());
  }

  int count(MetadataImage image, TopicImage topic) {
    int count = 0;
    for (PartitionState partition : topic.partitions()) {
      count += affects(image, topic, partition) ? 1 : 0;
    }
    return count;
  }
}
