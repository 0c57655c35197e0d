package io.ottla.broker.registry;

import io.ottla.broker.security.RequestContext;
import io.ottla.common.metadata.registry.RegistryImage;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.metadata.registry.StoredSchema;
import io.ottla.common.metadata.registry.Subject;
import io.ottla.common.metadata.registry.SubjectVersion;
import io.ottla.common.security.AclOperation;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Reads subjects, versions and schemas for one request. Lists omit the subjects that the caller may not describe. The
 * broker catches up with the controller before it reports that something does not exist.
 */
public final class SubjectQueries {
  /** The version number that selects a subject's latest version. */
  public static final int LATEST = -1;

  private final RegisteredSchemas schemas;
  private final RegistryAccess access;
  private final RequestContext context;

  /** Selects the subjects or versions of a list by whether they are soft-deleted. */
  public enum Selection {
    LIVE,
    ALL,
    DELETED;

    boolean includes(boolean deleted) {
      return this == ALL || deleted == (this == DELETED);
    }
  }

  SubjectQueries(RegisteredSchemas schemas, RegistryAccess access, RequestContext context) {
    this.schemas = schemas;
    this.access = access;
    this.context = context;
  }

  /** Returns sorted names. A subject is soft-deleted if all its versions are. */
  public Stream<String> subjects(String prefix, Selection selection) {
    return visible(schemas.image(), prefix).filter(subject -> selection.includes(subject.latest().isEmpty()))
        .map(Subject::name);
  }

  public Stream<Integer> versions(String subject, Selection selection) {
    access.require(context, AclOperation.DESCRIBE, subject);
    return schemas
        .query(image -> image.subject(subject).filter(_ -> exists(image, subject, selection != Selection.LIVE)))
        .orElseThrow(() -> RegistryErrors.noSubject(subject)).versions().values().stream()
        .filter(version -> selection.includes(version.deleted())).map(SubjectVersion::version);
  }

  /** @param version a number, or {@link #LATEST} */
  public RegisteredVersion version(String subject, int version, boolean includeDeleted) {
    access.requireReadable(context, subject,
        find(schemas.image(), subject, version, includeDeleted).map(RegisteredVersion::version).stream().toList());
    Optional<RegisteredVersion> found = schemas.query(image -> find(image, subject, version, includeDeleted));
    // The latest version may have changed since the first check.
    access.requireReadable(context, subject, found.map(RegisteredVersion::version).stream().toList());
    return found.orElseThrow(() -> exists(schemas.image(), subject, includeDeleted)
        ? RegistryErrors.noVersion(version) : RegistryErrors.noSubject(subject));
  }

  /** Returns the ids of the schemas that refer directly to a version. */
  public Stream<Integer> referrers(String subject, int version, boolean includeDeleted) {
    int number = version(subject, version, includeDeleted).version().version();
    RegistryImage image = schemas.image();
    return image.referrers(subject, number).stream()
        .filter(id -> (includeDeleted || image.isLive(id)) && access.mayRead(context, id));
  }

  /** Returns the versions of all subjects with a prefix, by subject and version. */
  public Stream<RegisteredVersion> all(String prefix, boolean latestOnly, boolean includeDeleted) {
    RegistryImage image = schemas.image();
    return visible(image, prefix).flatMap(subject -> latestOnly
        ? find(image, subject.name(), LATEST, includeDeleted).stream()
        : subject.versions().values().stream().filter(version -> includeDeleted || !version.deleted())
            .map(version -> RegisteredVersion.of(image, version)));
  }

  /** Works without the controllers, so that a backup does not depend on them. */
  public RegistryExport export() {
    if (schemas.image().revision() > 0) {
      schemas.tryCatchUp();
    }
    return RegistryExport.of(schemas.image(), access, context.caller());
  }

  /** Returns a schema, also if all its versions are soft-deleted. */
  public StoredSchema schema(int id) {
    StoredSchema found = schemas.query(image -> image.schema(id)).orElseThrow(() -> RegistryErrors.noSchema(id));
    access.requireReadable(context, id);
    return found;
  }

  /** Returns the schema with the lowest id that has this guid and that the caller may read. */
  public StoredSchema schema(UUID guid) {
    List<StoredSchema> found = schemas.query(image -> Optional.of(image.schemas(guid)).filter(all -> !all.isEmpty()))
        .orElseThrow(() -> RegistryErrors.noSchema(guid));
    return found.stream().filter(one -> access.mayRead(context, one.id())).findFirst()
        .orElseGet(() -> schema(found.getFirst().id()));
  }

  /** Returns the versions that have an id, by subject and version. */
  public Stream<SubjectVersion> versionsOf(int id, boolean includeDeleted) {
    StoredSchema found = schema(id);
    return schemas.image().versionsOf(found.id()).stream()
        .filter(one -> (includeDeleted || !one.deleted()) && access.mayDescribe(context.caller(), one.subject()));
  }

  /** Returns a Protobuf schema as a base64 descriptor, and any other schema as it is stored. */
  public String serializedText(StoredSchema stored) {
    if (stored.type() != SchemaType.PROTOBUF) {
      return stored.text();
    }
    return schemas.permits().run(stored.text().length(), schemas.resolve(stored).parsed()::serializedText);
  }

  static boolean exists(RegistryImage image, String subject, boolean includeDeleted) {
    return image.subject(subject)
        .filter(known -> includeDeleted ? !known.versions().isEmpty() : known.latest().isPresent()).isPresent();
  }

  /** The latest version is soft-deleted only if the subject has no live version. */
  static Optional<RegisteredVersion> find(RegistryImage image, String subject, int version, boolean includeDeleted) {
    Optional<SubjectVersion> found = version != LATEST ? image.version(subject, version)
        : image.latest(subject).or(() -> image.scope(subject).versions().descendingMap().values().stream().findFirst());
    return found.filter(one -> includeDeleted || !one.deleted()).map(one -> RegisteredVersion.of(image, one));
  }

  private Stream<Subject> visible(RegistryImage image, String prefix) {
    return image.subjects().tailMap(prefix, true).values().stream().takeWhile(one -> one.name().startsWith(prefix))
        .filter(one -> !one.versions().isEmpty() && access.mayDescribe(context.caller(), one.name()));
  }
}
