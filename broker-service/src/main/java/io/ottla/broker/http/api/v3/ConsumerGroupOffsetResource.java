package io.ottla.broker.http.api.v3;

import io.swagger.v3.oas.annotations.media.Schema;

/** The offset at which a group resumes in one partition. The fields are those of a request that sets it. */
public record ConsumerGroupOffsetResource(String topicName, int partitionId,
    @Schema(description = "The offset of the next record to consume.") long offset,
    @Schema(description = "The text that the client stored with the commit.") String commitMetadata,
    @Schema(
        description = "True if the group started at this offset and has not committed in the partition yet.") boolean isStart) {}
