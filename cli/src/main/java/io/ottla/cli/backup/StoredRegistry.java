package io.ottla.cli.backup;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Registry;
import io.ottla.cli.schemas.RegistryCopy;
import io.ottla.cli.schemas.RegistryImport;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The schema registry in a backup. A restore checks it before any change, and imports it before the topics. */
final class StoredRegistry {
  /** The field of {@code cluster.json}. It is absent if the registry was never used, and in older backups. */
  private static final String FIELD = "registry";
  /** The field of a topic in {@code cluster.json} that is true if the backup lacks a schema of its records. */
  private static final String LACKS_SCHEMAS = "lacks_schemas";
  private static final String WITHOUT_SCHEMAS = "add --without-schemas to restore the records without their schemas";

  private final Console console;
  private final @Nullable Pending pending;
  private boolean complete;

  private record Pending(RegistryImport schemas, DefaultMessages defaultMessages) {}

  /** @param summary describes the saved schemas, or is empty if there are none */
  record Saved(String summary, boolean complete) {
    static final Saved NOTHING = new Saved("", true);
  }

  private StoredRegistry(Console console, @Nullable Pending pending, boolean complete) {
    this.console = console;
    this.pending = pending;
    this.complete = complete;
  }

  /**
   * Adds the registry to a backup that already has its topics. Like a topic, a subject is omitted if the user may not
   * describe it. The backup is then incomplete only if one of its records needs that subject.
   */
  static Saved save(Console console, ClusterClient client, BackupDirectory directory, ObjectNode cluster)
      throws IOException {
    RegistryCopy copy;
    try {
      copy = RegistryCopy.of(new Registry(client, client.timeout()).get(Registry.EXPORT));
    } catch (CommandFailure failure) {
      console.printErr("the backup does not include the schema registry: " + failure.text());
      return new Saved("", false);
    }
    if (!copy.isEmpty()) {
      cluster.set(FIELD, copy.toJson());
    }
    boolean complete = true;
    if (!copy.hiddenIds().isEmpty()) {
      console.printErr("the backup omits " + copy.hiddenIds().size() + " schemas, whose subjects the user may not "
          + "describe");
      for (JsonNode topic : Backup.hasRecords(cluster) ? cluster.path("topics") : Json.array()) {
        UsedSchemas used = UsedSchemas.scan(directory, name(topic), copy, copy.hiddenIds());
        if (!used.ids().isEmpty() || used.hasUnknownGuid()) {
          ((ObjectNode) topic).put(LACKS_SCHEMAS, true);
          console.printErr("records of topic " + name(topic) + " need an omitted schema"
              + (used.ids().isEmpty() ? "" : " (id " + used.ids().first() + ")")
              + "; grant DESCRIBE on its subject, or add --without-schemas to exclude the registry intentionally");
          complete = false;
        }
      }
    }
    return new Saved(copy.subjects().isEmpty() ? "" : copy.summary(console), complete);
  }

  /** Fails if the cluster cannot take the selected topics' schemas. Changes nothing. */
  static StoredRegistry check(Console console, ClusterClient client, @Nullable BackupDirectory directory,
      JsonNode cluster, List<JsonNode> topics, Restore.Options options) throws IOException {
    Registry registry = new Registry(client, client.timeout());
    List<String> typed = topics.stream()
        .filter(topic -> RestoredSettings.VALIDATING.stream().anyMatch(topic.path("configs")::has))
        .map(StoredRegistry::name).toList();
    if (!options.withSchemas() || !cluster.has(FIELD)) {
      return new StoredRegistry(console, null, true);
    }
    List<String> lacking =
        topics.stream().filter(topic -> topic.has(LACKS_SCHEMAS)).map(StoredRegistry::name).toList();
    lacking.forEach(topic -> console.printErr("the backup lacks schemas of the records of topic " + topic));
    RegistryCopy all = RegistryCopy.of(cluster.path(FIELD));
    boolean whole = options.only().isEmpty();
    RegistryCopy wanted = whole ? all : all.select(subjectsOf(options.only(), all, directory));
    if (!whole && wanted.subjects().isEmpty() && typed.isEmpty() && lacking.isEmpty()) {
      return new StoredRegistry(console, null, true);
    }
    try {
      RegistryImport pending = new RegistryImport(registry, wanted, RegistryImport.Purpose.RESTORE, console::printErr);
      boolean reused = directory != null && !cluster.path("cluster_id").asString().equals(client.clusterId())
          && reportReusedIds(console, directory, typed, all, pending.target());
      DefaultMessages defaultMessages = new DefaultMessages(console, client, cluster, wanted, pending.target());
      return new StoredRegistry(console, new Pending(pending, defaultMessages),
          defaultMessages.check() && lacking.isEmpty() && !reused);
    } catch (CommandFailure failure) {
      throw explained("nothing was restored: ", failure);
    }
  }

