package io.ottla.common.wire.admin;

import java.util.UUID;

/** The response to a {@link DeleteTopicRequest}, with the id of the deleted topic. */
public record DeleteTopicResponse(UUID topicId, long metadataIndex) implements AdminResponse {}
