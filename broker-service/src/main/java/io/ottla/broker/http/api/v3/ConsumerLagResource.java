package io.ottla.broker.http.api.v3;

import io.swagger.v3.oas.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/**
 * How far a group is behind in a partition.
 *
 * @param currentOffset its commit, or else its start position; null if it has neither
 * @param logEndOffset the offset that the next record will get; null while that cannot be asked
 * @param lag null when one of the two is
 * @param consumerId who reads it; empty when no consumer does
 */
public record ConsumerLagResource(String kind, Metadata metadata, String clusterId, String consumerGroupId,
    String topicName, int partitionId,
    @Schema(
        description = "The group's commit, or else its start position; null if it has neither.") @Nullable Long currentOffset,
    @Schema(
        description = "What the next record will get; null while the partition has no leader.") @Nullable Long logEndOffset,
    @Schema(
        description = "The offsets between the two that can still be read; null if either is null.") @Nullable Long lag,
    @Schema(description = "Empty when no consumer reads the partition.") String consumerId,
    @Schema(description = "Always null.") @Nullable String instanceId, String clientId) {}
