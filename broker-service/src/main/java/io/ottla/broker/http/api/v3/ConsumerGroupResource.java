package io.ottla.broker.http.api.v3;

import io.ottla.broker.group.GroupDescription.State;
import io.swagger.v3.oas.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/**
 * A consumer group.
 *
 * @param isSimple it has only offsets, or readers that chose their partitions themselves
 * @param coordinator the broker that looks after it; null while there is none
 */
public record ConsumerGroupResource(String kind, Metadata metadata, String clusterId, String consumerGroupId,
    @Schema(description = "It has only offsets, or consumers that chose their partitions themselves.") boolean isSimple,
    @Schema(description = "How partitions are shared; empty when they are not.") String partitionAssignor,
    @Schema(
        description = "EMPTY: no consumer shares partitions. RECONCILING: partitions are on their way from one to "
            + "another.") State state,
    String type, boolean isMixedConsumerGroup,
    @Schema(description = "The broker that looks after it; null while there is none.") @Nullable Link coordinator,
    Link consumers, Link lagSummary) {}
