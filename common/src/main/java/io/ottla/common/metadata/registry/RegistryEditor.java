package io.ottla.common.metadata.registry;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * A single-use builder that derives a {@link RegistryImage} from another by the changes of one metadata log entry, or
 * from the empty image by the lines of a snapshot. An inconsistent change causes an {@link IllegalArgumentException}.
 */
public final class RegistryEditor {
  private final long index;
  private final List<StoredSchema> added = new ArrayList<>();
  private long nextId;
  private long bytes;
  private Subject global;
  private TreePMap<String, Subject> subjects;
  private SchemaTable table;
  private Index<Integer, SubjectVersion> versionsById;

  /** @param index the index of the entry, which becomes the revision of everything that it changes */
  public RegistryEditor(RegistryImage before, long index) {
    this.index = index;
    this.nextId = before.nextId();
    this.bytes = before.bytes();
    this.global = before.global();
    this.subjects = before.subjects();
    this.table = before.table;
    this.versionsById = before.versionsById;
  }

  /** Adds a new schema. Its references must already exist, which rules out cycles. */
  public void addSchema(int id, UUID guid, SchemaContent content) {
    StoredSchema schema = new StoredSchema(id, guid, index, content);
    requireReferences(schema);
    restore(schema);
  }

  /** Adds a schema of a snapshot. */
  public void restore(StoredSchema schema) {
    require(schema.id() > 0 && !table.byId().containsKey(schema.id()), "schema id " + schema.id() + " is not free");
    table = table.plus(schema);
    added.add(schema);
    bytes += RegistryLimits.cost(schema.content());
    nextId = Math.max(nextId, schema.id() + 1L);
  }

  /** Adds a subject of a snapshot, or the global settings. The schemas of its versions must already exist. */
  public void restore(String name, long revision, List<SubjectVersion> versions, RegistryConfig config,
      @Nullable RegistryMode mode) {
    require(subject(name).isEmpty(), "subject " + name + " occurs twice");
    TreePMap<Integer, SubjectVersion> byNumber = TreePMap.empty();
    for (SubjectVersion version : versions) {
      require(!byNumber.containsKey(version.version()), version + " occurs twice");
      byNumber = put(byNumber, version);
    }
    replace(new Subject(name, revision, byNumber, config, mode));
  }

  /** Adds a live version, or makes a soft-deleted version with the same schema live again. */
  public void addVersion(String name, int number, int id) {
    Subject subject = subject(name);
    SubjectVersion old = subject.versions().get(number);
    require(old == null || (old.deleted() && old.id() == id), old + " already exists");
    replace(
        subject.withVersions(put(subject.versions(), new SubjectVersion(subject.name(), number, id, false)), index));
  }

  public void softDelete(String name, List<Integer> numbers) {
    Subject subject = subject(name);
    TreePMap<Integer, SubjectVersion> versions = subject.versions();
    for (int number : numbers) {
      SubjectVersion old = existing(versions, name, number, false);
      versions = put(versions, new SubjectVersion(subject.name(), number, old.id(), true));
    }
    replace(subject.withVersions(versions, index));
  }

  /** Removes soft-deleted versions, the schemas that no other version has, and with the last version the settings. */
  public void remove(String name, List<Integer> numbers) {
    Subject subject = subject(name);
    TreePMap<Integer, SubjectVersion> versions = subject.versions();
    for (int number : numbers) {
      SubjectVersion old = existing(versions, name, number, true);
      versions = versions.minus(number);
      versionsById = versionsById.minus(old.id(), old);
      if (versionsById.get(old.id()).isEmpty()) {
        StoredSchema schema = table.get(old.id());
        table = table.minus(schema);
        bytes -= RegistryLimits.cost(schema.content());
      }
    }
    for (int number : numbers) {
      require(table.referrers(name, number).isEmpty(), "version " + number + " of " + name + " is still referenced");
    }
    replace(versions.isEmpty() ? Subject.absent(name) : subject.withVersions(versions, index));
  }

  /** Replaces the settings of a subject, or the global settings if the name is {@link Subject#GLOBAL}. */
  public void configure(String name, RegistryConfig config, @Nullable RegistryMode mode) {
    Subject subject = subject(name);
    replace(new Subject(subject.name(), index, subject.versions(), config, mode));
  }

  public void skipIdsTo(long next) {
    require(next >= nextId, "the next schema id is already " + nextId);
    nextId = next;
  }

  public RegistryImage build() {
    for (StoredSchema schema : added) {
      require(!versionsById.get(schema.id()).isEmpty(), "schema " + schema.id() + " has no version");
      requireReferences(schema);
    }
    return new RegistryImage(index, nextId, bytes, global, subjects, table, versionsById);
  }

  private void requireReferences(StoredSchema schema) {
    for (SchemaReference reference : schema.references()) {
      require(subject(reference.subject()).versions().containsKey(reference.version()),
          "schema " + schema.id() + " has the unknown " + reference);
    }
  }

  private TreePMap<Integer, SubjectVersion> put(TreePMap<Integer, SubjectVersion> versions, SubjectVersion version) {
    require(version.version() > 0 && !version.subject().equals(Subject.GLOBAL), version + " is invalid");
    require(table.byId().containsKey(version.id()), version + " has an unknown schema");
    versionsById = versionsById.plus(version.id(), version);
    return versions.plus(version.version(), version);
  }

  private static SubjectVersion existing(Map<Integer, SubjectVersion> versions, String name, int number,
      boolean deleted) {
    SubjectVersion version = versions.get(number);
    if (version == null || version.deleted() != deleted) {
      throw new IllegalArgumentException(
          name + " has no " + (deleted ? "soft-deleted" : "live") + " version " + number);
    }
    return version;
  }

  private Subject subject(String name) {
    Subject stored = name.equals(Subject.GLOBAL) ? global : subjects.get(name);
    return stored == null ? Subject.absent(name) : stored;
  }

  private void replace(Subject subject) {
    String name = subject.name();
    bytes += RegistryLimits.cost(subject) - RegistryLimits.cost(subject(name));
    if (name.equals(Subject.GLOBAL)) {
      global = subject.isEmpty() ? Subject.absent(name) : subject;
    } else {
      subjects = subject.isEmpty() ? subjects.minus(name) : subjects.plus(name, subject);
    }
  }

  private static void require(boolean holds, String violation) {
    if (!holds) {
      throw new IllegalArgumentException(violation);
    }
  }
}
