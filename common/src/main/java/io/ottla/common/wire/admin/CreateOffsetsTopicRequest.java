package io.ottla.common.wire.admin;

/**
 * {@code POST /cluster/v1/topics/offsets}: makes the internal topic that keeps consumer groups, or tells which it is.
 * May be repeated at will.
 */
public record CreateOffsetsTopicRequest() implements AdminRequest<CreateTopicResponse> {}