  /**
   * Returns whether records have an id that only the target has. The backup cannot show whether the schema of such an
   * id differs, because it lacks that schema.
   */
  private static boolean reportReusedIds(Console console, BackupDirectory directory, List<String> topics,
      RegistryCopy stored, RegistryCopy target) throws IOException {
    Set<Integer> foreign = new HashSet<>(target.ids());
    foreign.removeAll(stored.ids());
    foreign.removeIf(id -> id >= stored.nextId());
    boolean reused = false;
    for (String topic : foreign.isEmpty() ? List.<String>of() : topics) {
      for (int id : UsedSchemas.scan(directory, topic, stored, foreign).ids()) {
        console.printErr("records of topic " + topic + " have the schema id " + id + ", which is not in the "
            + "backup; this cluster will decode them with its own schema " + id);
        reused = true;
      }
    }
    return reused;
  }

  /** Returns false if restored records or subjects can have another meaning than in the source. */
  boolean isComplete() {
    return complete;
  }

  private static String name(JsonNode topic) {
    return topic.path("name").asString();
  }

  /** Imports the missing schemas. Fails unless all are imported, because a record is useless without its schema. */
  void restore() {
    if (pending == null) {
      return;
    }
    try {
      complete &= pending.defaultMessages().restore();
      RegistryImport.Result result = pending.schemas().apply();
      if (!result.problems().isEmpty()) {
        result.problems().forEach(console::printErr);
        throw new CommandFailure(ExitCode.FAILED, "the cluster rejected a part of the registry");
      }
      console.print("restored " + console.count(result.imported(), "schema version"));
    } catch (CommandFailure failure) {
      throw explained("no topic was restored, because the schemas cannot be restored: ", failure);
    }
  }

  private static CommandFailure explained(String consequence, CommandFailure failure) {
    return new CommandFailure(failure.exitCode(), consequence + failure.text(),
        (failure.hint().isEmpty() ? "" : failure.hint() + "; or ") + WITHOUT_SCHEMAS);
  }

  /** Returns the topics' own subjects, and the subjects of all other schemas that their records use. */
  private static Set<String> subjectsOf(List<String> topics, RegistryCopy all, @Nullable BackupDirectory directory)
      throws IOException {
    if (directory == null) { // The records are in a bucket, and may use any schema.
      return all.versions().map(version -> version.key().subject()).collect(Collectors.toSet());
    }
    Set<String> subjects = new HashSet<>();
    topics.forEach(topic -> subjects.addAll(List.of(topic + "-key", topic + "-value")));
    Set<Integer> others = new HashSet<>(all.ids());
    others.removeAll(all.select(subjects).ids());
    for (String topic : others.isEmpty() ? List.<String>of() : topics) {
      Set<Integer> used = UsedSchemas.scan(directory, topic, all, others).ids();
      all.versions().filter(version -> used.contains(version.id()))
          .forEach(version -> subjects.add(version.key().subject()));
    }
    return subjects;
  }
}
