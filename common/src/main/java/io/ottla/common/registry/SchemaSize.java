package io.ottla.common.registry;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.RegisteredSchemaRecord;
import io.ottla.common.metadata.json.MetadataJson;
import io.ottla.common.metadata.registry.RegistryLimits;
import io.ottla.common.metadata.registry.SchemaContent;
import java.util.List;
import java.util.UUID;

/** Enforces the size limits of one schema. Its methods throw SCHEMA_TOO_LARGE. */
public final class SchemaSize {
  private SchemaSize() {
  }

  /** Lets a broker reject a schema before a controller has to hold it in memory. */
  public static void requireStorable(SchemaContent content) {
    require(content);
    requireFitsInEntry(List.of(RegisteredSchemaRecord.of(1, new UUID(0, 0), content)));
  }

  static void require(SchemaContent content) {
    long bytes = RegistryLimits.schemaBytes(content);
    if (bytes > RegistryLimits.MAX_SCHEMA_BYTES) {
      throw ErrorCode.SCHEMA_TOO_LARGE.exception("The schema has " + bytes + " bytes, and the limit is "
          + RegistryLimits.MAX_SCHEMA_BYTES + ". Move parts of it into referenced schemas.");
    }
  }

  /** JSON escapes can make a text six times as long. */
  static void requireFitsInEntry(List<MetadataRecord> records) {
    if (records.stream().mapToLong(MetadataJson::sizeBound).sum() > MetadataRecord.MAX_ENTRY_BYTES
        && MetadataJson.encode(records).length > MetadataRecord.MAX_ENTRY_BYTES) {
      throw ErrorCode.SCHEMA_TOO_LARGE.exception("The schema and its references take more than "
          + MetadataRecord.MAX_ENTRY_BYTES + " bytes when they are stored as JSON.");
    }
  }
}
