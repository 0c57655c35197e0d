package io.ottla.common.metadata.registry;

import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A registered schema. The versions to which it refers, directly or not, exist for as long as the schema does.
 *
 * @param revision the index of the metadata log entry that added the schema. An import can give a permanently deleted
 *     id to another schema, so a cache must compare the revision in addition to the id.
 */
public record StoredSchema(int id, UUID guid, long revision, SchemaContent content, Fingerprint fingerprint) {
  public StoredSchema(int id, UUID guid, long revision, SchemaContent content) {
    this(id, guid, revision, content, content.fingerprint());
  }

  public SchemaType type() {
    return content.type();
  }

  public String text() {
    return content.text();
  }

  public List<SchemaReference> references() {
    return content.references();
  }

  public @Nullable String metadata() {
    return content.metadata();
  }
}
