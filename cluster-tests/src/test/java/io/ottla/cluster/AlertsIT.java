package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.client.HttpTransport;
import io.ottla.cli.security.ClientCredentials;
import io.ottla.cluster.kit.BrokerApi.KeyedValue;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Http;
import io.ottla.cluster.kit.InProcessCli;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Ottla;
import io.ottla.cluster.kit.Prometheus;
import io.ottla.cluster.kit.TopicOutcome;
import io.ottla.cluster.kit.TopicView;
import io.ottla.cluster.kit.Waiting;
import io.ottla.common.config.Dialect;
import io.ottla.common.fault.CallFaults;
import io.ottla.common.fault.StorageFaults;
import io.ottla.common.http.FaultEndpoints;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Alerts fire for what they are there for, on a cluster that is hurt on purpose. They do so as soon as their
 * expressions hold: how long these have to is left out.
 */
@Tag("operations")
class AlertsIT {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  /** MetadataLag needs more than 1,000 metadata changes, which take about a minute on a slow machine. */
  private static final Duration METADATA_LAG_LIMIT = Duration.ofMinutes(3);
  private static final String DATA = "data-2";
  private static final int DISK_MIB = 128;
  /** The fewest elections that exceed the threshold of the alert. */
  private static final int STORM_ELECTIONS = 7;

  @RegisterExtension
  final ClusterHarness cluster = ClusterHarness.of(3, 3).withLogDirs("data", DATA).withListeners(Dialect.CONFLUENT)
      .with("http.produce.timeout.ms", "3000").with("spring.profiles.active", "test").with("faults.enabled", "true");

  @TempDir
  Path home;

  private final Set<String> silent = new TreeSet<>();

  @Test
  void eachAlertFiresWhenItShould() throws IOException, InterruptedException {
    String rules = Files.readString(ClusterHarness.projectRoot().resolve("monitoring/alerts.yml"))
        .replaceAll("for: \\w+", "for: 1s").replace("[15m:1m]", "[1m:5s]")
        .replace("{result=\"failure\"}[5m]", "{result=\"failure\"}[10s]");
    try (Prometheus prometheus = Prometheus.start(home, cluster.nodes(), rules)) {
      create("many", 150, 3, "2");
      disksAreSlow(prometheus);
      controllersDie(prometheus);
      aGroupStopsReading(prometheus);
      aBrokerDies(prometheus);
      aLeaderIsElectedThatLacksRecords(prometheus);
      aDirectoryVanishes(prometheus);
      aBrokerIsCutOffFromTheControllers(prometheus);
      aClockIsWrong(prometheus);
      strangersCall(prometheus);
      aCertificateEndsAndApiKeysAreGuessed(prometheus);
      aDiskFillsUp(prometheus);
    }
    assertThat(silent).as("alerts that did not fire").isEmpty();
  }

  private void aBrokerDies(Prometheus prometheus) {
    create("strict", 3, 2, "2");
    create("single", 3, 1, "1");
    Node victim = cluster.brokers().getLast();
    int lost = IntStream.range(0, 3).filter(partition -> victim == cluster.leader("single", partition)).findFirst()
        .orElseThrow();
    victim.kill();
    fires(prometheus, () -> cluster.http().post(cluster.brokers().getFirst().clientUrl() + "/topics/single/partitions/"
        + lost, "application/vnd.kafka.json.v2+json", "{\"records\":[{\"value\":1}]}", LIMIT), "BrokerFenced",
        "NodeDown", "UnderReplicated", "UnderMinIsr",
        "OfflinePartitions", "IsrChurn", "RequestsFail");
    for (int restart = 1; restart <= 4; restart++) {
      victim.start();
      Waiting.until("all nodes are seen", LIMIT, () -> prometheus.query("up == 0").isEmpty());
      if (restart < 4) {
        victim.kill();
        Waiting.until("it is missed", LIMIT, () -> !prometheus.query("up == 0").isEmpty());
      }
    }
    fires(prometheus, () -> {}, "NodeRestarts");
    cluster.awaitHealthy(cluster.brokers().getFirst(), "many", 150, 3, LIMIT);
  }

  private void aLeaderIsElectedThatLacksRecords(Prometheus prometheus) {
    create("lossy", 1, 2, "1");
    TopicView.Partition partition = cluster.api(cluster.brokers().getFirst()).describe("lossy").partitions().getFirst();
    Node leader = cluster.node(partition.leader());
    Node follower = cluster.node(partition.replicas().stream().filter(id -> id != leader.id()).findFirst()
        .orElseThrow());
    follower.kill();
    Waiting.until("the follower is out of the ISR", LIMIT,
        () -> cluster.api(leader).describe("lossy").partitions().getFirst().inSync().size() == 1);
    assertThat(cluster.api(leader).produce("lossy", List.of(KeyedValue.text("k", "lost")), LIMIT)).hasSize(1);
    Waiting.pause(2_000); // it notes that the record is committed
    leader.kill();
    follower.start();
    Waiting.until("the follower leads", LIMIT, () -> elect("lossy", follower));
    fires(prometheus, () -> {}, "UncleanElection");
    leader.start();
    fires(prometheus, () -> {}, "ReplicaAlarm");
  }

