package io.ottla.common.wire.admin;

import static java.util.Objects.requireNonNull;

import io.ottla.common.metadata.registry.Revisions;
import io.ottla.common.metadata.registry.SchemaContent;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The request body of {@code POST /cluster/v1/registry/schemas}, which adds a schema to a subject. The broker has
 * parsed the schema and checked its compatibility. If the subject already has the schema, the request changes nothing.
 * Otherwise it fails with INVALID_UPDATE_VERSION unless {@code revisions} are still current.
 *
 * @param id the id to import the schema with, or null if the request is not an import
 * @param version the version to import, or outside an import the version that the client expects; null for the next
 * @param guid the guid to import, or null to derive it from the content
 * @param force whether an import is also permitted in the mode READWRITE
 */
public record RegisterSchemaRequest(String subject, SchemaContent content, Revisions revisions, @Nullable Integer id,
    @Nullable Integer version, @Nullable UUID guid, boolean force)
    implements
      RegistryRequest<RegisterSchemaResponse> {
  public RegisterSchemaRequest {
    requireNonNull(subject, "subject");
    requireNonNull(content, "content");
    requireNonNull(revisions, "revisions");
  }

  public RegisterSchemaRequest(String subject, SchemaContent content, Revisions revisions, @Nullable Integer id,
      @Nullable Integer version, @Nullable UUID guid) {
    this(subject, content, revisions, id, version, guid, false);
  }

  public RegisterSchemaRequest(String subject, SchemaContent content, Revisions revisions) {
    this(subject, content, revisions, null, null, null);
  }

  @Override
  public String toString() {
    return (id == null ? "register " : "import id " + id + " as ") + content + " in subject " + subject;
  }
}
