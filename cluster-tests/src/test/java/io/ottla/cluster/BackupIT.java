package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Ottla;
import io.ottla.cluster.kit.SharedCluster;
import io.ottla.cluster.kit.Waiting;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A backup brings everything back, into a cluster that has lost it. */
@Tag("recovery")
class BackupIT {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  @RegisterExtension
  static final SharedCluster SHARED = new SharedCluster(
      ClusterHarness.combined(1).with("authentication.mechanisms", "basic").with("authorizer", "none")
          .with("allow.anonymous", "true")
          .with("webhook.allowed.destinations", "127.0.0.1/32"));
  private final Node broker = SHARED.cluster().brokers().getFirst();
  private final ClusterClient api = new ClusterClient(List.of(URI.create(broker.clientUrl())), LIMIT);

  private String ottla(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--server", broker.clientUrl()));
    return Ottla.run(all, SHARED.cluster().environment());
  }

  private void produce(Path file, String text, String... options) throws IOException, InterruptedException {
    Files.writeString(file, text);
    List<String> all = new ArrayList<>(List.of("produce", "orders", "--server", broker.clientUrl()));
    all.addAll(List.of(options));
    assertThat(Ottla.command(all).redirectInput(file.toFile()).redirectErrorStream(true).start().waitFor()).isZero();
  }

  @Test
  void whatWasBackedUpIsBack(@TempDir Path directory) throws IOException, InterruptedException {
    ottla("topics", "create", "orders", "--partitions", "3", "--config", "message.timestamp.type=LogAppendTime");
    produce(directory.resolve("text"), "a=1\nb=x\\y\nc=\nd=\u00e4\ne={\"z\": 1.0}\n", "--key-separator", "=");
    produce(directory.resolve("same"), "1\n2\n3\n4\n", "--partition", "1");
    ottla("topics", "delete-records", "orders", "--partition", "1:1", "--yes");
    ottla("consume", "orders", "--group", "billing", "--from-beginning", "--max", "5");
    Path first = directory.resolve("first");
    ottla("backup", first.toString());
    String lag = ottla("groups", "describe", "billing");

    ottla("groups", "delete", "billing", "--yes");
    ottla("topics", "delete", "orders", "--yes");
    ottla("restore", first.toString());
    assertThat(ottla("groups", "describe", "billing").lines().findFirst()).isEqualTo(lag.lines().findFirst());
    assertThat(ottla("topics", "config", "orders", "--changed")).contains("LogAppendTime");
    Path second = directory.resolve("second");
    ottla("backup", second.toString());
    assertThat(records(second)).isEqualTo(records(first)).hasSize(2);
  }

  @Test
  void usersLogInAgainWithWhatTheyHad(@TempDir Path directory) throws IOException, InterruptedException {
    String password = Files.writeString(directory.resolve("password"), "correct horse battery").toString();
    ottla("users", "create", "alice", "--new-password-file", password);
    String[] key = ottla("keys", "create", "alice").lines().toList().get(1).split(" +");
    String secret = Files.writeString(directory.resolve("secret"), key[1]).toString();
    String backup = directory.resolve("backup").toString();
    assertThat(ottla("backup", backup)).contains("1 users, 1 API keys");
    ottla("users", "delete", "alice");
    assertThat(ottla("restore", backup, "--only-users")).contains("1 users, 1 API keys");
    ottla("topics", "list", "--user", "alice", "--password-file", password);
    ottla("topics", "list", "--user", key[0], "--password-file", secret);

    List<String> reset = List.of("users", "reset", "root", "--new-password-file", password);
    ProcessBuilder stranger = Ottla.command(reset);
    stranger.environment().put("OTTLA_CONTROLLERS", SHARED.cluster().controllers().getFirst().internalAddress());
    assertThat(stranger.start().waitFor()).isEqualTo(ExitCode.UNREACHABLE);
    Ottla.run(reset, SHARED.cluster().environment());
    ottla("topics", "list", "--user", "root", "--password-file", password);
  }

