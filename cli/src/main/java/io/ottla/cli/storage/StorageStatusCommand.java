package io.ottla.cli.storage;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.command.ClientCommand;
import io.ottla.cli.terminal.ByteSizes;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Table;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

@Command(name = "status", description = "Show the local and remote sizes, the upload lag and the bucket's errors.",
    footer = {"", "Examples:", "  ottla storage status", "  ottla storage status orders",
        "  ottla storage status --json | jq '.topics[] | select(.mode == \"LOCAL\")'"})
final class StorageStatusCommand extends ClientCommand {
  private static final Map<String, String> BUCKET_STATES = Map.of("OK", "ok", "NOT_CONFIGURED", "no remote.storage.url",
      "NO_BUCKET", "the bucket does not exist", "DENIED", "wrong credentials or missing permissions", "UNAVAILABLE",
      "unavailable", "UNKNOWN", "the broker does not respond");

  @Parameters(paramLabel = "TOPIC", arity = "0..1", description = "Show the offsets of this topic's partitions.")
  private @Nullable String topic;
  @Option(names = "--json", description = "Print the status as JSON.")
  private boolean json;

  @Override
  public Integer call() {
    ClusterClient client = client();
    JsonNode status =
        client.get(client.cluster() + "/storage" + (topic == null ? "" : "?topic=" + ClusterClient.segment(topic)));
    if (json) {
      console().print(Json.compact(status));
      return ExitCode.OK;
    }
    if (status.path("is_enabled").asBoolean()) {
      printCluster(status);
    } else {
      console().print("tiered storage is disabled, because no broker has remote.storage.url");
    }
    status.path("problems").forEach(problem -> console().print("error: " + problem.asString()));
    if (topic == null) {
      printTopics(status.path("topics"));
    } else {
      printPartitions(status.path("topics").path(0));
    }
    return ExitCode.OK;
  }

  private void printCluster(JsonNode status) {
    Table table = new Table("BROKER", "BUCKET");
    for (JsonNode broker : status.path("brokers")) {
      String state = broker.path("bucket_state").asString();
      table.row(broker.path("broker_id").asInt(), BUCKET_STATES.getOrDefault(state, state));
    }
    table.printTo(console());
    status.path("brokers").forEach(broker -> broker.path("errors").forEach(
        error -> console().print("error: broker " + broker.path("broker_id").asInt() + ": " + error.asString())));
    JsonNode age = status.path("checkpoint_age_ms");
    console().print("checkpoint: " + (age.isNumber() ? duration(age) + " old" : "none is known"));
    printPositions(status.path("positions_age_ms"), status.path("positions_held_by"));
    if (status.path("pending_deletions").asInt() > 0) {
      console().print("topics whose objects await deletion: " + status.path("pending_deletions").asInt());
    }
    status.path("sources").forEach(source -> console().print("restored from cluster "
        + source.path("cluster_id").asString()
        + (source.path("is_adopted").asBoolean() ? " (adopted)" : " (not adopted)")));
  }

  private void printPositions(JsonNode age, JsonNode heldBy) {
    if (age.isNumber() || heldBy.isString()) {
      console().print("group offsets and queue positions for a restore: "
          + (age.isNumber() ? duration(age) + " old" : "none yet")
          + (heldBy.isString() ? "; newer ones await the upload of " + heldBy.asString() : ""));
    }
  }

  private void printTopics(JsonNode topics) {
    List<JsonNode> remote = topics.valueStream().filter(one -> !isLocal(one)).toList();
    if (!remote.isEmpty()) {
      Table table = new Table("TOPIC", "MODE", "STATE", "LOCAL", "REMOTE", "UPLOAD LAG");
      remote
          .forEach(one -> table.row(one.path("topic_name").asString(), word(one.path("mode")), word(one.path("state")),
              size(one.path("local_bytes")), size(one.path("remote_bytes")), duration(one.path("upload_lag_ms"))));
      console().print("");
      table.printTo(console());
      remote.forEach(one -> printError("topic " + one.path("topic_name").asString(), one));
    }
    printLocal(topics.valueStream());
  }

  private void printPartitions(JsonNode described) {
    Table table = new Table("PARTITION", "LEADER", "STATE", "REMOTE START", "REMOTE END", "LOCAL START", "STABLE END",
        "LOCAL", "REMOTE", "UPLOAD LAG");
    JsonNode partitions = described.path("partitions");
    partitions.forEach(one -> table.row(one.path("partition_id").asInt(), number(one.path("leader_id")),
        word(one.path("state")), number(one.path("remote_start_offset")), number(one.path("remote_end_offset")),
        number(one.path("local_start_offset")), number(one.path("last_stable_offset")), size(one.path("local_bytes")),
        size(one.path("remote_bytes")), duration(one.path("upload_lag_ms"))));
    console().print("");
    table.printTo(console());
    partitions.forEach(one -> printError("partition " + one.path("partition_id").asInt(), one));
    printLocal(Stream.of(described));
  }

  private void printLocal(Stream<JsonNode> topics) {
    String names = topics.filter(StorageStatusCommand::isLocal).map(one -> one.path("topic_name").asString())
        .collect(Collectors.joining(", "));
    if (!names.isEmpty()) {
      console().print("not in the bucket, so a restore creates them empty: " + names);
    }
  }

  private void printError(String subject, JsonNode row) {
    if (row.path("last_error").isString()) {
      console().print("error: " + subject + ": " + row.path("last_error").asString());
    }
  }

  private static boolean isLocal(JsonNode described) {
    return described.path("mode").asString().equals("LOCAL");
  }

  private static String word(JsonNode constant) {
    return constant.asString().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  private static String number(JsonNode value) {
    return value.isNumber() ? value.asString() : "-";
  }

  private static String size(JsonNode bytes) {
    return bytes.isNumber() ? ByteSizes.format(bytes.asLong()) : "-";
  }

  private static String duration(JsonNode millis) {
    return millis.isNumber() ? millis.asLong() / 1_000 + "s" : "-";
  }
}
