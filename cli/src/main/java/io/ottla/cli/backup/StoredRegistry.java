package io.ottla.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Registry;
import io.ottla.cli.produce.RecordLineParser;
import io.ottla.cli.schemas.RegistryCopy;
import io.ottla.cli.schemas.RegistryImport;
import io.ottla.cli.schemas.RegistryReader;
import io.ottla.cli.schemas.SchemaVersion;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.formats.text.Lines;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The schema registry in a backup. A restore checks it before any change, and imports it before the topics. */
final class StoredRegistry {
  /** The field of {@code cluster.json}. It is absent if the registry was empty, and in older backups. */
  private static final String FIELD = "registry";
  private static final String WITHOUT_SCHEMAS = "add --without-schemas to restore the records without their schemas";

  private final Console console;
  private final @Nullable RegistryImport pending;

  /** @param summary describes the saved schemas, or is empty if there are none */
  record Saved(String summary, boolean complete) {}

  private StoredRegistry(Console console, @Nullable RegistryImport pending) {
    this.console = console;
    this.pending = pending;
  }

  /** Adds the registry to a backup. If it cannot be read, the records that are already copied are still kept. */
  static Saved save(Console console, ClusterClient client, ObjectNode cluster) {
    Registry registry = new Registry(client, client.timeout());
    try {
      RegistryCopy copy = registry.exists() ? new RegistryReader(registry, true).read() : null;
      if (copy == null || copy.isEmpty()) {
        return new Saved("", true);
      }
      cluster.set(FIELD, copy.toJson());
      return new Saved(copy.summary(), true);
    } catch (CommandFailure failure) {
      console.printErr("the backup does not include the schema registry: " + failure.text());
      return new Saved("", false);
    }
  }

  /** Fails if the cluster cannot take the selected topics' schemas or validation settings. Changes nothing. */
  static StoredRegistry check(Console console, ClusterClient client, BackupDirectory directory, JsonNode cluster,
      List<JsonNode> topics, Restore.Options options) throws IOException {
    Registry registry = new Registry(client, client.timeout());
    if (topics.stream().anyMatch(topic -> RestoredSettings.VALIDATING.stream().anyMatch(topic.path("configs")::has))) {
      registry.requireLevel("the backup contains typed topics, so nothing was restored");
    }
    if (!options.withSchemas() || !cluster.has(FIELD)) {
      return new StoredRegistry(console, null);
    }
    RegistryCopy all = RegistryCopy.of(cluster.path(FIELD));
    RegistryCopy wanted = options.only().isEmpty() ? all : all.select(subjectsOf(options.only(), all, directory));
    if (wanted.isEmpty()) {
      return new StoredRegistry(console, null);
    }
    try {
      registry.requireLevel("the backup contains registered schemas");
      return new StoredRegistry(console,
          new RegistryImport(registry, wanted, RegistryImport.Purpose.RESTORE, console::printErr));
    } catch (CommandFailure failure) {
      throw explained("nothing was restored: ", failure);
    }
  }

  /** Imports the missing schemas. Fails unless all are imported, because a record is useless without its schema. */
  void restore() {
    if (pending == null) {
      return;
    }
    try {
      RegistryImport.Result result = pending.apply();
      if (!result.problems().isEmpty()) {
        result.problems().forEach(console::printErr);
        throw new CommandFailure(ExitCode.FAILED, "the cluster rejected a part of the registry");
      }
      console.print("restored " + result.imported() + " schema versions");
    } catch (CommandFailure failure) {
      throw explained("no topic was restored, because the schemas cannot be restored: ", failure);
    }
  }

  private static CommandFailure explained(String consequence, CommandFailure failure) {
    return new CommandFailure(failure.exitCode(), consequence + failure.text(),
        (failure.hint().isEmpty() ? "" : failure.hint() + "; or ") + WITHOUT_SCHEMAS);
  }

  /** Returns the topics' own subjects, and the subjects of all other schemas that their records use. */
  private static Set<String> subjectsOf(List<String> topics, RegistryCopy all, BackupDirectory directory)
      throws IOException {
    Set<String> subjects = new HashSet<>();
    topics.forEach(topic -> subjects.addAll(List.of(topic + "-key", topic + "-value")));
    // Removing from the known ids bounds the memory, whatever the records contain.
    Set<Integer> unusedIds = all.versions().map(SchemaVersion::id).collect(Collectors.toCollection(HashSet::new));
    Set<String> unusedGuids = all.versions().map(SchemaVersion::guid).collect(Collectors.toCollection(HashSet::new));
    for (String topic : topics) {
      try (InputStream records = directory.readRecords(topic)) {
        Lines lines = new Lines(records, false);
        for (byte[] line = lines.next(); line != null; line = lines.next()) {
          RecordLineParser.findSchemas(line, unusedIds::remove, guid -> unusedGuids.remove(guid.toString()));
        }
      }
    }
    Set<Integer> covered = all.select(subjects).versions().map(SchemaVersion::id).collect(Collectors.toSet());
    all.versions().filter(version -> !covered.contains(version.id()))
        .filter(version -> !unusedIds.contains(version.id()) || !unusedGuids.contains(version.guid()))
        .forEach(version -> subjects.add(version.key().subject()));
    return subjects;
  }
}
