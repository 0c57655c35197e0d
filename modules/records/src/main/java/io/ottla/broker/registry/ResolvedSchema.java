package io.ottla.broker.registry;

import io.ottla.broker.registry.format.ParsedSchema;
import io.ottla.common.metadata.registry.SchemaType;
import java.util.UUID;

/** A registered schema that has been parsed together with its references. */
public record ResolvedSchema(int id, UUID guid, SchemaType type, ParsedSchema parsed) {}
