package io.ottla.cli.schemas;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ottla.cli.schemas.SchemaVersion.VersionKey;
import io.ottla.cli.terminal.Json;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A snapshot of a schema registry: its subjects, their versions including the soft-deleted ones, and its settings. */
public record RegistryCopy(Settings global, SortedMap<String, Subject> subjects) {
  static final String IMPORT = "IMPORT";

  /**
   * The settings that a subject has itself, or the global settings that differ from the defaults.
   *
   * @param config the fields of a request to {@code PUT /config}
   * @param mode an empty string if none is set
   */
  public record Settings(ObjectNode config, String mode) {
    static Settings none() {
      return new Settings(Json.object(), "");
    }

    private static Settings of(JsonNode json) {
      return new Settings(json.path("config") instanceof ObjectNode config ? config : Json.object(),
          json.path("mode").asText(""));
    }

    boolean isEmpty() {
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
  public record Subject(String name, Settings settings, NavigableMap<Integer, SchemaVersion> versions) {
    int highestId() {
      return versions.values().stream().mapToInt(SchemaVersion::id).max().orElse(0);
    }
  }

  /** Parses the result of {@link #toJson}. A missing node is an empty registry. */
  public static RegistryCopy of(JsonNode json) {
    SortedMap<String, Subject> subjects = new TreeMap<>();
    for (JsonNode subject : json.path("subjects")) {
      String name = subject.path("subject").asText();
      NavigableMap<Integer, SchemaVersion> versions = new TreeMap<>();
      for (JsonNode version : subject.path("versions")) {
        versions.put(version.path("version").asInt(),
            SchemaVersion.of(name, version, version.path("deleted").asBoolean()));
      }
      subjects.put(name, new Subject(name, Settings.of(subject), versions));
    }
    return new RegistryCopy(Settings.of(json), subjects);
  }

  public ObjectNode toJson() {
    ObjectNode json = global.addTo(Json.object());
    ArrayNode list = json.putArray("subjects");
    for (Subject subject : subjects.values()) {
      ArrayNode versions = subject.settings().addTo(list.addObject().put("subject", subject.name()))
          .putArray("versions");
      subject.versions().values().forEach(version -> versions.add(version.toJson()));
    }
    return json;
  }

  public boolean isEmpty() {
    return global.isEmpty() && subjects.isEmpty();
  }

  public Stream<SchemaVersion> versions() {
    return subjects.values().stream().flatMap(subject -> subject.versions().values().stream());
  }

  Optional<SchemaVersion> version(VersionKey key) {
    return Optional.ofNullable(subjects.get(key.subject())).map(subject -> subject.versions().get(key.version()));
  }

  /** Returns these subjects and all that they refer to, without the global settings. Unknown names are ignored. */
  public RegistryCopy select(Collection<String> names) {
    SortedMap<String, Subject> selected = new TreeMap<>();
    Deque<String> pending = new ArrayDeque<>(names);
    while (!pending.isEmpty()) {
      Subject subject = subjects.get(pending.pop());
      if (subject != null && selected.put(subject.name(), subject) == null) {
        subject.versions().values().stream().map(SchemaVersion::references).flatMap(List::stream)
            .forEach(reference -> pending.push(reference.subject()));
      }
    }
    return new RegistryCopy(Settings.none(), selected);
  }

  public String summary() {
    return versions().count() + " schema versions in " + subjects.size() + " subjects";
  }
}
