package io.ottla.cli.schemas;

import io.ottla.cli.schemas.RegistryCopy.Settings;
import io.ottla.cli.schemas.RegistryCopy.Subject;
import io.ottla.cli.schemas.RegistryImport.Purpose;
import io.ottla.cli.schemas.SchemaVersion.VersionKey;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The difference between two registries, as the ordered changes that copy the source into the target. It is computed
 * before anything is written. A plan never removes a schema permanently, and is empty once it has been applied.
 */
final class ImportPlan {
  /** The key of the global settings, which no subject has as its name. */
  static final String GLOBAL = "";
  private static final String LEVEL = "compatibility";
  private static final ObjectNode DEFAULT_CONFIG =
      Json.object().put(LEVEL, "BACKWARD").put("normalize", false).put("compatibilityPolicy", "STRICT");
  private static final int REPORTED_CONFLICTS = 5;

  private final RegistryCopy source;
  private final RegistryCopy target;
  private final List<SchemaVersion> additions = new ArrayList<>();
  private final List<SchemaVersion> deletions = new ArrayList<>();
  private final Map<String, ObjectNode> configs = new LinkedHashMap<>();
  private final Map<String, String> modes = new LinkedHashMap<>();
  private final List<String> omissions = new ArrayList<>();
  private final List<VersionKey> stayDeleted = new ArrayList<>();

  /**
   * @param isSameSchema decides whether a source's and a target's version with different bodies are the same schema
   * @throws CommandFailure if an id or a version belongs to another schema in the target
   */
  ImportPlan(RegistryCopy source, RegistryCopy target, Purpose purpose,
      BiPredicate<SchemaVersion, SchemaVersion> isSameSchema) {
    this.source = source;
    this.target = target;
    List<SchemaVersion> ordered = order();
    requireNoConflict(ordered, isSameSchema);
    for (SchemaVersion version : ordered) {
      SchemaVersion existing = target.version(version.key()).orElse(null);
      if (existing == null) {
        additions.add(version);
      } else if (version.deleted() && !existing.deleted()) {
        deletions.add(version);
      } else if (!version.deleted() && existing.deleted()) {
        stayDeleted.add(version.key());
      }
    }
    if (purpose == Purpose.MIGRATE) {
      replaceConfigs();
    } else {
      addMissingSettings();
    }
  }

  private void replaceConfigs() {
    ObjectNode global = DEFAULT_CONFIG.deepCopy().setAll(target.global().config());
    changeConfig(GLOBAL, source.global().config(), global);
    JsonNode globalLevel = Objects.requireNonNullElse(source.global().config().get(LEVEL), global.get(LEVEL));
    source.subjects().values().stream().filter(subject -> !isInContext(subject.name())).forEach(subject -> {
      ObjectNode existing = target.settings(subject.name()).config().deepCopy();
      if (subject.settings().mayInheritLevel()) {
        existing.putIfAbsent(LEVEL, globalLevel);
      }
      changeConfig(subject.name(), subject.settings().config(), existing);
    });
  }

  private void addMissingSettings() {
    if (target.global().config().isEmpty()) {
      changeConfig(GLOBAL, source.global().config(), Json.object());
    }
    for (Subject subject : source.subjects().values()) {
      if (!target.subjects().containsKey(subject.name())) {
        changeConfig(subject.name(), subject.settings().config(), Json.object());
      }
      addMissingMode(subject.name(), subject.settings(), target.settings(subject.name()));
    }
    addMissingMode(GLOBAL, source.global(), target.global());
  }

  private void addMissingMode(String scope, Settings wanted, Settings existing) {
    if (!wanted.mode().isEmpty() && existing.mode().isEmpty()) {
      modes.put(scope, wanted.mode());
    }
  }

  /** Returns the id to which the target's next id must be raised, if it is lower. */
  OptionalLong nextId() {
    return source.nextId() > target.nextId() ? OptionalLong.of(source.nextId()) : OptionalLong.empty();
  }

  /** Returns the versions to import, each after those that it refers to. */
  List<SchemaVersion> additions() {
    return additions;
  }

