package io.ottla.cluster;

import static io.ottla.cluster.kit.QuorumRecoveries.imageOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kit.Account;
import io.ottla.cluster.kit.BrokerApi;
import io.ottla.cluster.kit.BrokerApi.KeyedValue;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Http;
import io.ottla.cluster.kit.InProcessCli;
import io.ottla.cluster.kit.MetadataFiles;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Ottla;
import io.ottla.cluster.kit.QuorumRecoveries;
import io.ottla.cluster.kit.StoredRecord;
import io.ottla.cluster.kit.TopicOutcome;
import io.ottla.cluster.kit.Waiting;
import io.ottla.cluster.kit.WriteOutcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A secured cluster loses two controllers, and later all three. Both times, the manual's commands recover it. */
@Tag("quorum")
class QuorumRecoveryIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Duration CALL = Duration.ofSeconds(20);
  private static final String PASSWORD = "correct horse battery";
  private static final int PARTITIONS = 3;

  @TempDir
  private static Path files;

  @RegisterExtension
  final ClusterHarness cluster = ClusterHarness.of(3, 3).with("authentication.mechanisms", "basic")
      .with("authorizer", "acl").with("super.users", "User:admin")
      .with("bootstrap.admin.password.file", passwordFile().toString());

  private final Map<String, List<StoredRecord>> acknowledged = new TreeMap<>();
  private Set<JsonNode> committed = Set.of();
  private int sent;

  private static Path passwordFile() {
    try {
      return Files.writeString(files.resolve("password"), PASSWORD);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void everyAcknowledgedRecordOffsetAndUserSurvivesTheLossOfTwoAndOfAllControllers() throws IOException {
    cluster.authenticateAs(new Account("admin", PASSWORD));
    createTopic("orders", 3);
    createReader("orders");
    produceAndConsume();

    loseTwoControllersWhileTheThirdIsBehind();
    verifyAndFinish();
    loseAllControllersWhileTheImagesAreBehind();
    verifyAndFinish();
    verifyKeptLogs();
  }

  private void loseTwoControllersWhileTheThirdIsBehind() throws IOException {
    Node survivor = cluster.node(3);
    survivor.kill();
    changeLeadersAndWrite();
    createTopic("refunds", 2);
    createReader("refunds");
    destroy(List.of(cluster.node(1), cluster.node(2)));
    QuorumRecoveries.awaitImage(cluster, cluster.node(102), LIMIT);
    cluster.node(102).kill();
    Node forgotten = cluster.node(103);
    forgotten.mayEnd();

    String newest = newestOf(metadataOf(survivor), cluster.node(101).data(), cluster.node(102).data());
    assertThat(newest).startsWith(cluster.node(102).data().toString());
    recover(newest, survivor, "--ignore-running-nodes");
    assertThat(forgotten.awaitStop()).as("a broker that kept running has exited").isTrue();
    assertThat(Files.readString(forgotten.logFile())).contains("event=recovery_epoch_superseded");
    startOthersAndAddVoters(survivor);
  }

  private void loseAllControllersWhileTheImagesAreBehind() throws IOException {
    Map<Path, byte[]> images = new HashMap<>();
    for (Node broker : cluster.brokers()) {
      QuorumRecoveries.awaitImage(cluster, broker, LIMIT);
      images.put(imageOf(broker), Files.readAllBytes(imageOf(broker)));
    }
    changeLeadersAndWrite();
    createTopic("unnamed", 2);
    acknowledged.remove("unnamed");
    cluster.killTogether(cluster.nodes());
    destroy(cluster.controllers());
    for (Map.Entry<Path, byte[]> image : images.entrySet()) {
      Files.write(image.getKey(), image.getValue()); // as if the power had failed before the next periodic write
    }

    recover(newestOf(cluster.brokers().stream().map(Node::data).toArray(Path[]::new)), cluster.node(1));
    startOthersAndAddVoters(cluster.node(1));
  }

  /** Older metadata has broker 101 as a leader and in every ISR, although the broker lacks the new records. */
  private void changeLeadersAndWrite() {
    cluster.node(101).kill();
    Waiting.until("broker 101 has left every ISR", LIMIT,
        () -> api().describe("orders").partitions().stream().noneMatch(one -> one.inSync().contains(101)));
    produceAndConsume();
  }

  private void destroy(List<Node> controllers) {
    cluster.killTogether(controllers);
    controllers.forEach(Node::wipe);
  }

  // ---- the manual's procedure

  private static String newestOf(Path... directories) {
    String output = Ottla
        .run(Stream.concat(Stream.of("quorum", "inspect"), Stream.of(directories).map(Path::toString)).toList());
    return output.lines().filter(line -> line.startsWith("Newest: ")).findFirst()
        .orElseThrow(() -> new AssertionError(output)).substring("Newest: ".length());
  }

  private void recover(String from, Node controller, String... options) {
    QuorumRecoveries.recover(from, controller, options);
    controller.start();
    cluster.awaitReady(controller);
  }

  private void startOthersAndAddVoters(Node recovered) {
    cluster.startAll(cluster.nodes());
    cluster.brokers().forEach(cluster::awaitReady);
    for (Node controller : cluster.controllers()) {
      if (controller != recovered) {
        Waiting.until(controller + " observes", LIMIT,
            () -> cluster.internal().quorum(controller).role().equals("OBSERVER"));
        cli("admin", "quorum", "add-voter", Integer.toString(controller.id()));
      }
    }
    cluster.awaitReady();
    assertThat(cluster.internal().quorum(cluster.awaitActiveController(LIMIT)).voters()).hasSize(3);
  }

  private void verifyAndFinish() {
    cluster.awaitHealthy(broker(), "orders", PARTITIONS, 3, LIMIT);
    assertThat(Waiting.until("committed offsets", LIMIT, this::offsets, () -> "")).isEqualTo(committed);
    produce("orders");
    acknowledged.forEach((topic, records) -> assertThat(
        as(topic).readAll(topic, PARTITIONS, LIMIT).values().stream().flatMap(List::stream)).as(topic)
        .containsAll(records));
    assertThat(Http.text(as("refunds").offsets("orders", 0, CALL))).startsWith("403");

    assertThat(metric(broker(), "ottla_recovery_in_progress", "")).isOne();
    cli("admin", "quorum", "recover", "--finish");
    Waiting.until("the brokers resume retention", LIMIT, () -> metric(broker(), "ottla_recovery_in_progress", "") == 0);
  }

  private void verifyKeptLogs() throws IOException {
    assertThat(api().topics()).containsExactlyInAnyOrder("orders", "refunds");
    for (Node holder : List.of(cluster.node(102), cluster.node(103))) {
      Waiting.until(holder + " reports its kept logs", LIMIT,
          () -> metric(holder, "ottla_log_kept_partitions", "topic=\"unnamed\"") == PARTITIONS);
      assertThat(Files.readString(holder.logFile())).contains("event=log_kept topic=unnamed");
      try (Stream<Path> all = Files.list(imageOf(holder).getParent())) {
        assertThat(all.filter(path -> path.toString().endsWith(".kept.stray"))).hasSize(PARTITIONS)
            .allSatisfy(log -> assertThat(log.resolve("00000000000000000000.log")).isNotEmptyFile());
      }
    }
  }

  // ---- clients

  private void createTopic(String topic, int replicas) {
    Waiting.until(topic + " exists", LIMIT, () -> api().topics().contains(topic)
        || api().createTopic(topic, PARTITIONS, replicas, CALL).kind() == TopicOutcome.Kind.ACKNOWLEDGED);
    produce(topic);
  }

  /** Creates a user who has the topic's name, and may read only that topic, in a group of the same name. */
  private void createReader(String topic) {
    cli("admin", "users", "create", topic, "--new-password-file", passwordFile().toString());
    cli("admin", "acls", "add", "--allow-principal", "User:" + topic, "--operation", "Read", "--topic", topic,
        "--group", topic);
  }

  private void produce(String topic) {
    List<StoredRecord> records = acknowledged.computeIfAbsent(topic, _ -> new ArrayList<>());
    int before = records.size();
    Waiting.until("every partition of " + topic + " acknowledges", LIMIT, () -> {
      List<KeyedValue> batch = IntStream.range(0, 30).mapToObj(i -> KeyedValue.text("k" + i, "v" + sent++)).toList();
      List<WriteOutcome> outcomes = api().produce(topic, batch, CALL);
      for (int i = 0; i < batch.size(); i++) {
        if (outcomes.get(i) instanceof WriteOutcome.Acknowledged(int partition, long offset)) {
          records.add(new StoredRecord(partition, offset, batch.get(i).key(), batch.get(i).value()));
        }
      }
      return records.stream().skip(before).map(StoredRecord::partition).distinct().count() == PARTITIONS;
    });
  }

  private void produceAndConsume() {
    produce("orders");
    cli("orders", "consume", "orders", "--group", "orders", "--from-beginning", "--max", "25");
    Set<JsonNode> now = offsets();
    assertThat(now).isNotEmpty().isNotEqualTo(committed);
    committed = now;
  }

  private Set<JsonNode> offsets() {
    return cluster.clientHttp().getJson(broker().clientUrl() + "/consumers/orders/offsets", CALL).path("offsets")
        .valueStream().collect(Collectors.toSet());
  }

  private void cli(String user, String... arguments) {
    Map<String, String> environment = new HashMap<>(cluster.environment());
    environment.putAll(Map.of("OTTLA_SERVER", broker().clientUrl(), "OTTLA_USER", user, "OTTLA_PASSWORD_FILE",
        passwordFile().toString()));
    InProcessCli result = InProcessCli.run(ClusterHarness.projectRoot(), environment, arguments);
    assertThat(result.exitCode()).as("%s: %s", List.of(arguments), result).isZero();
  }

  private Node broker() {
    return cluster.node(102);
  }

  private BrokerApi api() {
    return cluster.api(broker());
  }

  private BrokerApi as(String user) {
    return new BrokerApi(new Http(new Account(user, PASSWORD)), broker().clientUrl());
  }

  private double metric(Node node, String name, String labels) {
    return Waiting.until(name, LIMIT, () -> cluster.internal().metric(node, name, labels), () -> "");
  }

  // ---- files

  private static Path metadataOf(Node controller) {
    return new MetadataFiles(controller).directory();
  }
}
