package io.ottla.common.metadata.registry;

import static java.util.Objects.requireNonNullElse;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * An immutable view of the schema registry. It is a persistent data structure, so a change takes logarithmic time and
 * successive images share all other state. Only {@link RegistryEditor} creates new images.
 *
 * <p>Invariants: every version has a schema, every schema has a version, and every reference names a stored version.
 */
public final class RegistryImage {
  public static final RegistryImage EMPTY = new RegistryImage(0, 1, 0, Subject.absent(Subject.GLOBAL),
      TreePMap.empty(), SchemaTable.EMPTY, Index.empty(Integer::compare, SubjectVersion.ORDER));

  private final long revision;
  private final long nextId;
  private final long bytes;
  private final Subject global;
  private final TreePMap<String, Subject> subjects;
  final SchemaTable table;
  final Index<Integer, SubjectVersion> versionsById;

  /** A direct or indirect reference, with the version and the schema that it names. */
  public record Dependency(SchemaReference reference, SubjectVersion version, StoredSchema schema) {}

  RegistryImage(long revision, long nextId, long bytes, Subject global, TreePMap<String, Subject> subjects,
      SchemaTable table, Index<Integer, SubjectVersion> versionsById) {
    this.revision = revision;
    this.nextId = nextId;
    this.bytes = bytes;
    this.global = global;
    this.subjects = subjects;
    this.table = table;
    this.versionsById = versionsById;
  }

  /** Returns the index of the metadata log entry that last changed the registry, or 0 if none has. */
  public long revision() {
    return revision;
  }

  /** Returns the id of the next new schema, which is above every id that was ever stored. */
  public long nextId() {
    return nextId;
  }

  /** Returns the size that {@code schema.registry.max.bytes} limits. */
  public long bytes() {
    return bytes;
  }

  public TreePMap<Integer, StoredSchema> schemas() {
    return table.byId();
  }

  /** Returns a schema, also if all its versions are soft-deleted. */
  public Optional<StoredSchema> schema(int id) {
    return Optional.ofNullable(table.byId().get(id));
  }

  /** Returns the schemas with this guid, ordered by id. An import can give several ids to one text. */
  public List<StoredSchema> schemas(UUID guid) {
    return table.byGuid().get(guid).stream().map(table::get).toList();
  }

  /** Returns the ids of the schemas with this content. */
  public SortedSet<Integer> ids(Fingerprint fingerprint) {
    return table.byFingerprint().get(fingerprint);
  }

  /** Returns the subjects by name, including those that have only soft-deleted versions or only settings. */
  public TreePMap<String, Subject> subjects() {
    return subjects;
  }

  public Optional<Subject> subject(String name) {
    return Optional.ofNullable(subjects.get(name));
  }

  /** Returns a live or soft-deleted version. */
  public Optional<SubjectVersion> version(String subject, int version) {
    return subject(subject).flatMap(found -> found.version(version));
  }

  /** Returns a subject's highest live version. */
  public Optional<SubjectVersion> latest(String subject) {
    return subject(subject).flatMap(Subject::latest);
  }

  /** Returns the live and soft-deleted versions that have this schema, ordered by subject and number. */
  public SortedSet<SubjectVersion> versionsOf(int id) {
    return versionsById.get(id);
  }

  /** Returns whether a live version of the subject has this schema. */
  public boolean isLive(String subject, int id) {
    return find(subject, id).filter(version -> !version.deleted()).isPresent();
  }

  /** Returns whether a live version of any subject has this schema. */
  public boolean isLive(int id) {
    return versionsOf(id).stream().anyMatch(version -> !version.deleted());
  }

  /** Returns the subject's highest live version with this schema, or else its highest soft-deleted one. */
  public Optional<SubjectVersion> find(String subject, int id) {
    TreePSet<SubjectVersion> versions = versionsById.get(id);
    SubjectVersion highest = null;
    SubjectVersion next = versions.floor(new SubjectVersion(subject, Integer.MAX_VALUE, id, false));
    for (; next != null && next.subject().equals(subject); next = versions.lower(next)) {
      if (!next.deleted()) {
        return Optional.of(next);
      }
      highest = requireNonNullElse(highest, next);
    }
    return Optional.ofNullable(highest);
  }

  /** Returns the subject's highest live version with exactly this content, or else its highest soft-deleted one. */
  public Optional<SubjectVersion> find(String subject, SchemaContent content, boolean includeDeleted) {
    return ids(content.fingerprint()).stream().flatMap(id -> find(subject, id).stream())
        .filter(version -> includeDeleted || !version.deleted())
        .max(Comparator.comparing((SubjectVersion version) -> !version.deleted()).thenComparing(SubjectVersion.ORDER));
  }

  /** Returns the ids of the schemas that refer directly to a version, including those without a live version. */
  public SortedSet<Integer> referrers(String subject, int version) {
    return table.referrers(subject, version);
  }

  /**
   * Resolves references transitively, also to soft-deleted versions. Each distinct reference occurs once, after its own
   * dependencies. A direct reference to a missing version is skipped. If there are more than
   * {@link RegistryLimits#MAX_REFERENCES} references, the result is incomplete and has one element more than that.
   */
  public List<Dependency> dependencies(List<SchemaReference> references) {
    List<Dependency> found = new ArrayList<>();
    resolve(references, new HashSet<>(), found);
    return found;
  }

  private void resolve(List<SchemaReference> references, Set<SchemaReference> visited, List<Dependency> found) {
    for (SchemaReference reference : references) {
      SubjectVersion version = version(reference.subject(), reference.version()).orElse(null);
      if (version != null && visited.size() <= RegistryLimits.MAX_REFERENCES && visited.add(reference)) {
        StoredSchema schema = table.get(version.id());
        resolve(schema.references(), visited, found);
        found.add(new Dependency(reference, version, schema));
      }
    }
  }

  /** Returns the stored settings of the whole registry, as a subject without versions. */
  public Subject global() {
    return global;
  }

  public RegistryConfig globalConfig() {
    return global.config();
  }

  /** @param subject null for the whole registry */
  public EffectiveConfig effectiveConfig(@Nullable String subject) {
    return scope(subject).config().orElse(global.config()).withDefaults();
  }

  /** @param subject null for the whole registry */
  public RegistryMode effectiveMode(@Nullable String subject) {
    return scope(subject).mode().or(global::mode).orElse(RegistryMode.READWRITE);
  }

  /** Returns a subject, which is empty if it is not stored, or for null the settings of the whole registry. */
  public Subject scope(@Nullable String subject) {
    return subject == null ? global : subject(subject).orElseGet(() -> Subject.absent(subject));
  }

  /** Returns the revisions of everything on which the registration of a schema with these references depends. */
  public Revisions revisions(String subject, List<SchemaReference> references) {
    List<Long> referenced = references.stream().map(reference -> scope(reference.subject()).revision()).toList();
    return new Revisions(scope(subject).revision(), global.revision(), referenced);
  }
}
