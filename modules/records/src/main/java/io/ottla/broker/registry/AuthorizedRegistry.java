package io.ottla.broker.registry;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.registry.SchemaMatcher.Purpose;
import io.ottla.broker.registry.format.ParsedSchema;
import io.ottla.broker.registry.format.PathRule;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.registry.EffectiveConfig;
import io.ottla.common.metadata.registry.RegistryImage;
import io.ottla.common.metadata.registry.RegistryLimits;
import io.ottla.common.metadata.registry.RegistryMode;
import io.ottla.common.metadata.registry.Revisions;
import io.ottla.common.metadata.registry.SchemaContent;
import io.ottla.common.metadata.registry.SchemaReference;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.metadata.registry.StoredSchema;
import io.ottla.common.metadata.registry.SubjectVersion;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.registry.SchemaSize;
import io.ottla.common.security.AclOperation;
import io.ottla.common.wire.admin.RegisterSchemaRequest;
import io.ottla.common.wire.admin.RegisterSchemaResponse;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Registers, looks up and checks schemas for one request. A registration uses optimistic concurrency control: the
 * broker checks compatibility in its own image, and the controller rejects the change if the subject, the configs or
 * the references have changed since. All methods may block.
 */
public final class AuthorizedRegistry {
  /** Each conflict means that another change has succeeded, so this many clients can change one subject at once. */
  private static final int MAX_ATTEMPTS = 100;

  private final AuthorizedAdmin cluster;
  private final RegisteredSchemas schemas;
  private final SchemaMatcher matcher;
  private final RegistryAccess access;
  private final RequestContext context;

  AuthorizedRegistry(AuthorizedAdmin cluster, RegisteredSchemas schemas, SchemaMatcher matcher, RegistryAccess access,
      RequestContext context) {
    this.cluster = cluster;
    this.schemas = schemas;
    this.matcher = matcher;
    this.access = access;
    this.context = context;
  }

  /** Returns the live version that has the schema, and adds one if there is none. */
  public RegisteredVersion register(String subject, Submission submission) {
    return register(subject, submission, _ -> {});
  }

