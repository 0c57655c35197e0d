package io.ottla.cli.schemas;

import io.ottla.cli.schemas.SchemaVersion.VersionKey;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A snapshot of a schema registry: its subjects, their versions including the soft-deleted ones, and its settings.
 *
 * @param nextId is above every id that the registry is known to have used, including permanently deleted ones
 * @param hiddenIds the ids of the schemas that are missing because the user may not read them
 * @param fromOttla false for another kind of registry, in which the same Protobuf text can have other message paths
 */
public record RegistryCopy(long nextId, Settings global, SortedMap<String, Subject> subjects, Set<Integer> hiddenIds,
    boolean fromOttla) {
  /**
   * The settings of a subject, or the global settings.
   *
   * @param config the fields of a request to {@code PUT /config}
   * @param mode an empty string if none is set
   * @param mayInheritLevel whether the config's compatibility level may be the global one, and not the subject's own
   */
  public record Settings(ObjectNode config, String mode, boolean mayInheritLevel) {
    static Settings none() {
      return of(Json.object());
    }

    private static Settings of(JsonNode json) {
      return new Settings(json.path("config") instanceof ObjectNode config ? config : Json.object(),
          json.path("mode").asString(""), false);
    }

    private boolean isEmpty() {
      return config.isEmpty() && mode.isEmpty();
    }

    private ObjectNode addTo(ObjectNode json) {
      if (!config.isEmpty()) {
        json.set("config", config);
      }
      return mode.isEmpty() ? json : json.put("mode", mode);
    }
  }

  /** A subject with its versions by number. */
  public record Subject(String name, Settings settings, NavigableMap<Integer, SchemaVersion> versions) {}

  /** Parses a broker's export, or the result of {@link #toJson}. A missing node is an empty registry. */
  public static RegistryCopy of(JsonNode json) {
    Map<Integer, SchemaVersion> schemas = new HashMap<>();
    json.path("schemas").forEach(one -> schemas.put(one.path("id").asInt(), SchemaVersion.of("", one, false)));
    SortedMap<String, Subject> subjects = new TreeMap<>();
    for (JsonNode subject : json.path("subjects")) {
      String name = subject.path("subject").asString();
      NavigableMap<Integer, SchemaVersion> versions = new TreeMap<>();
      for (JsonNode version : subject.path("versions")) {
        VersionKey key = new VersionKey(name, version.path("version").asInt());
        SchemaVersion schema = schemas.get(version.path("id").asInt());
        if (schema == null) {
          throw new CommandFailure(ExitCode.FAILED, RegistryImport
              .printable("the copy of the registry lacks the schema of " + key + " (id " + version.path("id") + ")"));
        }
        // All versions with one id share the body.
        versions.put(key.version(),
            new SchemaVersion(key, schema.id(), schema.guid(), version.path("deleted").asBoolean(), schema.body()));
      }
      subjects.put(name, new Subject(name, Settings.of(subject), versions));
    }
    return new RegistryCopy(json.path("nextId").asLong(1), Settings.of(json), subjects,
        json.path("hiddenIds").valueStream().map(id -> id.asInt(0)).collect(Collectors.toSet()), true);
  }

  /** Returns the format of a broker's export, which has each schema once however many versions use it. */
  public ObjectNode toJson() {
    ObjectNode json = global.addTo(Json.object().put("nextId", nextId));
    SortedMap<Integer, ObjectNode> schemas = new TreeMap<>();
    versions().forEach(version -> schemas.computeIfAbsent(version.id(), _ -> version.schemaJson()));
    json.putArray("schemas").addAll(schemas.values());
    ArrayNode list = json.putArray("subjects");
    for (Subject subject : subjects.values()) {
      ArrayNode versions = subject.settings().addTo(list.addObject().put("subject", subject.name()))
          .putArray("versions");
      subject.versions().values().forEach(version -> versions.add(version.toJson()));
    }
    return json;
  }

  public boolean isEmpty() {
    return nextId == 1 && global.isEmpty() && subjects.isEmpty();
  }

  public Stream<SchemaVersion> versions() {
    return subjects.values().stream().flatMap(subject -> subject.versions().values().stream());
  }

  public Set<Integer> ids() {
    return versions().map(SchemaVersion::id).collect(Collectors.toSet());
  }

  Settings settings(String subject) {
    return Optional.ofNullable(subjects.get(subject)).map(Subject::settings).orElseGet(Settings::none);
  }

  Optional<SchemaVersion> version(VersionKey key) {
    return Optional.ofNullable(subjects.get(key.subject())).map(subject -> subject.versions().get(key.version()));
  }

  /** Returns these subjects and all that they refer to, without modes or global settings. Ignores unknown names. */
  public RegistryCopy select(Collection<String> names) {
    SortedMap<String, Subject> selected = new TreeMap<>();
    Deque<String> pending = new ArrayDeque<>(names);
    while (!pending.isEmpty()) {
      Subject subject = subjects.get(pending.pop());
      if (subject != null && !selected.containsKey(subject.name())) {
        Settings settings = new Settings(subject.settings().config(), "", false);
        selected.put(subject.name(), new Subject(subject.name(), settings, subject.versions()));
        subject.versions().values().stream().map(SchemaVersion::references).flatMap(List::stream)
            .forEach(reference -> pending.push(reference.subject()));
      }
    }
    return new RegistryCopy(nextId, Settings.none(), selected, Set.of(), fromOttla);
  }

  public String summary(Console console) {
    return console.count(versions().count(), "schema version") + " in " + console.count(subjects.size(), "subject");
  }
}
