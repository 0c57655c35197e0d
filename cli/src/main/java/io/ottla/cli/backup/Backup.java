package io.ottla.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Credentials;
import io.ottla.cli.client.Maintenance;
import io.ottla.cli.client.Topics;
import io.ottla.cli.client.Topics.Summary;
import io.ottla.cli.consume.ConsumeRun;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.Console.Terminals;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Copies a cluster that may be in use into a directory. Groups come first and records after them, so that no group is
 * further than the records.
 */
public final class Backup {
  /**
   * The field of {@code cluster.json} with topic defaults that a restore cannot set for the cluster. Older backups lack
   * it.
   */
  static final String READ_ONLY_CONFIGS = "read_only_configs";
  private final Console console;
  private final ClusterClient client;
  private final @Nullable Credentials credentials;
  private final Topics topics;
  private final Maintenance maintenance;

  /** @param credentials null to leave them out */
  public Backup(Console console, ClusterClient client, @Nullable Credentials credentials) {
    this.console = console;
    this.client = client;
    this.credentials = credentials;
    this.topics = new Topics(client);
    this.maintenance = new Maintenance(client);
  }

  /**
   * Writes everything into an empty directory.
   *
   * @return the command's exit code
   */
  public int write(Path path) throws IOException, InterruptedException {
    BackupDirectory directory = BackupDirectory.create(path);
    ObjectNode cluster = Json.object().put("format", BackupDirectory.format())
        .put("cluster_id", client.clusterId())
        .put("begun_at", Instant.now().toString());
    JsonNode defaults = maintenance.brokerConfigs(Optional.empty());
    cluster.set("configs", changed(defaults, "DYNAMIC_DEFAULT_BROKER_CONFIG"));
    ObjectNode readOnly = cluster.putObject(READ_ONLY_CONFIGS);
    defaults.valueStream().filter(config -> config.path("name").asText().equals(RestoredSettings.MIN_INSYNC_REPLICAS))
        .forEach(config -> readOnly.set(RestoredSettings.MIN_INSYNC_REPLICAS, config.path("value")));
    int exitCode = addCredentials(cluster);
    cluster.set("groups", StoredGroups.read(client));
    var described = cluster.putArray("topics");
    for (Summary topic : topics.list().stream().filter(topic -> !topic.internal()).toList()) {
      try {
        ObjectNode one = Json.object().put("name", topic.name()).put("partitions", topic.partitions())
            .put("replication_factor", topic.replicationFactor());
        one.set("configs", changed(maintenance.configs(topic.name()), "DYNAMIC_TOPIC_CONFIG"));
        writeRecords(directory, topic);
        described.add(one);
      } catch (CommandFailure failure) {
        if (failure.exitCode() != ExitCode.NOT_FOUND) {
          throw failure;
        }
        directory.removeRecords(topic.name());
        console.say("topic " + topic.name() + " was deleted meanwhile");
      }
    }
    directory.complete(cluster);
    console.print("backed up " + described.size() + " topics and " + cluster.path("groups").size() + " groups");
    if (cluster.has(StoredCredentials.FIELD)) {
      console
          .print("the backup contains credentials: " + StoredCredentials.count(cluster.path(StoredCredentials.FIELD)));
    }
    return exitCode;
  }

  /** A backup without them is better than none, but not what was asked for. */
  private int addCredentials(ObjectNode cluster) throws InterruptedException {
    if (credentials == null || !hasCredentials()) {
      return ExitCode.OK;
    }
    try {
      cluster.set(StoredCredentials.FIELD, credentials.read(client.clusterId()));
      return ExitCode.OK;
    } catch (CommandFailure failure) {
      console.say("users, API keys, access control entries and quotas are left out: " + failure.text());
      console.say(
          "       " + (failure.hint().isEmpty() ? "" : failure.hint() + "; ") + "--without-users if that is meant");
      return ExitCode.PARTLY_DONE;
    }
  }

  /** Most clusters that are open have none, and nobody need find their controllers. */
  private boolean hasCredentials() {
    return Stream.of("/users", "/acls", "/quotas")
        .map(kind -> client.read(client.cluster() + kind, ClusterClient.JSON))
        .anyMatch(reply -> reply.ok() ? !reply.json().path("data").isEmpty() : reply.status() != 404);
  }

  private static ObjectNode changed(JsonNode configs, String source) {
    ObjectNode changed = Json.object();
    for (JsonNode config : configs) {
      if (config.path("source").asText().equals(source) && !config.path("is_read_only").asBoolean()) {
        changed.set(config.path("name").asText(), config.path("value"));
      }
    }
    return changed;
  }

  private void writeRecords(BackupDirectory directory, Summary topic) throws IOException, InterruptedException {
    List<Integer> partitions = IntStream.range(0, topic.partitions()).boxed().toList();
    PrintStream file = new PrintStream(directory.writeRecords(topic.name()), false, StandardCharsets.UTF_8);
    try (file) {
      Console out = new Console(InputStream.nullInputStream(), file, console.err(), Terminals.NONE, false);
      new ConsumeRun(out, client, new ConsumeRun.Request(topic.name(), partitions, true, null, false, -1, false)).run();
    }
    if (file.checkError()) { // also when the last bytes failed
      throw new IOException("the records of " + topic.name() + " could not be written to " + directory.path());
    }
  }
}
