package io.ottla.common.metadata.json;

import io.ottla.common.metadata.ImageBuilder;
import io.ottla.common.metadata.json.StrictMapper.Typed;
import io.ottla.common.metadata.registry.CompatibilityLevel;
import io.ottla.common.metadata.registry.CompatibilityPolicy;
import io.ottla.common.metadata.registry.RegistryConfig;
import io.ottla.common.metadata.registry.RegistryImage;
import io.ottla.common.metadata.registry.RegistryMode;
import io.ottla.common.metadata.registry.SchemaContent;
import io.ottla.common.metadata.registry.SchemaReference;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.metadata.registry.StoredSchema;
import io.ottla.common.metadata.registry.Subject;
import io.ottla.common.metadata.registry.SubjectVersion;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The snapshot lines of the schema registry. Unlike log records, they have revisions and soft-deleted versions. */
final class RegistryLines {
  static final String REGISTRY = "RegistryState";
  static final String SCHEMA = "RegisteredSchemaState";
  static final String SUBJECT = "SubjectState";

  record RegistryLine(long revision, long nextId) {}

  record SchemaLine(int id, UUID guid, long revision, SchemaType schemaType, String text,
      List<SchemaReference> references, @Nullable String metadata) {}

  record SubjectLine(String subject, long revision, @Nullable CompatibilityLevel compatibility,
      @Nullable Boolean normalize, @Nullable CompatibilityPolicy policy, @Nullable RegistryMode mode,
      List<Version> versions) {}

  record Version(int version, int id, boolean deleted) {}

  interface LineWriter {
    void line(Typed line);
  }

  private RegistryLines() {
  }

  /** Writes nothing for a registry that was never changed, so that older versions can read the snapshot. */
  static void write(RegistryImage registry, LineWriter out) {
    if (registry.revision() == 0) {
      return;
    }
    out.line(new Typed(REGISTRY, new RegistryLine(registry.revision(), registry.nextId())));
    for (StoredSchema schema : registry.schemas().values()) {
      out.line(new Typed(SCHEMA, new SchemaLine(schema.id(), schema.guid(), schema.revision(), schema.type(),
          schema.text(), schema.references(), schema.metadata())));
    }
    if (!registry.global().isEmpty()) {
      out.line(line(registry.global()));
    }
    for (Subject subject : registry.subjects().values()) {
      out.line(line(subject));
    }
  }

  private static Typed line(Subject subject) {
    RegistryConfig config = subject.config();
    return new Typed(SUBJECT, new SubjectLine(subject.name(), subject.revision(), config.compatibility(),
        config.normalize(), config.policy(), subject.mode().orElse(null),
        subject.versions().values().stream().map(one -> new Version(one.version(), one.id(), one.deleted())).toList()));
  }

  static void add(RegistryLine line, ImageBuilder image) {
    image.beginRegistry(line.revision()).skipIdsTo(line.nextId());
  }

  static void add(SchemaLine line, ImageBuilder image) {
    image.registry().restore(new StoredSchema(line.id(), line.guid(), line.revision(),
        new SchemaContent(line.schemaType(), line.text(), line.references(), line.metadata())));
  }

  static void add(SubjectLine line, ImageBuilder image) {
    image.registry().restore(line.subject(), line.revision(),
        line.versions().stream().map(one -> new SubjectVersion(line.subject(), one.version(), one.id(), one.deleted()))
            .toList(),
        new RegistryConfig(line.compatibility(), line.normalize(), line.policy()), line.mode());
  }
}