  /** Returns the target's versions that the source has soft-deleted, each before those that it refers to. */
  List<SchemaVersion> deletions() {
    return deletions.reversed();
  }

  /** Returns the fields to set, by subject or {@link #GLOBAL}. */
  Map<String, ObjectNode> configs() {
    return configs;
  }

  Map<String, String> modes() {
    return modes;
  }

  /** Returns a description of each part of the source that the target cannot represent. */
  List<String> omissions() {
    return omissions;
  }

  /** Returns the source's live versions that the target has soft-deleted. */
  List<VersionKey> stayDeleted() {
    return stayDeleted;
  }

  private static boolean isInContext(String subject) {
    return subject.startsWith(":.");
  }

  /** Sorts the versions topologically. */
  private List<SchemaVersion> order() {
    List<SchemaVersion> ordered = new ArrayList<>();
    Set<VersionKey> visited = new HashSet<>();
    for (Subject subject : source.subjects().values()) {
      if (isInContext(subject.name())) {
        omissions.add(subject.name() + " was not imported: contexts, which have their own ids, are not supported");
      } else {
        subject.versions().values().forEach(version -> visit(version, visited, ordered));
      }
    }
    return ordered;
  }

  /** A depth-first search without recursion, because the source determines the depth. */
  private void visit(SchemaVersion start, Set<VersionKey> visited, List<SchemaVersion> ordered) {
    Deque<SchemaVersion> path = new ArrayDeque<>();
    if (visited.add(start.key())) {
      path.push(start);
    }
    while (!path.isEmpty()) {
      Optional<SchemaVersion> next = path.element().references().stream()
          .filter(key -> !visited.contains(key) && !isInContext(key.subject()))
          .flatMap(key -> source.version(key).stream()).findFirst();
      if (next.isPresent()) {
        visited.add(next.get().key());
        path.push(next.get());
      } else {
        ordered.add(path.pop());
      }
    }
  }

  private void requireNoConflict(List<SchemaVersion> versions, BiPredicate<SchemaVersion, SchemaVersion> isSameSchema) {
    Map<Integer, SchemaVersion> unchecked = new HashMap<>();
    target.versions().forEach(version -> unchecked.putIfAbsent(version.id(), version));
    List<String> conflicts = new ArrayList<>();
    for (SchemaVersion version : versions) {
      SchemaVersion sameId = unchecked.remove(version.id());
      if (sameId != null && !sameId.body().equals(version.body()) && !isSameSchema.test(version, sameId)) {
        conflicts.add("id " + version.id() + " of " + version.key().subject() + " belongs to another schema in this "
            + "cluster (" + sameId.key() + ")");
      }
      target.version(version.key()).filter(existing -> existing.id() != version.id()).ifPresent(existing -> conflicts
          .add(version.key() + " has id " + version.id() + ", but id " + existing.id() + " in this cluster"));
    }
    if (!conflicts.isEmpty()) {
      int more = conflicts.size() - REPORTED_CONFLICTS;
      throw new CommandFailure(ExitCode.CONFLICT,
          RegistryImport.printable(conflicts.stream().limit(REPORTED_CONFLICTS).collect(Collectors.joining("; ")))
              + (more > 0 ? "; and " + more + " more conflicts" : ""),
          "use another cluster, or delete this cluster's conflicting subjects permanently");
    }
  }

  private void changeConfig(String scope, ObjectNode wanted, ObjectNode existing) {
    wanted.forEachEntry((name, value) -> {
      if (DEFAULT_CONFIG.has(name)) {
        if (!value.equals(existing.get(name))) {
          configs.computeIfAbsent(scope, _ -> Json.object()).set(name, value);
        }
      } else if (!value.isBoolean()) {
        // Flags such as validateFields only affect the checks of new schemas, and registries report their defaults.
        omissions.add("the setting " + name + " of " + describe(scope) + " was not imported: it is not supported");
      }
    });
  }

  static String describe(String scope) {
    return scope.equals(GLOBAL) ? "the registry" : scope;
  }
}
