package io.ottla.common.registry;

import io.ottla.common.metadata.MetadataRecord;
import java.util.List;

/**
 * An accepted change to the schema registry.
 *
 * @param records the records of the next metadata log entry, or none if the registry already has the requested state
 */
public record RegistryChange<R>(List<MetadataRecord> records, R response) {}
