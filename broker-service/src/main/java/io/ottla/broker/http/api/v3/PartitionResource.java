package io.ottla.broker.http.api.v3;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.swagger.v3.oas.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/**
 * A partition.
 *
 * @param leader the leading replica; absent without one
 */
public record PartitionResource(String kind, Metadata metadata, String clusterId, String topicName, int partitionId,
    @Schema(
        description = "The leading replica; absent without one.") @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Link leader,
    Link replicas, Link reassignment) {}
