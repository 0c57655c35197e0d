package io.ottla.cluster;

import static io.ottla.cluster.AlertWatch.falls;
import static io.ottla.cluster.AlertWatch.holds;
import static io.ottla.cluster.AlertWatch.rises;
import static io.ottla.cluster.AlertWatch.slows;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.ottla.cli.client.HttpTransport;
import io.ottla.cli.security.ClientCredentials;
import io.ottla.cluster.kit.BrokerApi.KeyedValue;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Http;
import io.ottla.cluster.kit.InProcessCli;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Ottla;
import io.ottla.cluster.kit.Programs;
import io.ottla.cluster.kit.Prometheus;
import io.ottla.cluster.kit.SharedCluster;
import io.ottla.cluster.kit.TopicOutcome;
import io.ottla.cluster.kit.TopicView;
import io.ottla.cluster.kit.Waiting;
import io.ottla.cluster.kit.WriteOutcome;
import io.ottla.common.config.Dialect;
import io.ottla.common.fault.CallFaults;
import io.ottla.common.fault.StorageFaults;
import io.ottla.common.http.FaultEndpoints;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each fault on a real cluster moves the metrics that its alerts use. {@code AlertRulesTest} checks the alerts'
 * thresholds and durations.
 */
@Tag("operations")
class AlertsIT {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final String DATA = "data-2";
  private static final String TOPIC = "orders";
  private static final int PARTITIONS = 6;

  @RegisterExtension
  static final SharedCluster SHARED = new SharedCluster(ClusterHarness.of(3, 3).withLogDirs("data", DATA)
      .withListeners(Dialect.CONFLUENT).with("http.produce.timeout.ms", "3000")
      .with("offsets.topic.num.partitions", "1").with("spring.profiles.active", "test").with("faults.enabled", "true"));

  private static @Nullable Prometheus prometheus;

  private final ClusterHarness cluster = SHARED.cluster();
  private final Node broker = cluster.brokers().getFirst();

  @TempDir
  Path home;

  @BeforeAll
  static void startPrometheus(@TempDir Path directory) throws IOException {
    prometheus = Prometheus.start(directory, SHARED.cluster().nodes(), "");
    create(TOPIC, PARTITIONS, 3, "2");
  }

  @AfterAll
  static void stopPrometheus() {
    if (prometheus != null) {
      prometheus.close();
    }
  }

  @BeforeEach
  void startStoppedNodes() {
    cluster.startAll(cluster.nodes());
    cluster.awaitReady();
    cluster.awaitHealthy(broker, TOPIC, PARTITIONS, 3, LIMIT);
  }

  @Test
  void aBrokerDiesAndRestarts() {
    create("strict", 3, 3, "3");
    create("single", 1, 1, "1");
    Node victim = requireNonNull(cluster.leader("single", 0));
    Node survivor = others(cluster.brokers(), victim).getFirst();
    AlertWatch restart = watch(rises("NodeRestarts", "process_start_time_seconds{job=\"ottla\"}"));
    AlertWatch death = watch(holds("BrokerFenced"), holds("NodeDown"), holds("UnderReplicated"), holds("UnderMinIsr"),
        holds("OfflinePartitions"), rises("IsrChurn", "ottla_isr_changes_total{kind=\"shrink\"}"),
        rises("RequestsFail", "http_server_requests_seconds_count{outcome=\"SERVER_ERROR\"}"));
    victim.kill();
    death.awaitWhile(() -> cluster.http().post(survivor.clientUrl() + "/topics/single/partitions/0",
        "application/vnd.kafka.json.v2+json", "{\"records\":[{\"value\":1}]}", LIMIT));
    start(victim);
    restart.await();
  }

  @Test
  void aLeaderIsElectedThatLacksRecords() {
    TopicView.Partition partition = create("lossy", 1, 2, "1").partitions().getFirst();
    Node leader = cluster.node(partition.leader());
    Node follower = others(partition.replicas().stream().map(cluster::node).toList(), leader).getFirst();
    AlertWatch watch = watch(rises("UncleanElection", "ottla_controller_unclean_elections_total"),
        rises("ReplicaAlarm", "ottla_replica_alarms_total"));
    follower.kill();
    Waiting.until("the follower is out of the ISR", LIMIT,
        () -> cluster.api(leader).describe("lossy").partitions().getFirst().inSync().size() == 1);
    Waiting.until("a record is committed", LIMIT, () -> cluster.api(leader)
        .produce("lossy", List.of(KeyedValue.text("k", "lost")), LIMIT)
        .getFirst() instanceof WriteOutcome.Acknowledged);
    leader.terminate(); // A graceful shutdown stores the high watermark.
    start(follower);
    Waiting.until("the follower leads", LIMIT,
        () -> succeeds("partitions", "elect", "lossy", "--unclean", "--yes", "--server", follower.clientUrl()));
    start(leader);
    watch.await();
  }

