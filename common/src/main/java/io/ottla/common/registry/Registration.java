package io.ottla.common.registry;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.RegisteredSchemaRecord;
import io.ottla.common.metadata.MetadataRecord.SubjectVersionRecord;
import io.ottla.common.metadata.registry.RegistryImage;
import io.ottla.common.metadata.registry.RegistryLimits;
import io.ottla.common.metadata.registry.RegistryMode;
import io.ottla.common.metadata.registry.SchemaContent;
import io.ottla.common.metadata.registry.SchemaReference;
import io.ottla.common.metadata.registry.StoredSchema;
import io.ottla.common.metadata.registry.Subject;
import io.ottla.common.metadata.registry.SubjectVersion;
import io.ottla.common.wire.admin.RegisterSchemaRequest;
import io.ottla.common.wire.admin.RegisterSchemaResponse;
import java.util.List;
import java.util.SortedSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides one registration or import: assigns the id and the version, and enforces the mode and the limits. */
final class Registration {
  private final MetadataImage image;
  private final RegistryImage registry;
  private final RegisterSchemaRequest request;
  private final Subject subject;
  private final SchemaContent content;

  Registration(MetadataImage image, RegisterSchemaRequest request) {
    this.image = image;
    this.registry = image.registry();
    this.request = request;
    this.subject = registry.scope(request.subject());
    this.content = request.content();
  }

  RegistryChange<RegisterSchemaResponse> decide() {
    SchemaSize.require(content);
    Integer id = request.id();
    return id == null ? register() : importAs(id);
  }

  private RegistryChange<RegisterSchemaResponse> register() {
    // The lookup precedes the comparison of revisions, so that the retry of a committed request succeeds.
    SubjectVersion known = registry.find(subject.name(), content, true).orElse(null);
    if (known != null && !known.deleted()) {
      return unchanged(known);
    }
    RegistryRules.requireWritable(registry, subject.name());
    if (registry.effectiveMode(subject.name()) == RegistryMode.IMPORT) {
      throw notPermitted("Subject " + subject.name() + " is in the mode IMPORT, in which a schema must have an id.");
    }
    requireCurrentRevisions();
    requireReferences(false);
    int version = nextVersion();
    if (request.version() != null && request.version() != version) {
      throw ErrorCode.INVALID_REGISTRY_SCHEMA.exception("The schema has version " + request.version()
          + ", but the next version of subject " + subject.name() + " is " + version + ".");
    }
    int id = known != null ? known.id() : sharedOrNextId();
    RegistryChange<RegisterSchemaResponse> added = add(id, version, null);
    return KeyVersionPin.before(image, subject, id).map(pin -> with(added, pin)).orElse(added);
  }

  private static RegistryChange<RegisterSchemaResponse> with(RegistryChange<RegisterSchemaResponse> change,
      MetadataRecord record) {
    List<MetadataRecord> records = Stream.concat(change.records().stream(), Stream.of(record)).toList();
    SchemaSize.requireFitsInEntry(records);
    return new RegistryChange<>(records, change.response());
  }

  private RegistryChange<RegisterSchemaResponse> importAs(int id) {
    if (request.force()) {
      RegistryRules.requireWritable(registry, subject.name());
    } else if (registry.effectiveMode(subject.name()) != RegistryMode.IMPORT) {
      throw notPermitted("A schema may have an id only in the mode IMPORT, but subject " + subject.name()
          + " is in the mode " + registry.effectiveMode(subject.name()) + ".");
    }
    Integer version = request.version();
    if (id < 1) {
      throw ErrorCode.INVALID_REGISTRY_SCHEMA.exception("The id must be at least 1, but is " + id + ".");
    }
    RegistryRules.requireIdsRemain(registry, id);
    if (version != null && version < 1) {
      throw ErrorCode.INVALID_SUBJECT_VERSION.exception("The version must be at least 1, but is " + version + ".");
    }
    if (registry.schema(id).filter(stored -> !stored.content().equals(content)).isPresent()) {
      throw notPermitted("The id " + id + " belongs to another schema.");
    }
    SubjectVersion known =
        (version == null ? registry.find(subject.name(), id) : subject.version(version)).orElse(null);
    if (known != null && known.id() != id) {
      String conflict = "Version " + version + " of subject " + subject.name() + " has ";
      throw schema(known).content().equals(content)
          ? ErrorCode.SCHEMA_ID_MISMATCH.exception(conflict + "this schema with the id " + known.id() + ".")
          : notPermitted(conflict + "another schema.");
    }
    if (known != null && !known.deleted()) {
      return unchanged(known);
    }
    requireCurrentRevisions();
    requireReferences(true);
    return add(id, version != null ? version : nextVersion(), request.guid());
  }

