package io.ottla.common.id;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A partition named by its topic's id, which is never reused, unlike the name.
 *
 * @param topicId random id given to the topic when it was created
 * @param partition number within the topic, from 0
 */
public record TopicIdPartition(UUID topicId, int partition) implements Comparable<TopicIdPartition> {
  /** Rejects negative partition numbers: they are a caller's bug, not input. */
  public TopicIdPartition {
    if (partition < 0) {
      throw new IllegalArgumentException("partition " + partition + " is negative");
    }
  }

  @Override
  public int compareTo(TopicIdPartition other) {
    int byTopic = topicId.compareTo(other.topicId);
    return byTopic != 0 ? byTopic : Integer.compare(partition, other.partition);
  }

  /** Written out: every batch is looked up by it, and a record's own is slow until the JVM has optimised its caller. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof TopicIdPartition that && partition == that.partition && topicId.equals(that.topicId);
  }

  @Override
  public int hashCode() {
    return 31 * topicId.hashCode() + partition;
  }

  @Override
  public String toString() {
    return topicId + "-" + partition;
  }
}
