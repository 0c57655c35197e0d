package io.ottla.broker.http.api.v3;

import io.ottla.broker.gateway.PartitionOffsets;
import io.ottla.broker.group.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a group in one partition.
 *
 * @param position the commit, or else the start position; null if the group has neither
 * @param range null while the partition's leader does not respond
 * @param consumer the member that reads the partition, or empty
 */
record PartitionLag(TopicPartition partition, @Nullable Long position, @Nullable PartitionOffsets range,
    String consumer) {
  /** Returns null if the position or the range is unknown. */
  @Nullable
  Long lag() {
    return position == null || range == null ? null : range.lag(position);
  }
}
