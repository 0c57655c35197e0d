package io.ottla.common.id;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a partition by topic id and partition number, starting at 0. Unlike a topic name, a topic id is assigned
 * randomly at creation and is never reused.
 */
public record TopicIdPartition(UUID topicId, int partition) implements Comparable<TopicIdPartition> {
  /** Rejects a negative partition number, which indicates a bug in the caller rather than invalid user input. */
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

  /**
   * Implemented explicitly because this class is the lookup key for every record batch, and the compiler-generated
   * {@code equals} is slow until the JIT compiler has optimised its caller.
   */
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
