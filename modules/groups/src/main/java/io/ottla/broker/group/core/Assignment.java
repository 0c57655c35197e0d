package io.ottla.broker.group.core;

import io.ottla.common.id.TopicIdPartition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The partitions that a member currently owns, with its position in each.
 *
 * @param epoch the member epoch. A commit that includes this epoch is rejected if the assignment has changed since
 * @param complete false while the assignment differs from the target assignment, for example because other members
 *     still own partitions that this member is to receive
 */
public record Assignment(long epoch, boolean complete, List<Part> parts) {
  public Assignment {
    parts = List.copyOf(parts);
  }

  /**
   * One assigned partition.
   *
   * @param position the next read position; null if the group has no offset, so that the offset reset policy applies
   */
  public record Part(TopicIdPartition id, String topic, @Nullable Position position) {}
}
