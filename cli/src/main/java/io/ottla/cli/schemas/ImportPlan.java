package io.ottla.cli.schemas;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ottla.cli.schemas.RegistryCopy.Settings;
import io.ottla.cli.schemas.RegistryCopy.Subject;
import io.ottla.cli.schemas.SchemaVersion.VersionKey;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;

/**
 * The difference between two registries, as the ordered changes that copy the source into the target. It is computed
 * before anything is written. A plan never removes a schema permanently, and is empty once it has been applied.
 */
final class ImportPlan {
  private static final Set<String> SUPPORTED_CONFIGS = Set.of("compatibility", "normalize", "compatibilityPolicy");
  private static final int REPORTED_CONFLICTS = 5;

  private final RegistryCopy source;
  private final RegistryCopy target;
  private final List<SchemaVersion> additions = new ArrayList<>();
  private final List<SchemaVersion> deletions = new ArrayList<>();
  private final Map<String, ObjectNode> configs = new LinkedHashMap<>();
  private final ObjectNode globalConfig;
  private final List<String> omissions = new ArrayList<>();
  private final List<VersionKey> stayDeleted = new ArrayList<>();

  /**
   * @param replacesConfigs whether the source's configs replace those that the target already has
   * @param isSameSchema decides whether a source's and a target's version with different bodies are the same schema
   * @throws CommandFailure if an id or a version belongs to another schema in the target
   */
  ImportPlan(RegistryCopy source, RegistryCopy target, boolean replacesConfigs,
      BiPredicate<SchemaVersion, SchemaVersion> isSameSchema) {
    this.source = source;
    this.target = target;
    List<SchemaVersion> ordered = order();
    requireNoConflict(ordered, isSameSchema);
    for (SchemaVersion version : ordered) {
      Optional<SchemaVersion> existing = target.version(version.key());
      boolean alreadyDeleted = existing.filter(SchemaVersion::deleted).isPresent();
      if (existing.isEmpty()) {
        additions.add(version);
      }
      if (version.deleted() && !alreadyDeleted) {
        deletions.add(version);
      } else if (!version.deleted() && alreadyDeleted) {
        stayDeleted.add(version.key());
      }
    }
    for (Subject subject : source.subjects().values()) {
      Subject existing = target.subjects().get(subject.name());
      if (!isInContext(subject) && (replacesConfigs || existing == null)) {
        ObjectNode config = changes(subject.name(), subject.settings(),
            existing == null ? Settings.none() : existing.settings());
        if (!config.isEmpty()) {
          configs.put(subject.name(), config);
        }
      }
    }
    globalConfig = replacesConfigs || target.global().config().isEmpty()
        ? changes("the registry", source.global(), target.global()) : Json.object();
  }

  /** Returns the versions to import, each after those that it refers to. */
  List<SchemaVersion> additions() {
    return additions;
  }

  /** Returns the versions to soft-delete after the import, each before those that it refers to. */
  List<SchemaVersion> deletions() {
    return deletions.reversed();
  }

  Map<String, ObjectNode> configs() {
    return configs;
  }

  ObjectNode globalConfig() {
    return globalConfig;
  }

  /** Returns a description of each part of the source that the target cannot represent. */
  List<String> omissions() {
    return omissions;
  }

  /** Returns the source's live versions that the target has soft-deleted. */
  List<VersionKey> stayDeleted() {
    return stayDeleted;
  }

  private static boolean isInContext(Subject subject) {
    return subject.name().startsWith(":.");
  }

  /**
   * Sorts the versions topologically. The highest id comes first, after its references, so that a concurrent
   * registration in the target gets an id above all that are still to be imported.
   */
  private List<SchemaVersion> order() {
    List<SchemaVersion> ordered = new ArrayList<>();
    Set<VersionKey> visited = new HashSet<>();
    for (Subject subject : source.subjects().values().stream()
        .sorted(Comparator.comparingInt(Subject::highestId).reversed()).toList()) {
      if (isInContext(subject)) {
        omissions.add(subject.name() + " was not imported: contexts, which have their own ids, are not supported");
        continue;
      }
      subject.versions().values().stream().sorted(Comparator.comparingInt(SchemaVersion::id).reversed())
          .forEach(version -> visit(version, visited, ordered));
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
          .filter(key -> !visited.contains(key) && !key.subject().startsWith(":."))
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

  private ObjectNode changes(String owner, Settings wanted, Settings existing) {
    ObjectNode changes = Json.object();
    for (Map.Entry<String, JsonNode> field : wanted.config().properties()) {
      JsonNode value = field.getValue();
      if (SUPPORTED_CONFIGS.contains(field.getKey())) {
        if (!value.equals(existing.config().get(field.getKey()))) {
          changes.set(field.getKey(), value);
        }
      } else if (!value.isBoolean()) {
        // Flags such as validateFields only affect the checks of new schemas, and registries report their defaults.
        omissions.add("the setting " + field.getKey() + " of " + owner + " was not imported: it is not supported");
      }
    }
    return changes;
  }
}
