package io.ottla.common.wire.admin;

import java.util.UUID;

/** The response to a {@link RegisterSchemaRequest}, with the new version or the one that already had the schema. */
public record RegisterSchemaResponse(int id, int version, UUID guid, long metadataIndex) implements AdminResponse {}
