package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Reply;
import io.ottla.cli.terminal.Json;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Ottla;
import io.ottla.cluster.kit.SeaweedFs;
import io.ottla.cluster.kit.Waiting;
import io.ottla.formats.security.NodeSecret;
import io.ottla.formats.security.SecretBox;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** One restore reads checkpoints and backups, so a checkpoint must have everything that {@code ottla backup} writes. */
@Tag("recovery")
class ClusterCheckpointIT {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final String HEADER_VALUE = "header-value-of-the-receiver";

  private final ClusterHarness cluster =
      ClusterHarness.combined(2).with("authentication.mechanisms", "basic").with("authorizer", "none")
          .with("allow.anonymous", "true").with("webhook.allowed.destinations", "127.0.0.1/32")
          .with("remote.storage.checkpoint.interval.ms", "300");

  @Test
  void aCheckpointHasTheContentOfABackup(@TempDir Path directory) throws IOException {
    cluster.withBucket("checkpoint");
    cluster.with("remote.storage.secret.file",
        Files.writeString(directory.resolve("secret"), "s".repeat(32)).toString());
    boolean failed = true;
    Path home = ClusterHarness.place("ClusterCheckpointIT");
    if (Files.exists(home)) {
      ClusterHarness.deleteTree(home); // a failed run keeps its directory
    }
    cluster.start(home);
    try {
      createState(directory);
      ottla("backup", directory.resolve("backup").toString());
      ObjectNode backup = (ObjectNode) Json.mapper().readTree(directory.resolve("backup/cluster.json").toFile());
      assertThat(backup.without("begun_at").propertyNames()).contains("security", "registry",
          "group_configs", "queues", "subscriptions");

      Waiting.holdsWithin(LIMIT, () -> missing("", backup, checkpoint()).isEmpty());
      assertThat(missing("", backup, checkpoint())).isEmpty();
      assertThat(read().json().toString()).doesNotContain("whsec_", HEADER_VALUE, "pbkdf2", "verifier");
      assertThat(api().get("/storage/clusters").path("clusters").findValuesAsString("cluster_id"))
          .containsExactly(api().clusterId());
      assertThat(api().read("/storage/clusters/other/checkpoint", ClusterClient.JSON).status()).isEqualTo(404);
      failed = false;
    } finally {
      cluster.stop(failed);
    }
  }

  private void createState(Path directory) throws IOException {
    ottla("topics", "create", "jobs", "--partitions", "1", "--config", "retention.ms=86400000");
    ottla("topics", "create", "dead", "--partitions", "2");
    send("POST", api().cluster() + "/broker-configs:alter", "{'data':[{'name':'log.retention.ms','value':'9000000'}]}");
    send("PUT", "/subscriptions/hook",
        "{'topic':'dead','url':'" + SeaweedFs.endpoint(SeaweedFs.shared().address().getPort()) + "'"
            + ",'headers':{'X-Token':'" + HEADER_VALUE + "'}}");
    send("POST", "/subscriptions/hook/pause", "{}");
    cluster.http().post(url() + "/topics/jobs", "application/vnd.kafka.json.v2+json", """
        {"records":[{"value":0},{"value":1},{"value":2,"delay_ms":3600000}]}""", LIMIT);
    send("PUT", "/topics/jobs/schema", "{'type':'object'}");
    send("PUT", "/queues/work", "{'topic':'jobs','lease_ms':600000,'dead_letter_topic':'dead','ordering':'key'}");
    ClusterClient.checked(api().write("POST", "/queues/work/receive?timeout=20000", ""));
    for (String group : List.of("a", "b", "c", "d")) {
      send("PUT", api().cluster() + "/consumer-groups/" + group + "/offsets", "{'offsets':[{'topic_name':'jobs',"
          + "'partition_id':0,'offset':2,'commit_metadata':'m'},{'topic_name':'dead','partition_id':1,'offset':0,"
          + "'is_start':true}]}");
    }
    send("POST", api().cluster() + "/consumer-groups/a/configs:alter",
        "{'data':[{'name':'consumer.session.timeout.ms','value':60000}]}");
    send("POST", "/subjects/people-value/versions", "{'schemaType':'JSON','schema':'{}','metadata':{'properties':"
        + "{'team':'shop'}}}");
    ottla("users", "create", "alice", "--new-password-file",
        Files.writeString(directory.resolve("password"), "correct horse battery").toString());
    ottla("keys", "create", "alice");
  }

  /** Returns the newest checkpoint with its credentials, which the brokers' secret decrypts. */
  private JsonNode checkpoint() {
    Reply reply = read();
    if (!reply.ok()) {
      return Json.object();
    }
    ObjectNode checkpoint = (ObjectNode) reply.json().path("checkpoint");
    try {
      List<NodeSecret> secrets = NodeSecret.parse(
          Files.readString(Path.of(Objects.requireNonNull(cluster.environment().get("OTTLA_CONTROLLER_SECRET_FILE")))
              .resolveSibling("broker")));
      byte[] credentials = SecretBox.decrypt(secrets, api().clusterId(),
          checkpoint.at("/encrypted_credentials/1").asString()).orElse(null);
      if (credentials != null) {
        checkpoint.withObjectProperty("security").setAll((ObjectNode) Json.parse(credentials));
      }
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    return checkpoint;
  }

  private Reply read() {
    return api().read("/storage/clusters/" + api().clusterId() + "/checkpoint", ClusterClient.JSON);
  }

  /** Returns the values of the backup that the checkpoint, whose objects may have more fields, does not have. */
  private static List<String> missing(String path, JsonNode backup, JsonNode checkpoint) {
    List<String> missing = new ArrayList<>();
    if (backup.isObject()) {
      backup.properties().forEach(
          field -> missing
              .addAll(missing(path + "/" + field.getKey(), field.getValue(), checkpoint.path(field.getKey()))));
    } else if (backup.isArray() && backup.size() == checkpoint.size()) {
      for (int i = 0; i < backup.size(); i++) {
        missing.addAll(missing(path + "/" + i, backup.get(i), checkpoint.get(i)));
      }
    } else if (!backup.equals(checkpoint)) {
      missing.add(path + " is " + checkpoint + " instead of " + backup);
    }
    return missing;
  }

  private String url() {
    return cluster.brokers().getLast().clientUrl();
  }

  private ClusterClient api() {
    return new ClusterClient(List.of(URI.create(url())), LIMIT);
  }

  private void ottla(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--server", url()));
    Ottla.run(all, cluster.environment());
  }

  private void send(String method, String path, String json) throws IOException {
    ClusterClient.checked(api().write(method, path, Json.mapper().readTree(json.replace('\'', '"'))));
  }
}
