package io.ottla.common.wire.admin;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The response to a request that creates a topic.
 *
 * @param topicId the new topic's id, or null for a validate-only request
 * @param metadataIndex the index of the entry that created the topic; a later index if the topic already existed, or 0
 *     for a validate-only request
 */
public record CreateTopicResponse(@Nullable UUID topicId, String name, int partitions, int replicationFactor,
    long metadataIndex) implements AdminResponse {}
