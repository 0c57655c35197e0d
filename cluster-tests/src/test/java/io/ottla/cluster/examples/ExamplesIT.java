package io.ottla.cluster.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.coordinator.StatePartition;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.FreePorts;
import io.ottla.cluster.kit.Http;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Programs;
import io.ottla.cluster.kit.SharedCluster;
import io.ottla.cluster.kit.TcpLink;
import io.ottla.cluster.kit.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Each test uses a copy of {@code examples/}, which shows that the examples need nothing else from the checkout. */
@Tag("examples")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ExamplesIT {
  private static final Path ROOT = ClusterHarness.projectRoot();
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String TOPIC = "parcels";
  private static final String GROUP = "parcel-tracking";
  private static final String PRODUCED = "produced ";
  private static final String CONSUMED = "consumed ";
  private static final int PARTITIONS = 3;
  private static final ClusterHarness CLUSTER =
      ClusterHarness.combined(3).withKafka().with("offsets.topic.num.partitions", String.valueOf(PARTITIONS));

  @RegisterExtension
  static final SharedCluster SHARED = new SharedCluster(CLUSTER);

  @TempDir
  Path directory;

  private final FreePorts ports = new FreePorts();
  private final Map<String, String> environment = new HashMap<>();
  private final List<Program> programs = new ArrayList<>();

  @BeforeAll
  static void requirePrograms() {
    List.of("node", "curl", "mvn").forEach(Programs::require);
  }

  @BeforeEach
  void copyExamples() throws IOException {
    try (Stream<Path> files = Files.walk(ROOT.resolve("examples"))) {
      for (Path file : files.map(ROOT::relativize).toList()) {
        if (!file.startsWith("examples/spring-boot/target")) {
          Files.copy(ROOT.resolve(file), directory.resolve(file));
        }
      }
    }
    connectFirstTo(broker().clientUrl());
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    environment.put("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
  }

  @AfterEach
  void stopPrograms() {
    programs.forEach(Program::close);
  }

  @Test
  void theSpringServiceRunsWithoutAnInstalledOttla() throws IOException {
    List<Command> readme = Command.inReadmeOf("spring-boot");
    String port = String.valueOf(ports.next());
    environment.putAll(Map.of("SERVER_PORT", port, "SPRING_KAFKA_BOOTSTRAP_SERVERS", CLUSTER.bootstrapServers()));
    try (MavenRepository repository = new MavenRepository()) {
      Program service = start(repository.applyTo(readme.getFirst()));

      run(readme.get(1).replacing("curl localhost:8080", "curl -sS 127.0.0.1:" + port));

      service.awaitLine("… Welcome, user@example.com");
      assertThat(storedValues("signups")).containsExactly("{\"email\":\"user@example.com\"}");
    }
  }

  @Test
  void theSpringServicePassesItsLintAndItsTestWithThisCheckoutsLibrary() throws IOException {
    try (MavenRepository repository = new MavenRepository()) {
      repository.installOttlaTest();

      run(repository.applyTo(Command.inReadmeOf("spring-boot").getLast().replacing(" test", " test -Plint")));
    }
  }

  @Test
  void theWorkerAcknowledgesRetriesAndRejectsJobs() throws IOException {
    List<Command> readme = Command.inReadmeOf("queue-worker");
    Program worker = start(readme.getFirst());

    curl(readme.get(1));

    worker.awaitLine("resized otter.png in delivery …");
    worker.awaitLine("release: The image store is unavailable.");
    worker.awaitLine("resized river.png in delivery …");
    worker.awaitLine("reject: The job has no image.");
    curl(readme.get(2));
    worker.stop();
    assertThat(get("/queues/resizer").required("counts").properties()).filteredOn(one -> one.getValue().asLong() != 0)
        .extracting(one -> one.getKey() + "=" + one.getValue()).containsExactly("dead=1");
  }

  @Test
  void thePageShowsMarkupAsTextAndResumesAtAnotherBroker() throws IOException {
    Path tools = ROOT.resolve("cluster-tests/console");
    Programs.require("chromium");
    Programs.require(Files.exists(tools.resolve("node_modules")), "Playwright is missing; run `npm ci` in " + tools);
    List<Command> readme = Command.inReadmeOf("browser-tail");
    String port = String.valueOf(ports.next());
    environment.put("PORT", port);
    var target = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), URI.create(broker().clientUrl()).getPort());
    try (TcpLink link = new TcpLink(ports.next(), target)) {
      connectFirstTo("http://127.0.0.1:" + link.port());
      start(readme.getFirst());
      Program page = start(new Command("node '%s' http://127.0.0.1:%s '%s'".formatted(tools.resolve("watch-page.js"),
          port, ROOT.resolve("cluster-tests/target/browser-tail.png")), "… Connected …"));
      curl(readme.get(1));
      page.awaitLine("… user-1 Hello, <b>world</b>");

      link.refuse();
      curl(readme.get(1).replacing("Hello", "Goodbye"));

      page.awaitLine("… Connected … Goodbye, <b>world</b> …");
      assertThat(page.linesAfter("Live tail").getLast()).containsOnlyOnce("Hello").containsOnlyOnce("Goodbye");
    }
  }

  @Test
  void theHttpPairLosesNothingWhenResponsesAreLostAndTheConsumerIsDeleted() throws IOException {
    List<Command> readme = Command.inReadmeOf("http-consumer");
    try (LossyProxy proxy = new LossyProxy(broker().clientUrl())) {
      environment.put("OTTLA_SERVER", proxy.url());
      Program producer = start(readme.getFirst());
      Program consumer = start(readme.getLast());
      awaitProgress(consumer);

      String name = get("/v3/clusters/-/consumer-groups/" + GROUP + "/consumers").at("/data/0/consumer_id").asString();
      String url = broker().clientUrl() + "/consumers/" + GROUP + "/instances/" + name;
      assertThat(Http.text(CLUSTER.clientHttp().delete(url, LIMIT))).startsWith("204");
      awaitProgress(consumer);

      assertNothingIsLost(producer, consumer);
    }
  }

  /** This test runs last, because it does not restart the broker. */
  @Test
  @Order(Integer.MAX_VALUE)
  void theHttpPairLosesNothingWhenItsBrokerAndCoordinatorIsKilled() throws IOException {
    List<Command> readme = Command.inReadmeOf("http-consumer");
    // The first request about a group creates the coordinators' topic.
    var _ = CLUSTER.clientHttp().send("POST", broker().clientUrl() + "/consumers/other", Map.of(), Map.of(), LIMIT);
    Node victim = CLUSTER.node(CLUSTER.awaitHealthy(broker(), "__consumer_offsets", PARTITIONS, 3, LIMIT)
        .leaderOf(StatePartition.partitionOf(GROUP, PARTITIONS)));
    connectFirstTo(victim.clientUrl());
    Program producer = start(readme.getFirst());
    Program consumer = start(readme.getLast());
    awaitProgress(consumer);

    victim.kill();

    int beforeFailover = producer.linesAfter(PRODUCED).size();
    producer.await("writes after the failover", () -> producer.linesAfter(PRODUCED).size() > beforeFailover + 20);
    assertNothingIsLost(producer, consumer);
    assertThat(List.of(producer.output(), consumer.output())).allMatch(output -> output.contains("retrying"));
  }

  private static void awaitProgress(Program consumer) {
    int before = consumer.linesAfter(CONSUMED).size();
    consumer.await("more records", () -> consumer.linesAfter(CONSUMED).size() > before + 5);
  }

  /** Stops both programs, and checks that each record was stored once, consumed and committed. */
  private static void assertNothingIsLost(Program producer, Program consumer) {
    producer.stop();
    List<String> produced = producer.linesAfter(PRODUCED);
    List<String> stored = storedValues(TOPIC);
    assertThat(stored).containsAll(produced).doesNotHaveDuplicates();

    consumer.await("the last commit", () -> get("/consumers/" + GROUP + "/offsets").findValues("offset").stream()
        .mapToLong(JsonNode::asLong).sum() == stored.size());
    consumer.stop();
    assertThat(consumer.linesAfter(CONSUMED)).containsAll(produced);
  }

  private static List<String> storedValues(String topic) {
    return IntStream.range(0, PARTITIONS)
        .mapToObj(partition -> get("/topics/" + topic + "/partitions/" + partition + "/records?offset=0&format=auto"))
        .flatMap(JsonNode::valueStream).map(record -> record.path("value").toString()).toList();
  }

  private static JsonNode get(String path) {
    return Waiting.until("GET " + path, LIMIT, () -> CLUSTER.clientHttp().getJson(broker().clientUrl() + path, LIMIT),
        () -> "");
  }

  private static Node broker() {
    return CLUSTER.brokers().stream().filter(Node::isRunning).findFirst().orElseThrow();
  }

  private void connectFirstTo(String url) {
    environment.put("OTTLA_SERVER", Stream.concat(Stream.of(url), CLUSTER.brokers().stream().map(Node::clientUrl))
        .distinct().collect(Collectors.joining(",")));
  }

  private Program start(Command command) throws IOException {
    Program program = new Program(command, directory, environment);
    programs.add(program);
    program.awaitExpectedOutput();
    return program;
  }

  private void run(Command command) throws IOException {
    start(command).awaitSuccess();
  }

  private void curl(Command command) throws IOException {
    run(command.replacing("curl ", "curl -sS ").replacing("localhost:8081", broker().clientUrl()));
  }
}