  private void requireCurrentRevisions() {
    if (!request.revisions().equals(registry.revisions(subject.name(), content.references()))) {
      throw ErrorCode.INVALID_UPDATE_VERSION.exception("Subject " + subject.name()
          + ", a referenced subject or the global settings were changed concurrently. Retry the request.");
    }
  }

  private void requireReferences(boolean mayBeDeleted) {
    List<SchemaReference> references = content.references();
    if (references.size() > RegistryLimits.MAX_REFERENCES
        || registry.dependencies(references).size() > RegistryLimits.MAX_REFERENCES) {
      throw ErrorCode.SCHEMA_TOO_LARGE.exception(
          "The schema has more than " + RegistryLimits.MAX_REFERENCES + " direct and indirect references.");
    }
    for (SchemaReference reference : references) {
      if (registry.version(reference.subject(), reference.version()).filter(one -> mayBeDeleted || !one.deleted())
          .isEmpty()) {
        throw ErrorCode.INVALID_REGISTRY_SCHEMA.exception("The schema refers to version " + reference.version()
            + " of subject " + reference.subject() + ", which does not exist or is deleted.");
      }
    }
  }

  private int nextVersion() {
    int highest = subject.versions().isEmpty() ? 0 : subject.versions().lastKey();
    if (highest == Integer.MAX_VALUE) {
      throw ErrorCode.SCHEMA_TOO_LARGE.exception("Subject " + subject.name() + " has version " + highest
          + ", which is the highest possible. Permanently delete that version, or use another subject.");
    }
    return highest + 1;
  }

  private int sharedOrNextId() {
    SortedSet<Integer> ids = registry.ids(content.fingerprint());
    if (!ids.isEmpty()) {
      return ids.first();
    }
    if (registry.nextId() > Integer.MAX_VALUE) {
      throw ErrorCode.SCHEMA_TOO_LARGE.exception("The registry has used the highest possible id, " + Integer.MAX_VALUE
          + ". New schemas can only be imported with an unused id.");
    }
    return (int) registry.nextId();
  }

  private RegistryChange<RegisterSchemaResponse> add(int id, int version, @Nullable UUID importedGuid) {
    if (subject.versions().size() >= RegistryLimits.MAX_VERSIONS && subject.version(version).isEmpty()) {
      throw ErrorCode.SCHEMA_TOO_LARGE.exception("Subject " + subject.name() + " has " + RegistryLimits.MAX_VERSIONS
          + " versions, which is the limit. Permanently delete unused versions first.");
    }
    MetadataRecord versionRecord = new SubjectVersionRecord(subject.name(), version, id);
    StoredSchema stored = registry.schema(id).orElse(null);
    if (stored != null) {
      return new RegistryChange<>(List.of(versionRecord),
          new RegisterSchemaResponse(id, version, stored.guid(), image.index() + 1));
    }
    // The derived guid does not depend on the type, so one text that is valid in two languages has it twice.
    UUID derived = content.guid();
    UUID guid = importedGuid == null ? derived : importedGuid;
    if (!guid.equals(derived) && registry.schemas(guid).stream().anyMatch(this::decodesDifferently)) {
      throw notPermitted("The guid " + guid + " belongs to another schema.");
    }
    List<MetadataRecord> records = List.of(RegisteredSchemaRecord.of(id, guid, content), versionRecord);
    SchemaSize.requireFitsInEntry(records);
    return new RegistryChange<>(records, new RegisterSchemaResponse(id, version, guid, image.index() + 1));
  }

  private boolean decodesDifferently(StoredSchema other) {
    return other.type() != content.type() || !other.text().equals(content.text())
        || !other.references().equals(content.references());
  }

  private RegistryChange<RegisterSchemaResponse> unchanged(SubjectVersion known) {
    return new RegistryChange<>(List.of(),
        new RegisterSchemaResponse(known.id(), known.version(), schema(known).guid(), image.index()));
  }

  private StoredSchema schema(SubjectVersion version) {
    return registry.schema(version.id()).orElseThrow();
  }

  private static OttlaException notPermitted(String message) {
    return ErrorCode.NOT_PERMITTED_IN_MODE.exception(message);
  }
}
