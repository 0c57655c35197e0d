package io.ottla.cli.schemas;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ottla.cli.client.Registry;
import io.ottla.cli.client.Reply;
import io.ottla.cli.schemas.RegistryCopy.Settings;
import io.ottla.cli.schemas.RegistryCopy.Subject;
import io.ottla.cli.schemas.SchemaVersion.VersionKey;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * Reads a whole registry while it stays in use. It sends only GET requests, and only to the routes that all
 * implementations of the API have: {@code GET /schemas} is missing in some, or does not mark soft-deleted versions.
 */
public final class RegistryReader {
  private static final int CONCURRENT_SUBJECTS = 4;
  private static final Set<Integer> NOT_IMPLEMENTED = Set.of(404, 405, 501);
  private static final Map<String, String> DEFAULTS =
      Map.of("compatibility", "BACKWARD", "normalize", "false", "compatibilityPolicy", "STRICT");

  private final Registry registry;
  private final boolean withModes;
  private final Queue<VersionKey> unreadable = new ConcurrentLinkedQueue<>();

  /** @param withModes whether to read the modes, for which another registry may require more permissions */
  public RegistryReader(Registry registry, boolean withModes) {
    this.registry = registry;
    this.withModes = withModes;
  }

  /** Returns the versions that were listed but not found, for example because they were deleted in between. */
  List<VersionKey> unreadable() {
    return List.copyOf(unreadable);
  }

  public RegistryCopy read() {
    SortedMap<String, Subject> subjects = new TreeMap<>();
    Set<String> pending = names();
    Set<String> requested = new HashSet<>(pending);
    while (!pending.isEmpty()) {
      List<Subject> found = pending.stream().gather(Gatherers.mapConcurrent(CONCURRENT_SUBJECTS, this::subject))
          .filter(subject -> !subject.versions().isEmpty()).toList();
      found.forEach(subject -> subjects.put(subject.name(), subject));
      // A version can refer to a subject that was created after the list was read, or that the list hides.
      pending = new TreeSet<>(found.stream().flatMap(subject -> subject.versions().values().stream())
          .flatMap(version -> version.references().stream()).map(VersionKey::subject).filter(requested::add)
          .toList());
    }
    ObjectNode config = config(null);
    DEFAULTS.forEach((name, value) -> {
      if (config.path(name).asText().equals(value)) {
        config.remove(name);
      }
    });
    String mode = mode(null);
    return new RegistryCopy(new Settings(config, mode.equals("READWRITE") ? "" : mode), subjects);
  }

  /** A registry may limit the length of a list, or ignore the offset, so a page without a new name is the last one. */
  private Set<String> names() {
    Set<String> names = new TreeSet<>();
    JsonNode page = array(registry.get("/subjects?deleted=true"));
    while (names.addAll(page.valueStream().map(JsonNode::asText).toList())) {
      page = array(registry.get("/subjects?deleted=true&offset=" + names.size()));
    }
    return names;
  }

  private Subject subject(String name) {
    String path = Registry.subjectPath(name) + "/versions";
    // The live versions are read last. Otherwise a version that is registered in between would count as deleted.
    Set<Integer> all = numbers(path + "?deleted=true");
    Set<Integer> live = numbers(path);
    all.addAll(live);
    NavigableMap<Integer, SchemaVersion> versions = new TreeMap<>();
    for (int number : all) {
      registry.find(path + "/" + number + "?deleted=true").ifPresentOrElse(
          json -> versions.put(number, version(name, number, json, !live.contains(number))),
          () -> unreadable.add(new VersionKey(name, number)));
    }
    return new Subject(name, new Settings(config(name), mode(name)), versions);
  }

  private static SchemaVersion version(String subject, int number, JsonNode json, boolean deleted) {
    SchemaVersion version = SchemaVersion.of(subject, json, deleted);
    if (version.key().version() != number || !json.path("id").isInt() || !json.path("schema").isTextual()) {
      throw new CommandFailure(ExitCode.FAILED,
          "the response for version " + number + " of " + subject + " lacks its version, id or schema");
    }
    return version;
  }

  private Set<Integer> numbers(String path) {
    return new TreeSet<>(array(registry.find(path).orElse(Json.array())).valueStream().map(JsonNode::asInt).toList());
  }

  private static JsonNode array(JsonNode list) {
    if (!list.isArray()) {
      throw new CommandFailure(ExitCode.FAILED, "a list of subjects or versions is not a JSON array");
    }
    return list;
  }

  /** Returns a subject's own config, or the global one, with the field names of a {@code PUT}. */
  private ObjectNode config(@Nullable String subject) {
    ObjectNode config = Json.object();
    setting("config", subject).ifPresent(json -> json.forEachEntry((name, value) -> {
      if (!value.isNull() && !(value.isContainerNode() && value.isEmpty())) {
        config.set(name.equals("compatibilityLevel") ? "compatibility" : name, value);
      }
    }));
    return config;
  }

  /** Returns a subject's own mode or the global one, or an empty string if there is none. */
  private String mode(@Nullable String subject) {
    return withModes ? setting("mode", subject).map(json -> json.path("mode").asText("")).orElse("") : "";
  }

  private Optional<JsonNode> setting(String kind, @Nullable String subject) {
    Reply reply = registry.read(Registry.settingPath(kind, subject));
    return NOT_IMPLEMENTED.contains(reply.status()) ? Optional.empty() : Optional.of(registry.checked(reply));
  }
}
