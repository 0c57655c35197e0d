package io.ottla.common.wire.broker;

import io.ottla.common.error.ErrorCode;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The response to an {@link AlterPartitionsRequest}, with one result per partition in request order. */
public record AlterPartitionsResponse(List<Item> partitions) {
  /**
   * The result for one partition.
   *
   * @param error null if the change was accepted
   * @param leaderEpoch the leader epoch after the change, or the current one if the change was rejected
   * @param partitionEpoch the partition epoch after the change, or the current one if the change was rejected
   * @param metadataIndex the index of the entry that contains the change; the sender adopts the new ISR when its own
   *     image reaches this index
   */
  public record Item(UUID topicId, int partition, @Nullable ErrorCode error, @Nullable String message, int leaderEpoch,
      int partitionEpoch, long metadataIndex) {}
}
