package io.ottla.cli.schemas;

import io.ottla.cli.client.ClusterClient;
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
import java.util.NavigableMap;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads the source of an import while it stays in use, with GET requests only. Unless the source is an Ottla broker,
 * it reads each version separately, because {@code GET /schemas} is missing in some registries, or does not mark
 * soft-deleted versions.
 */
final class RegistryReader {
  private static final int CONCURRENT_SUBJECTS = 4;
  private static final Set<Integer> NOT_IMPLEMENTED = Set.of(404, 405, 501);
  private static final Set<Integer> UNAVAILABLE = Set.of(429, 502, 503, 504);

  private final Registry registry;
  private final Queue<String> omissions = new ConcurrentLinkedQueue<>();

  RegistryReader(Registry registry) {
    this.registry = registry;
  }

  /** Returns a description of each part of the source that exists but could not be read. */
  List<String> omissions() {
    return List.copyOf(omissions);
  }

  RegistryCopy read() {
    Reply export = registry.read(Registry.EXPORT);
    if (UNAVAILABLE.contains(export.status())) {
      // To mistake an overloaded Ottla broker for another registry would change the message paths of its schemas.
      throw ClusterClient.failure(export);
    }
    RegistryCopy copy = export.ok() && export.json().has("nextId") ? RegistryCopy.of(export.json()) : readSubjects();
    if (!copy.hiddenIds().isEmpty()) {
      omissions.add(copy.hiddenIds().size() + " schemas were not imported: the user may not describe their subjects");
    }
    return copy;
  }

  private RegistryCopy readSubjects() {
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
    int highestId = subjects.values().stream().flatMap(subject -> subject.versions().values().stream())
        .mapToInt(SchemaVersion::id).max().orElse(0);
    return new RegistryCopy(highestUsedId(highestId) + 1L, new Settings(config(null), "", false), subjects, Set.of(),
        false);
  }

  /** Some registries report their highest id, which may have been deleted permanently. */
  private int highestUsedId(int highestListed) {
    Reply reply = registry.read("/schemas/ids/" + highestListed + "?fetchMaxId=true");
    return reply.ok() ? Math.max(highestListed, reply.json().path("maxId").asInt(0)) : highestListed;
  }

  /** A registry may limit the length of a list, or ignore the offset, so a page without a new name is the last one. */
  private Set<String> names() {
    Set<String> names = new TreeSet<>();
    JsonNode page = array(registry.get("/subjects?deleted=true"));
    while (names.addAll(page.valueStream().map(name -> name.asString("")).toList())) {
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
          () -> omissions
              .add(new VersionKey(name, number) + " was not imported: the source lists it, but returns 404"));
    }
    // If a subject sets only other fields, the API adds the global compatibility level to its config.
    ObjectNode config = config(name);
    return new Subject(name, new Settings(config, "", config.size() > 1), versions);
  }

  private static SchemaVersion version(String subject, int number, JsonNode json, boolean deleted) {
    SchemaVersion version = SchemaVersion.of(subject, json, deleted);
    if (version.key().version() != number || !json.path("id").isInt() || !json.path("schema").isString()) {
      throw new CommandFailure(ExitCode.FAILED,
          "the response for version " + number + " of " + subject + " lacks its version, id or schema");
    }
    return version;
  }

  private Set<Integer> numbers(String path) {
    return new TreeSet<>(
        array(registry.find(path).orElse(Json.array())).valueStream().map(version -> version.asInt(0)).toList());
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
    Reply reply = registry.read(Registry.settingPath("config", subject));
    if (!NOT_IMPLEMENTED.contains(reply.status())) {
      registry.checked(reply).forEachEntry((name, value) -> {
        if (!value.isNull() && !(value.isContainer() && value.isEmpty())) {
          config.set(name.equals("compatibilityLevel") ? "compatibility" : name, value);
        }
      });
    }
    return config;
  }
}
