package io.ottla.common.wire.admin;

/** The response to a change of topic settings, cluster settings or security data. */
public record AlterTopicConfigsResponse(long metadataIndex) implements AdminResponse {}
