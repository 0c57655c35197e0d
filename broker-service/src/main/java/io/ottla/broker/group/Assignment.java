package io.ottla.broker.group;

import io.ottla.common.id.TopicIdPartition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a member reads now.
 *
 * @param epoch of the member; a commit may carry it, and is then refused if the assignment has changed since
 * @param complete false while others still hold partitions that this member is to get
 */
public record Assignment(long epoch, boolean complete, List<Part> parts) {
  public Assignment {
    parts = List.copyOf(parts);
  }

  /**
   * A partition.
   *
   * @param topic its topic's name
   * @param position where to read on; null if the group has not been here, so that the member's reset policy decides
   */
  public record Part(TopicIdPartition id, String topic, @Nullable Position position) {}
}
