package io.ottla.common.wire.admin;

/**
 * The response to an {@link AlterTopicSchemaRequest}.
 *
 * @param created whether the request gave a schema to a topic that had none
 */
public record AlterTopicSchemaResponse(int version, boolean created, long metadataIndex) implements AdminResponse {}