  @Test
  void disksAreSlow() {
    AlertWatch watch = watch(slows("SlowDisk", "ottla_log_force_seconds_bucket"),
        slows("SlowWrites", "ottla_request_seconds_bucket{operation=\"produce\",phase=\"remote\"}"), slows("SlowWrites",
            "http_server_requests_seconds_bucket{method=\"POST\",uri=~\"/topics/.*|/v3/.*/records:batch\"}"));
    try {
      setStorageFaults(new StorageFaults(false, 0, 700, false, false));
      watch.awaitWhile(this::produce);
    } finally {
      setStorageFaults(StorageFaults.NONE);
    }
  }

  @Test
  void oneDiskIsMuchSlowerThanTheOthers() {
    AlertWatch watch = watch(holds("BrokerDegraded"));
    try {
      cluster.internal().storageFaults(broker, new StorageFaults(false, 0, 700, false, false));
      watch.await();
    } finally {
      setStorageFaults(StorageFaults.NONE);
    }
  }

  @Test
  void aDirectoryVanishes() throws IOException {
    AlertWatch watch = watch(holds("LogDirOffline"));
    Path moved = Files.move(broker.data().resolve(DATA), broker.data().resolve("gone"));
    try {
      watch.awaitWhile(this::produce);
    } finally {
      broker.kill();
      Files.move(moved, broker.data().resolve(DATA));
    }
  }

  /** Other processes also use the disk, so the test cannot expect an exact amount of free space. */
  @Test
  void aDiskFills() throws IOException {
    String freeShare = "ottla_log_dir_bytes{kind=\"free\"} / ignoring (kind) ottla_log_dir_bytes{kind=\"total\"}";
    Path filler = Files.createFile(broker.data().resolve("filler"));
    byte[] incompressible = new byte[8 << 20];
    new Random(1).nextBytes(incompressible);
    try {
      watch(falls("DiskFills", freeShare), falls("DiskFull", freeShare))
          .awaitWhile(() -> append(filler, incompressible));
      FileStore disk = Files.getFileStore(filler);
      assertThat(requireNonNull(prometheus).query("max(" + freeShare + ")").at("/0/value/1").asDouble())
          .isCloseTo((double) disk.getUsableSpace() / disk.getTotalSpace(), within(0.05));
    } finally {
      Files.delete(filler);
    }
  }

  @Test
  void aNodeHasFewFileDescriptors() throws IOException, InterruptedException {
    Node node = cluster.awaitActiveController(LIMIT);
    AlertWatch watch = watch(holds("FewFileDescriptors"));
    double original = cluster.internal().metric(node, "process_files_max_files", "");
    limitFiles(node, cluster.internal().metric(node, "process_files_open_files", "") / 0.9);
    try {
      watch.await();
    } finally {
      limitFiles(node, original);
    }
  }

  @Test
  void anotherControllerIsElected() {
    AlertWatch watch = watch(rises("ElectionStorm", "ottla_raft_elections_total{result=~\"won|lost\"}"));
    // A loaded controller can miss the timeout of a transfer.
    Waiting.until("the leadership is transferred", LIMIT,
        () -> succeeds("quorum", "transfer", "--to", "" + standbyControllers().getFirst().id()));
    watch.await();
  }

  @Test
  void controllersDie() {
    List<Node> victims = standbyControllers();
    AlertWatch margin = watch(holds("QuorumMarginGone"));
    victims.getFirst().kill();
    margin.await();
    AlertWatch majority = watch(holds("NoActiveController"));
    victims.getLast().kill();
    majority.await();
  }

  @Test
  void aGroupStopsConsuming() {
    produce();
    Ottla.run(List.of("consume", TOPIC, "--group", "billing", "--from-beginning", "--max", "3", "--server",
        broker.clientUrl()));
    watch(rises("GroupLagGrows", "sum by (cluster, group, topic) (ottla_group_lag_records)")).awaitWhile(this::produce);
  }

  @Test
  void aBrokerIsCutOffFromTheControllers() {
    Node victim = cluster.brokers().getLast();
    AlertWatch watch = watch(rises("MetadataLag",
        "max by (cluster) (ottla_raft_commit_index) - on (cluster) group_right () ottla_metadata_applied_index"));
    List<CallFaults> rules = cluster.controllers().stream()
        .map(controller -> new CallFaults(controller.internalAddress(), true, false, 0, 0)).toList();
    String url = cluster.api(broker).clusterUrl() + "/topics/" + TOPIC + "/configs:alter";
    AtomicLong retentionMs = new AtomicLong(86_400_000);
    try {
      assertThat(cluster.internal().tell(victim, FaultEndpoints.CALLS, new FaultEndpoints.Calls(rules))).isTrue();
      watch.awaitWhile(() -> cluster.http().post(url, "application/json",
          "{\"data\":[{\"name\":\"retention.ms\",\"value\":\"" + retentionMs.incrementAndGet() + "\"}]}", LIMIT));
    } finally {
      cluster.internal().tell(victim, FaultEndpoints.CALLS, new FaultEndpoints.Calls(List.of()));
    }
  }

