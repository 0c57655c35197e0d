package io.ottla.cluster.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.boot.TestCertificate;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.FreePorts;
import io.ottla.cluster.kit.OrphanGuard;
import io.ottla.cluster.kit.Programs;
import io.ottla.cluster.kit.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Apache Kafka on loopback. Node 1 is a broker and the only controller, and further nodes are brokers. Anonymous
 * clients are super users. The user {@link #USER} authenticates with SASL over TLS, and has no ACLs at first. The
 * same applies to {@link #APPLICATION}.
 */
public final class ApacheKafka implements BeforeAllCallback, AfterAllCallback {
  public static final String USER = "mirror";
  public static final String APPLICATION = "app";
  public static final String PASSWORD = "a-secret-of-the-source";
  public static final String CLUSTER_ID = "ApacheKafkaForMirrorsA";
  private static final Duration START_LIMIT = Duration.ofMinutes(3);

  private final int count;
  private final Map<Integer, Process> processes = new HashMap<>();
  private final Map<Integer, Integer> ports = new TreeMap<>();
  private final Map<Integer, Integer> securePorts = new TreeMap<>();
  private String moreSettings = "";
  private Path home;
  private Path jars;
  private OrphanGuard guard;

  public ApacheKafka(int count) {
    this.count = count;
  }

  /** Adds a setting of all nodes, before they start. */
  public ApacheKafka with(String name, String value) {
    moreSettings += name + "=" + value + "\n";
    return this;
  }

  @Override
  public void beforeAll(ExtensionContext context) throws Exception {
    startIn(ClusterHarness.place(context.getRequiredTestClass().getSimpleName() + "-kafka"));
  }

  /** Starts a new cluster in a directory, which is emptied first. */
  public void startIn(Path directory) throws Exception {
    jars = ClusterHarness.projectRoot().resolve(".ottla/kafka-clients/kafka");
    Programs.require(Files.exists(jars.resolve("installed")),
        "Apache Kafka is not installed. Run cluster-tests/kafka-clients/install.sh kafka");
    home = directory;
    ClusterHarness.deleteTree(home);
    TestCertificate.of("kafka").writeTo(home);
    Files.writeString(home.resolve("store.pem"),
        Files.readString(home.resolve("tls.key")) + Files.readString(certificate()));
    guard = new OrphanGuard();
    FreePorts free = new FreePorts();
    int controllerPort = free.next();
    for (int id = 1; id <= count; id++) {
      ports.put(id, free.next());
      securePorts.put(id, free.next());
      Files.writeString(settingsFile(id), settings(id, controllerPort) + moreSettings);
      assertThat(java(id, "kafka.tools.StorageTool", "format", "--cluster-id", CLUSTER_ID, "--config",
          settingsFile(id).toString()).waitFor()).as("the exit status of the storage tool").isZero();
      launch(id);
    }
    ports.keySet().forEach(this::awaitStart);
  }

  private String settings(int id, int controllerPort) {
    return """
        process.roles=%s
        node.id=%d
        listeners=PLAINTEXT://127.0.0.1:%d,SASL_SSL://127.0.0.1:%d%s
        listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_SSL:SASL_SSL
        controller.listener.names=CONTROLLER
        controller.quorum.voters=1@127.0.0.1:%d
        log.dirs=%s
        ssl.keystore.type=PEM
        ssl.keystore.location=%s
        sasl.enabled.mechanisms=PLAIN
        listener.name.sasl_ssl.plain.sasl.jaas.config=%s required user_%s="%s" user_%s="%s";
        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
        super.users=User:ANONYMOUS
        auto.create.topics.enable=true
        offsets.topic.replication.factor=%d
        offsets.topic.num.partitions=1
        transaction.state.log.replication.factor=%d
        transaction.state.log.num.partitions=1
        transaction.state.log.min.isr=1
        group.initial.rebalance.delay.ms=0
        broker.heartbeat.interval.ms=500
        broker.session.timeout.ms=5000
        log.cleaner.backoff.ms=200
        log.cleaner.dedupe.buffer.size=8388608
        log.initial.task.delay.ms=1000
        """.formatted(id == 1 ? "broker,controller" : "broker", id, ports.get(id), securePorts.get(id),
        id == 1 ? ",CONTROLLER://127.0.0.1:" + controllerPort : "", controllerPort, logDirectory(id),
        home.resolve("store.pem"), "org.apache.kafka.common.security.plain.PlainLoginModule", USER, PASSWORD,
        APPLICATION, PASSWORD, count, count);
  }

  private Path settingsFile(int id) {
    return home.resolve(id + ".properties");
  }

  public Path logDirectory(int id) {
    return home.resolve("logs-" + id);
  }

  /** Returns the PEM file that a client must trust. */
  public Path certificate() {
    return home.resolve("tls.crt");
  }

  public String bootstrapServers() {
    return ports.values().stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
  }

  public String secureAddress() {
    return "127.0.0.1:" + securePorts.get(1);
  }

  /** Returns the text of a source's file for {@link #USER}. */
  public String secureSource(String password, Path trusted) {
    return """
        bootstrap.servers=%s
        security.protocol=SASL_SSL
        ssl.truststore.type=PEM
        ssl.truststore.location=%s
        sasl.mechanism=PLAIN
        sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="%s" password="%s";
        """.formatted(secureAddress(), trusted, USER, password);
  }

  public Admin admin() {
    return Admin.create(Map.of("bootstrap.servers", bootstrapServers()));
  }

  public void start(int id) throws IOException {
    launch(id);
    awaitStart(id);
  }

  private void launch(int id) throws IOException {
    Process process = java(id, "kafka.Kafka", settingsFile(id).toString());
    guard.started(process.pid());
    processes.put(id, process);
  }

  private void awaitStart(int id) {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + ports.get(id)))) {
      Waiting.until("Kafka node " + id + " serves clients", START_LIMIT, () -> {
        try {
          return admin.describeCluster().nodes().get(5, TimeUnit.SECONDS).stream().anyMatch(node -> node.id() == id);
        } catch (ExecutionException | TimeoutException | InterruptedException e) {
          return false;
        }
      });
    }
  }

  public void kill(int id) {
    Process process = processes.remove(id);
    process.destroyForcibly().onExit().join();
    guard.ended(process.pid());
  }

  /** Sends a signal, such as STOP or CONT, to all nodes. */
  public void signal(String name) throws IOException, InterruptedException {
    for (Process process : processes.values()) {
      assertThat(new ProcessBuilder("bash", "-c", "kill -" + name + " " + process.pid()).start().waitFor()).isZero();
    }
  }

  private Process java(int id, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin/java").toString(),
        "-Xmx384m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "--enable-native-access=ALL-UNNAMED",
        "--sun-misc-unsafe-memory-access=allow", "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-cp", jars + "/*"));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command).redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(home.resolve(id + ".log").toFile())).start();
  }

  @Override
  public void afterAll(ExtensionContext context) throws IOException {
    stop();
  }

  /** Kills all nodes, and deletes their records. */
  public void stop() throws IOException {
    if (guard != null) {
      List.copyOf(processes.keySet()).forEach(this::kill);
      guard.close();
      for (int id : ports.keySet()) {
        ClusterHarness.deleteTree(logDirectory(id));
      }
    }
  }
}