  /** Registers a schema, with a warning if code that is generated from its text has other message paths. */
  public RegisteredVersion register(String subject, Submission submission, Consumer<String> warnings) {
    if (submission.id() == null) {
      requireAnyVersionReadable(subject);
    } else {
      RegistryErrors.requireValidSubject(subject);
      cluster.requireOnCluster(AclOperation.ALTER_CONFIGS);
    }
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      RegistryImage image =
          submission.id() == null ? imageWithReadableReferences(submission) : imageWithReferences(submission);
      try (Candidate candidate = candidate(image, subject, submission)) {
        Optional<RegisteredVersion> registered =
            submission.id() == null ? tryRegister(image, subject, submission, candidate, warnings)
                : Optional.of(importSchema(image, subject, submission, candidate, submission.id()));
        if (registered.isPresent()) {
          return registered.get();
        }
      } catch (OttlaException e) {
        if (e.code() != ErrorCode.INVALID_UPDATE_VERSION) {
          throw e;
        }
        schemas.catchUp();
      }
      schemas.metrics().conflict();
    }
    throw ErrorCode.BUSY.exception("Other clients keep changing subject '" + subject + "'. Retry the request.");
  }

  /** Registers a schema that has no references, and returns it in parsed form. */
  public SubjectSchema registerText(String subject, SchemaType type, String text, Consumer<String> warnings) {
    RegisteredVersion registered = register(subject, Submission.of(type, text), warnings);
    new RegistrationWarnings(schemas).of(registered).forEach(warnings);
    return schemas.resolve(registered);
  }

  /** Parses a schema that has no references, without registering it. */
  public ParsedSchema parse(SchemaType type, String text) {
    SchemaContent content = Submission.of(type, text).content();
    try (Candidate candidate = new Candidate(schemas.image(), content, false, defaultRule(), schemas.permits())) {
      return candidate.parsed();
    }
  }

  /** Returns the version of a subject that has the schema. */
  public RegisteredVersion lookUp(String subject, Submission submission, boolean includeDeleted) {
    requireAnyVersionReadable(subject);
    Optional<RegisteredVersion> found = schemas.query(image -> {
      if (!SubjectQueries.exists(image, subject, includeDeleted)) {
        return Optional.empty();
      }
      RegistryImage current = imageWithReadableReferences(submission);
      Purpose purpose = submission.origin() == null ? Purpose.LOOKUP : Purpose.IDENTITY;
      try (Candidate candidate = candidate(current, subject, submission)) {
        return matcher.findLive(current, subject, candidate, purpose)
            .or(() -> includeDeleted ? matcher.findDeleted(current, subject, candidate, purpose) : Optional.empty());
      }
    });
    access.requireReadable(context, subject, found.map(RegisteredVersion::version).stream().toList());
    return found.orElseThrow(() -> SubjectQueries.exists(schemas.image(), subject, includeDeleted)
        ? ErrorCode.SCHEMA_ID_NOT_FOUND.exception("Schema not found in subject '" + subject + "'.")
        : RegistryErrors.noSubject(subject));
  }

  /** Returns the conflicts for which a registration would be rejected, or an empty list. */
  public List<String> check(String subject, Submission submission) {
    requireReadable(subject);
    RegistryImage image = imageWithReadableReferences(submission);
    try (Candidate candidate = candidate(image, subject, submission)) {
      if (matcher.findLive(image, subject, candidate, Purpose.REGISTRATION).isPresent()
          || image.effectiveMode(subject) == RegistryMode.IMPORT) {
        return List.of();
      }
      candidate.parsedStrictly();
      return new CompatibilityCheck(schemas, candidate, image.effectiveConfig(subject)).withSubject(image, subject);
    }
  }

  /** Returns the conflicts with one version. Every schema is compatible with the latest version of no subject. */
  public List<String> check(String subject, int version, Submission submission) {
    requireReadable(subject);
    Optional<RegisteredVersion> other = version == SubjectQueries.LATEST
        ? SubjectQueries.find(schemas.image(), subject, version, false)
        : Optional.of(schemas.query(image -> SubjectQueries.find(image, subject, version, false))
            .orElseThrow(() -> RegistryErrors.noVersion(version)));
    RegistryImage image = imageWithReadableReferences(submission);
    try (Candidate candidate = candidate(image, subject, submission)) {
      candidate.parsedStrictly();
      return other.map(new CompatibilityCheck(schemas, candidate, image.effectiveConfig(subject))::with)
          .orElse(List.of());
    }
  }

  public ResolvedSchema resolve(int id) {
    return schemas.resolve(queries().schema(id));
  }

  /** @param version a number, or {@link SubjectQueries#LATEST} */
  public SubjectSchema resolve(String subject, int version) {
    return schemas.resolve(queries().version(subject, version, false));
  }

  public void requireReadable(String subject) {
    access.require(context, AclOperation.DESCRIBE, subject);
  }

  public void requireReadable(int id) {
    access.requireReadable(context, id);
  }

  private SubjectQueries queries() {
    return new SubjectQueries(schemas, access, context);
  }

  /** Returns an empty result if the subject has changed while the schema was checked. */
  private Optional<RegisteredVersion> tryRegister(RegistryImage image, String subject, Submission submission,
      Candidate candidate, Consumer<String> warnings) {
    Optional<RegisteredVersion> known = matcher.findLive(image, subject, candidate, Purpose.REGISTRATION);
    if (known.isPresent()) {
      access.requireReadable(context, subject, List.of(known.get().version()));
      StoredSchema stored = known.get().schema();
      // An equal text has equal paths, and need not be parsed.
      if (!stored.text().equals(candidate.sent().text())) {
        RegistrationWarnings.ofPaths(candidate.parsed().layout(), matcher.layout(stored)).ifPresent(warnings);
      }
      return known;
    }
    // A client that may read only a referenced version gets the same error as for another version that exists.
    requireReadable(subject);
    access.require(context, AclOperation.WRITE, subject);
    candidate.parsedStrictly();
    SchemaContent content = contentOfNewVersion(image, subject, candidate);
    Revisions revisions = image.revisions(subject, content.references());
    // In the other modes, the controller rejects the request.
    if (image.effectiveMode(subject) == RegistryMode.READWRITE) {
      EffectiveConfig config = image.effectiveConfig(subject);
      List<String> conflicts = new CompatibilityCheck(schemas, candidate, config).withSubject(image, subject);
      if (!conflicts.isEmpty()) {
        if (schemas.tryCatchUp() && !schemas.image().revisions(subject, content.references()).equals(revisions)) {
          return Optional.empty();
        }
        throw ErrorCode.INCOMPATIBLE_SCHEMA.exception("The schema is incompatible with subject '" + subject
            + "' at the compatibility level " + config.compatibility() + ". " + String.join(" ", conflicts));
      }
    }
    RegisteredVersion added =
        send(new RegisterSchemaRequest(subject, content, revisions, null, submission.version(), null));
    RegistrationWarnings.ofPaths(candidate.parsed().layout(), candidate.parsed().layout()).ifPresent(warnings);
    return Optional.of(added);
  }

  /** A soft-deleted schema gets its id again, unless a new id would end a disagreement about its message paths. */
  private SchemaContent contentOfNewVersion(RegistryImage image, String subject, Candidate candidate) {
    return matcher.findDeleted(image, subject, candidate, Purpose.IDENTITY).map(RegisteredVersion::schema)
        .filter(stored -> !matcher.layout(stored).ambiguous()).map(StoredSchema::content)
        .orElseGet(() -> withInheritedMetadata(image, subject, candidate.canonical()));
  }

  private static SchemaContent withInheritedMetadata(RegistryImage image, String subject, SchemaContent content) {
    StoredSchema latest = image.latest(subject).flatMap(version -> image.schema(version.id())).orElse(null);
    return latest == null || content.metadata() != null ? content
        : new SchemaContent(content.type(), content.text(), content.references(), latest.metadata());
  }

  private PathRule defaultRule() {
    return Boolean.parseBoolean(cluster.image().clusterSetting(ClusterConfigs.COUNT_MAP_ENTRIES))
        ? PathRule.AS_DESCRIPTOR : PathRule.DECLARED;
  }

  private RegisteredVersion importSchema(RegistryImage image, String subject, Submission submission,
      Candidate candidate, int id) {
    SchemaContent content = image.schema(id).filter(stored -> matcher.isIdentical(image, stored, candidate))
        .map(StoredSchema::content).orElseGet(candidate::canonical);
    return send(new RegisterSchemaRequest(subject, content, image.revisions(subject, content.references()), id,
        submission.version(), submission.guid(), submission.force()));
  }

  private RegisteredVersion send(RegisterSchemaRequest request) {
    SchemaContent content = request.content();
    SchemaSize.requireStorable(content);
    RegisterSchemaResponse response = cluster.administer(request);
    // The image lacks the schema if this broker is lagging, or if another client has already deleted it.
    StoredSchema stored = schemas.image().schema(response.id()).filter(one -> one.content().equals(content)).orElseGet(
        () -> new StoredSchema(response.id(), response.guid(), response.metadataIndex(), content,
            content.fingerprint()));
    return new RegisteredVersion(new SubjectVersion(request.subject(), response.version(), response.id(), false),
        stored);
  }

  /** Also authorizes the references, because errors and conflicts reveal their content. */
  private RegistryImage imageWithReadableReferences(Submission submission) {
    requireReadableReferences(schemas.image(), submission);
    RegistryImage image = imageWithReferences(submission);
    // A reference to the latest version may have another target after catching up.
    requireReadableReferences(image, submission);
    return image;
  }

  private void requireReadableReferences(RegistryImage image, Submission submission) {
    references(submission)
        .forEach(one -> access.requireReadable(context, one.subject(), target(image, one).stream().toList()));
  }

  /** Returns the current image, after catching up if a reference is unknown. */
  private RegistryImage imageWithReferences(Submission submission) {
    List<SchemaReference> references = references(submission);
    return schemas.query(image -> references.stream().allMatch(one -> target(image, one).isPresent())
        ? Optional.of(image) : Optional.<RegistryImage>empty()).orElseGet(schemas::image);
  }

  private Candidate candidate(RegistryImage image, String subject, Submission submission) {
    SchemaContent sent = submission.content();
    List<SchemaReference> references = sent.references().stream().map(one -> new SchemaReference(one.name(),
        one.subject(), target(image, one).orElseThrow(() -> RegistryErrors.noReference(one)).version())).distinct()
        .toList();
    if (references.stream().map(SchemaReference::name).distinct().count() < references.size()) {
      throw ErrorCode.INVALID_REGISTRY_SCHEMA.exception("Two references have the same name but different targets.");
    }
    return new Candidate(image, new SchemaContent(sent.type(), sent.text(), references, sent.metadata()),
        Objects.requireNonNullElse(submission.normalize(), image.effectiveConfig(subject).normalize()),
        submission.pathRule(defaultRule()), schemas.permits());
  }

  private void requireAnyVersionReadable(String subject) {
    access.requireReadable(context, subject, access.mayDescribe(context.caller(), subject) ? List.of()
        : schemas.image().scope(subject).versions().values());
  }

  private static List<SchemaReference> references(Submission submission) {
    List<SchemaReference> references = submission.content().references();
    if (references.size() > RegistryLimits.MAX_REFERENCES) {
      throw Candidate.tooManyReferences();
    }
    return references;
  }

  private static Optional<SubjectVersion> target(RegistryImage image, SchemaReference reference) {
    return reference.version() == SubjectQueries.LATEST ? image.latest(reference.subject())
        : image.version(reference.subject(), reference.version());
  }
}