  @Test
  void aClockIsWrong() {
    Node victim = cluster.brokers().getLast();
    AlertWatch watch = watch(holds("ClockWrong"));
    try {
      cluster.internal().clockAhead(victim, Duration.ofHours(-1));
      watch.await();
    } finally {
      cluster.internal().clockAhead(victim, Duration.ZERO);
    }
  }

  @Test
  void anInternalRequestHasNoSecret() {
    AlertWatch watch = watch(rises("NodeRefused", "ottla_node_auth_refused_total"));
    Http anonymous = new Http();
    String url = cluster.controllers().getFirst().internalUrl() + "/raft/v1/status";
    watch.awaitWhile(() -> anonymous.get(url, "*/*", LIMIT));
  }

  /** Both faults need other settings, so they share a restart. */
  @Test
  void aCertificateExpiresSoonAndAnApiKeyIsWrong() throws IOException, InterruptedException {
    Path key = broker.data().resolve("tls.key");
    Path certificate = broker.data().resolve("tls.crt");
    run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-days", "10",
        "-subj", "/CN=localhost", "-keyout", key.toString(), "-out", certificate.toString());
    AlertWatch watch = watch(holds("CertificateExpires"), rises("LoginsFail", "ottla_auth_total{result=\"failure\"}"));
    broker.terminate();
    broker.settings().putAll(Map.of("ssl.bundle.client", "web", "spring.ssl.bundle.pem.web.keystore.certificate",
        certificate.toString(), "spring.ssl.bundle.pem.web.keystore.private-key", key.toString(),
        "listener.security.protocol.map", "CLIENT:PLAINTEXT,CONFLUENT:PLAINTEXT", "authorizer", "none",
        "authentication.mechanisms", "basic",
        "allow.anonymous", "true"));
    start(broker);
    HttpTransport client = new HttpTransport(new ClientCredentials("Bearer wrong.secret", null));
    watch.awaitWhile(() -> {
      try {
        client.exchange(URI.create(broker.clientUrl()), HttpTransport.Call.get("/topics", "*/*"), LIMIT);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    });
  }

  private static AlertWatch watch(AlertWatch.Signal... signals) {
    return new AlertWatch(requireNonNull(prometheus), signals);
  }

  private void start(Node node) {
    node.start();
    cluster.awaitReady(node);
  }

  private List<Node> standbyControllers() {
    return others(cluster.controllers(), cluster.awaitActiveController(LIMIT));
  }

  private static List<Node> others(List<Node> nodes, Node excluded) {
    return nodes.stream().filter(node -> node.id() != excluded.id()).toList();
  }

  private void setStorageFaults(StorageFaults faults) {
    cluster.brokers().forEach(node -> cluster.internal().storageFaults(node, faults));
  }

  private boolean succeeds(String... command) {
    return InProcessCli.run(home, cluster.environment(), command).exitCode() == 0;
  }

  private static void append(Path file, byte[] bytes) {
    try {
      Files.write(file, bytes, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void run(String... command) throws IOException, InterruptedException {
    Programs.require(command[0]);
    assertThat(new ProcessBuilder(command).inheritIO().start().waitFor()).as(command[0]).isZero();
  }

  /** Sets only the soft limit, which an ordinary user may raise again. */
  private static void limitFiles(Node node, double limit) throws IOException, InterruptedException {
    run("prlimit", "--pid", "" + node.pid(), "--nofile=" + Math.round(limit) + ":");
  }

  private static TopicView create(String topic, int partitions, int replicas, String minIsr) {
    Node first = SHARED.cluster().brokers().getFirst();
    assertThat(SHARED.cluster().api(first)
        .createTopic(topic, partitions, replicas, Map.of("min.insync.replicas", minIsr), LIMIT).kind())
        .isEqualTo(TopicOutcome.Kind.ACKNOWLEDGED);
    return SHARED.cluster().awaitHealthy(first, topic, partitions, replicas, LIMIT);
  }

  /** Produces enough keys to reach every partition. */
  private void produce() {
    List<KeyedValue> records = IntStream.range(0, 50).mapToObj(i -> KeyedValue.text("key" + i, "value")).toList();
    cluster.api(broker).produce(TOPIC, records, LIMIT);
  }
}
