package io.ottla.broker.http.api.v3;

import io.swagger.v3.oas.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/**
 * How far a group is behind in all.
 *
 * @param maxLagTopicName where it is furthest behind; null if it has no commit and no start position
 */
public record ConsumerGroupLagSummaryResource(String kind, Metadata metadata, String clusterId, String consumerGroupId,
    @Schema(
        description = "Who reads the partition with the largest lag; empty when no consumer does.") String maxLagConsumerId,
    @Schema(description = "Always null.") @Nullable String maxLagInstanceId, String maxLagClientId,
    @Schema(description = "Null if the group has no commit and no start position.") @Nullable String maxLagTopicName,
    @Schema(description = "Null if the group has no commit and no start position.") @Nullable Integer maxLagPartitionId,
    @Schema(description = "Null if the group has no commit and no start position.") @Nullable Long maxLag,
    @Schema(
        description = "Null while a partition that the group reads has no commit and no start position.") @Nullable Long totalLag,
    @Nullable Link maxLagConsumer, @Nullable Link maxLagPartition) {}