  /** Whether it could be done: the broker may not be in service yet. */
  private static boolean elect(String topic, Node broker) {
    try {
      return Ottla.command(List.of("partitions", "elect", topic, "--unclean", "--yes", "--server", broker.clientUrl()))
          .redirectErrorStream(true).redirectOutput(Redirect.DISCARD).start().waitFor() == 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private void disksAreSlow(Prometheus prometheus) {
    cluster.brokers().forEach(
        broker -> cluster.internal().storageFaults(broker, new StorageFaults(false, 0, 700, false, false)));
    fires(prometheus, () -> produce("many"), "SlowDisk", "SlowWrites");
    cluster.brokers().forEach(broker -> cluster.internal().storageFaults(broker, StorageFaults.NONE));
  }

  private void aDirectoryVanishes(Prometheus prometheus) throws IOException {
    Node victim = cluster.brokers().getFirst();
    Files.move(victim.data().resolve(DATA), victim.data().resolve("gone"));
    fires(prometheus, () -> produce("many"), "LogDirOffline");
  }

  private void controllersDie(Prometheus prometheus) throws IOException, InterruptedException {
    Node active = cluster.awaitActiveController(LIMIT);
    double open = cluster.internal().metric(active, "process_files_open_files", "");
    limitFiles(active, Math.round(open / 0.9));
    fires(prometheus, () -> {}, "FewFileDescriptors");
    limitFiles(active, 4_096);
    // The alert counts ten minutes, so the elections need not fit into the wait for it.
    for (int election = 0; election < STORM_ELECTIONS; election++) {
      transferLeadership();
    }
    fires(prometheus, this::transferLeadership, "ElectionStorm");
    Node first = cluster.awaitActiveController(LIMIT);
    List<Node> others = cluster.controllers().stream().filter(one -> one != first).toList();
    others.getFirst().kill();
    fires(prometheus, () -> {}, "QuorumMarginGone");
    others.getLast().kill();
    fires(prometheus, () -> {}, "NoActiveController");
    cluster.startAll(others);
    cluster.awaitActiveController(LIMIT);
  }

  /** Retries, because a loaded controller can miss the timeout of a transfer. */
  private void transferLeadership() {
    Waiting.until("the leadership is transferred", LIMIT, () -> {
      Node now = cluster.awaitActiveController(LIMIT);
      Node next = cluster.controllers().stream().filter(one -> one != now).findFirst().orElseThrow();
      return InProcessCli.run(home, cluster.environment(), "quorum", "transfer", "--to", "" + next.id()).exitCode()
          == 0;
    }, () -> "");
  }

  private void aGroupStopsReading(Prometheus prometheus) {
    produce("many");
    Ottla.run(List.of("consume", "many", "--group", "billing", "--from-beginning", "--max", "3", "--server",
        cluster.brokers().getLast().clientUrl()));
    fires(prometheus, () -> produce("many"), "GroupLagGrows");
  }

  private void aBrokerIsCutOffFromTheControllers(Prometheus prometheus) {
    Node any = cluster.brokers().getFirst();
    Node victim = cluster.brokers().getLast();
    List<CallFaults> rules = cluster.controllers().stream()
        .map(controller -> new CallFaults(controller.internalAddress(), true, false, 0, 0)).toList();
    assertThat(cluster.internal().tell(victim, FaultEndpoints.CALLS, new FaultEndpoints.Calls(rules))).isTrue();
    String clusters = any.clientUrl() + "/v3/clusters/";
    String id = cluster.http().getJson(any.clientUrl() + "/v3/clusters", LIMIT).at("/data/0/cluster_id").asText();
    fires(prometheus, METADATA_LAG_LIMIT, () -> {
      // Each is answered only after a wait for the broker that does not hear of it.
      try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
        IntStream.range(0, 600).forEach(i -> threads.execute(() -> cluster.http().post(
            clusters + id + "/topics/many/configs:alter", "application/json",
            "{\"data\":[{\"name\":\"retention.ms\",\"value\":\"" + (86_400_000 + i) + "\"}]}", LIMIT)));
      }
    }, "MetadataLag");
    cluster.internal().tell(victim, FaultEndpoints.CALLS, new FaultEndpoints.Calls(List.of()));
  }

  private void aClockIsWrong(Prometheus prometheus) {
    Node victim = cluster.brokers().getLast();
    cluster.internal().clockAhead(victim, Duration.ofHours(-1));
    fires(prometheus, () -> {}, "ClockWrong");
    cluster.internal().clockAhead(victim, Duration.ZERO);
  }

  private void strangersCall(Prometheus prometheus) {
    fires(prometheus, () -> new Http().get(cluster.controllers().getFirst().internalUrl() + "/raft/v1/status", "*/*",
        LIMIT), "NodeRefused");
  }

  private void aCertificateEndsAndApiKeysAreGuessed(Prometheus prometheus) throws IOException, InterruptedException {
    Node broker = cluster.brokers().getFirst();
    Path key = home.resolve("tls.key");
    Path certificate = home.resolve("tls.crt");
    run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-days", "10",
        "-subj", "/CN=localhost", "-keyout", key.toString(), "-out", certificate.toString());
    broker.terminate();
    broker.settings().putAll(Map.of("ssl.bundle.client", "web", "spring.ssl.bundle.pem.web.keystore.certificate",
        certificate.toString(), "spring.ssl.bundle.pem.web.keystore.private-key", key.toString(),
        "listener.security.protocol.map", "CLIENT:PLAINTEXT", "authentication.mechanisms", "basic", "allow.anonymous",
        "true"));
    broker.start();
    cluster.awaitReady(broker);
    // With passwords, the rate of failures would depend on how fast the CPU computes their hashes.
    HttpTransport guesser = new HttpTransport(new ClientCredentials("Bearer guessed.secret", null));
    fires(prometheus, () -> IntStream.range(0, 100).forEach(_ -> {
      try {
        guesser.exchange(URI.create(broker.clientUrl()), HttpTransport.Call.get("/topics", "*/*"), LIMIT);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }), "CertificateExpires", "LoginsFail");
  }

  /** Only root can give it a disk of its own. */
  private void aDiskFillsUp(Prometheus prometheus) throws IOException, InterruptedException {
    Node victim = cluster.brokers().getLast();
    victim.terminate();
    Path disk = victim.data().resolve(DATA);
    ClusterHarness.deleteTree(disk);
    Files.createDirectory(disk);
    run("mount", "-t", "tmpfs", "-o", "size=" + DISK_MIB + "m", "tmpfs", disk.toString());
    try {
      victim.start();
      cluster.awaitReady(victim);
      Files.write(disk.resolve("other"), new byte[(int) (DISK_MIB * 0.96) << 20]);
      fires(prometheus, () -> {}, "DiskFills", "DiskFull");
    } finally {
      victim.kill();
      run("umount", disk.toString());
    }
  }

  private static void run(String... command) throws IOException, InterruptedException {
    assertThat(new ProcessBuilder(command).inheritIO().start().waitFor()).as(command[0]).isZero();
  }

  private static void limitFiles(Node node, long most) throws IOException, InterruptedException {
    run("prlimit", "--pid", "" + node.pid(), "--nofile=" + most + ":");
  }

  private void create(String topic, int partitions, int replicas, String minIsr) {
    assertThat(cluster.api(cluster.brokers().getFirst())
        .createTopic(topic, partitions, replicas, Map.of("min.insync.replicas", minIsr), LIMIT).kind())
        .isEqualTo(TopicOutcome.Kind.ACKNOWLEDGED);
  }

  /** Some records with other keys, so that each partition gets one now and then. */
  private void produce(String topic) {
    List<KeyedValue> records = IntStream.range(0, 20)
        .mapToObj(i -> KeyedValue.text("key" + System.nanoTime() % 1_000 + i, "value")).toList();
    cluster.api(cluster.brokers().getFirst()).produce(topic, records, LIMIT);
  }

  /**
   * Waits for all of them, and says how long each took. The test goes on without those that do not fire, and fails at
   * its end.
   */
  private void fires(Prometheus prometheus, Runnable meanwhile, String... alerts) {
    fires(prometheus, LIMIT, meanwhile, alerts);
  }

  private void fires(Prometheus prometheus, Duration limit, Runnable meanwhile, String... alerts) {
    long began = System.nanoTime();
    Set<String> missing = new TreeSet<>(Arrays.asList(alerts));
    Waiting.holdsWithin(limit, () -> {
      meanwhile.run();
      for (String alert : prometheus.firing()) {
        if (missing.remove(alert)) {
          System.out.printf("[Alerts] %s after %.1f s%n", alert, (System.nanoTime() - began) / 1e9);
        }
      }
      return missing.isEmpty();
    });
    silent.addAll(missing);
  }
}