  @Test
  void queuesAndSubscriptionsDeliverOnlyUnsettledRecordsAndRedriveTheirDeadLetters(@TempDir Path directory)
      throws Exception {
    BlockingQueue<String> posted = new LinkedBlockingQueue<>();
    HttpServer receiver = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    receiver.createContext("/", exchange -> {
      posted.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
      exchange.sendResponseHeaders(204, -1);
      exchange.close();
    });
    receiver.start();
    try {
      createJobs(receiver.getAddress().getPort());
      JsonNode deadLetters = api.get("/topics/dead/partitions/0/records?offset=0");
      assertThat(deadLetters).hasSize(1);
      String backup = directory.resolve("backup").toString();
      assertThat(ottla("backup", backup)).contains("1 queues and 1 subscriptions");
      deleteJobs();

      assertThat(ottla("restore", backup, "--topic", "jobs", "--topic", "dead")).containsOnlyOnce("whsec_");
      assertThat(ottla("restore", backup, "--only-queues")).contains("restored 0 queues and 0 subscriptions");
      assertThat(ottla("topics", "config", "dead")).contains("retention.ms").doesNotContain("9999999999999");
      ottla("queues", "delete", "work", "--yes");
      assertThat(ottla("restore", backup, "--only-queues")).contains("restored 1 queues and 0 subscriptions");
      assertThat(api.get("/topics/dead/partitions/0/records?offset=0")).isEqualTo(deadLetters);
      assertThat(api.get("/topics/jobs/schema").path("type").asString()).isEqualTo("object");
      assertThat(receive().findValuesAsString("value")).containsExactly("3");
      JsonNode queue = api.get("/queues/work");
      assertThat(queue.path("max_deliveries").asInt()).isEqualTo(7);
      assertThat(queue.path("counts").toString()).contains("\"available\":0,\"leased\":1,\"delayed\":1");
      assertThat(ottla("queues", "redrive", "work")).contains("1 redriven, 0 no longer");
      assertThat(receive().findValuesAsString("value")).containsExactly("2");
      assertThat(api.get("/subscriptions/hook").path("state").asString()).isEqualTo("paused");
      assertThat(posted).isEmpty();
      send("POST", "/subscriptions/hook/resume", "{}");
      assertThat(posted.poll(30, TimeUnit.SECONDS)).isEqualTo("3");
    } finally {
      deleteJobs();
      receiver.stop(0);
    }
  }

  /** Record 0 is deleted, 1 acknowledged, 2 dead, 3 available and 4 delayed. None of them matches the schema. */
  private void createJobs(int receiverPort) throws IOException {
    for (String topic : List.of("jobs", "dead")) {
      send("POST", api.cluster() + "/topics", "{'topic_name':'" + topic + "','partitions_count':1}");
    }
    send("PUT", "/subscriptions/hook", "{'topic':'jobs','url':'http://127.0.0.1:" + receiverPort + "/'}");
    send("POST", "/subscriptions/hook/pause", "{}");
    SHARED.cluster().http().post(broker.clientUrl() + "/topics/jobs", "application/vnd.kafka.json.v2+json", """
        {"records":[{"value":0},{"value":1},{"value":2},{"value":3},{"value":4,"delay_ms":3600000}]}""", LIMIT);
    send("POST", "/subscriptions/hook/seek", "{'positions':[3]}");
    send("PUT", "/topics/jobs/schema", "{'type':'object'}");
    ottla("topics", "delete-records", "jobs", "--partition", "0:1", "--yes");
    send("PUT", "/queues/work", "{'topic':'jobs','max_deliveries':7,'dead_letter_topic':'dead'}");
    for (String action : List.of("ack", "reject")) {
      send("POST", "/queues/work/" + action, "{'receipts':['" + receive().at("/0/receipt").asString() + "']}");
    }
    Waiting.until("the dead record is settled", LIMIT,
        () -> api.get("/queues/work/positions").at("/positions/0").asLong() == 3);
  }

  private void deleteJobs() {
    List.of("jobs", "dead").forEach(topic -> SHARED.cluster().api(broker).deleteTopic(topic, LIMIT));
  }

  private JsonNode receive() {
    return ClusterClient.checked(api.write("POST", "/queues/work/receive?timeout=20000", "")).json();
  }

  private void send(String method, String path, String json) throws IOException {
    ClusterClient.checked(api.write(method, path, Json.mapper().readTree(json.replace('\'', '"'))));
  }

  /** By partition, without their offsets. */
  private static Map<String, List<String>> records(Path backup) throws IOException {
    Map<String, List<String>> records = new TreeMap<>();
    try (BufferedReader lines = new BufferedReader(new InputStreamReader(
        new GZIPInputStream(Files.newInputStream(backup.resolve("topics/orders.ndjson.gz"))),
        StandardCharsets.UTF_8))) {
      lines.lines().forEach(line -> records.computeIfAbsent(line.replaceAll(",\"offset.*", ""), _ -> new ArrayList<>())
          .add(line.replaceFirst("\"offset\":\\d+", "")));
    }
    return records;
  }
}
