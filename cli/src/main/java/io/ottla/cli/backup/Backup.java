package io.ottla.cli.backup;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Credentials;
import io.ottla.cli.client.Maintenance;
import io.ottla.cli.client.Schemas;
import io.ottla.cli.client.Topics.Summary;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Writes an online backup of a cluster to a directory. Queue positions are copied before the {@link BackupPoint} is
 * taken, so that none of them is beyond the records in the backup.
 */
public final class Backup {
  /**
   * The field of {@code cluster.json} that holds the settings that a restore needs even if they are not set for the
   * cluster. Older backups do not have this field.
   */
  static final String READ_ONLY_CONFIGS = "read_only_configs";
  /** The field of a topic in {@code cluster.json} that holds the text of its JSON Schema, if it has one. */
  static final String SCHEMA = "schema";
  /** The field of {@code cluster.json} that is true if the backup has no record files. */
  static final String WITHOUT_RECORDS = "without_records";
  private final Console console;
  private final ClusterClient client;
  private final @Nullable Credentials credentials;
  private final Duration transactionWait;
  private final Maintenance maintenance;

  /**
   * @param credentials the client for users, API keys, ACLs and quotas, or null to exclude them from the backup
   * @param transactionWait how long to wait for the transactions that are open at the backup's point
   */
  public Backup(Console console, ClusterClient client, @Nullable Credentials credentials, Duration transactionWait) {
    this.transactionWait = transactionWait;
    this.console = console;
    this.client = client;
    this.credentials = credentials;
    this.maintenance = new Maintenance(client);
  }

  static boolean hasRecords(JsonNode cluster) {
    return !cluster.path(WITHOUT_RECORDS).asBoolean();
  }

  /** Writes the backup to a directory, which must be empty or not exist, and returns the command's exit code. */
  public int write(Path path, boolean withSchemas, boolean withRecords) throws IOException, InterruptedException {
    String clusterId = client.clusterId(); // If this request fails, the directory stays empty for a retry.
    BackupDirectory directory = BackupDirectory.create(path);
    ObjectNode cluster = Json.object().put("format", BackupDirectory.FORMAT).put("cluster_id", clusterId)
        .put("begun_at", Instant.now().toString());
    if (!withRecords) {
      cluster.put(WITHOUT_RECORDS, true);
    }
    JsonNode defaults = maintenance.brokerConfigs(Optional.empty());
    ObjectNode restorable = changed(defaults, "DYNAMIC_DEFAULT_BROKER_CONFIG");
    restorable.properties().removeIf(config -> ClusterState.isNeverRestored(config.getKey()));
    cluster.set("configs", restorable);
    ObjectNode readOnly = cluster.putObject(READ_ONLY_CONFIGS);
    for (JsonNode config : defaults) {
      String name = config.path("name").asString();
      if (List.of(RestoredSettings.MIN_INSYNC_REPLICAS, RestoredSettings.QUEUE_GRACE, DefaultMessages.MAX_ID)
          .contains(name)) {
        readOnly.set(name, config.path("value"));
      }
    }
    int exitCode = addCredentials(cluster);
    boolean groupConfigs = new StoredGroupConfigs(console, client).save(cluster);
    QueueBackup queues = QueueBackup.read(console, client);
    RecordBackup records = new RecordBackup(console, client, directory);
    cluster.set("groups", withRecords ? records.begin(transactionWait).groups() : StoredGroups.read(client));
    SortedMap<String, JsonNode> described = new TreeMap<>();
    for (Summary topic : records.topics()) {
      try {
        ObjectNode one = Json.object().put("name", topic.name()).put("partitions", topic.partitions())
            .put("replication_factor", topic.replicationFactor());
        JsonNode configs = maintenance.configs(topic.name());
        one.set("configs", changed(configs, "DYNAMIC_TOPIC_CONFIG"));
        new Schemas(client).get(topic.name()).ifPresent(schema -> one.put(SCHEMA, schema.document()));
        if (withRecords) {
          records.copy(topic.name(), configs);
        }
        described.put(topic.name(), one);
      } catch (CommandFailure failure) {
        if (failure.exitCode() != ExitCode.NOT_FOUND) {
          throw failure;
        }
        directory.removeRecords(topic.name());
        console.printErr("topic " + topic.name() + " was deleted during the backup");
      }
    }
    cluster.putArray("topics").addAll(described.values());
    boolean stable = !withRecords || records.finish();
    // The schemas are copied after the records, so that they include the schema of every record.
    StoredRegistry.Saved registry =
        withSchemas ? StoredRegistry.save(console, client, directory, cluster) : StoredRegistry.Saved.NOTHING;
    List<StoredQueue> storedQueues = queues.addTo(cluster);
    directory.complete(cluster);
    console.print("backed up " + console.count(described.size(), "topic")
        + " and " + console.count(cluster.path("groups").size(), "group") + (withRecords ? "" : ", without records"));
    if (cluster.has(StoredCredentials.FIELD)) {
      console
          .print("the backup contains credentials: " + StoredCredentials.count(cluster.path(StoredCredentials.FIELD)));
    }
    if (!storedQueues.isEmpty()) {
      console.print("the backup contains " + StoredQueue.count(console, storedQueues));
    }
    if (!registry.summary().isEmpty()) {
      console.print("the backup contains " + registry.summary());
    }
    return queues.isComplete() && groupConfigs && stable && registry.complete() ? exitCode : ExitCode.PARTLY_DONE;
  }

  /**
   * Adds the users, API keys, ACLs and quotas to the backup, and returns the exit code. If they cannot be read, the
   * backup continues without them and counts as a partial success.
   */
  private int addCredentials(ObjectNode cluster) throws InterruptedException {
    if (credentials == null || !hasCredentials()) {
      return ExitCode.OK;
    }
    try {
      cluster.set(StoredCredentials.FIELD, credentials.read(client.clusterId()));
      return ExitCode.OK;
    } catch (CommandFailure failure) {
      console.printErr("the backup does not include users, API keys, ACLs and quotas: " + failure.text());
      console.printErr(
          "       " + (failure.hint().isEmpty() ? "" : failure.hint() + "; ") + "add --without-users to exclude them "
              + "intentionally");
      return ExitCode.PARTLY_DONE;
    }
  }

  /**
   * Returns whether the cluster may have users, ACLs or quotas. Most unsecured clusters have none, so their backup
   * needs no access to the controllers.
   */
  private boolean hasCredentials() {
    return Stream.of("/users", "/acls", "/quotas")
        .map(kind -> client.read(client.cluster() + kind, ClusterClient.JSON))
        .anyMatch(reply -> !reply.ok() || !reply.json().path("data").isEmpty());
  }

  private static ObjectNode changed(JsonNode configs, String source) {
    ObjectNode changed = Json.object();
    for (JsonNode config : configs) {
      if (config.path("source").asString().equals(source) && !config.path("is_read_only").asBoolean()) {
        changed.set(config.path("name").asString(), config.path("value"));
      }
    }
    return changed;
  }
}
