package io.ottla.common.wire.admin;

/**
 * The request body of {@code POST /cluster/v1/topics/offsets}. Creates the internal offsets topic, or returns the
 * existing one. The request is idempotent.
 */
public record CreateOffsetsTopicRequest() implements AdminRequest<CreateTopicResponse> {}
