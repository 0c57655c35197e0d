package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.boot.TestCertificate;
import io.ottla.cli.client.HttpTransport;
import io.ottla.cli.client.HttpTransport.Call;
import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.local.DataDirectory;
import io.ottla.cli.security.NodeCertificate;
import io.ottla.cluster.kit.BrokerApi.KeyedValue;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Waiting;
import io.ottla.cluster.kit.WriteOutcome;
import io.ottla.formats.security.NodeSecrets;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A cluster that runs open gets secrets and TLS between its nodes, then new secrets, while clients write: no record
 * fails, and new secrets cost no election.
 */
@Tag("security")
class SecretsIT {
  private static final Duration CALL = Duration.ofSeconds(20);
  private static final Duration STEP = Duration.ofMinutes(3);
  private static final String TOPIC = "orders";
  private static final long CLIENTS_LEAVE_MS = 2_000;

  @RegisterExtension
  final ClusterHarness cluster = ClusterHarness.of(3, 3).open()
      // A busy machine is no reason for an election.
      .with("controller.quorum.election.timeout.min.ms", "2000")
      .with("controller.quorum.election.timeout.max.ms", "4000")
      .with("controller.quorum.check.quorum.window.ms", "3000").with("broker.session.timeout.ms", "9000");

  private final AtomicInteger acknowledged = new AtomicInteger();
  private final ConcurrentLinkedQueue<String> failed = new ConcurrentLinkedQueue<>();
  private volatile boolean enough;
  private volatile @Nullable Node leaving;

  private void write() {
    for (int i = 0; !enough; i++) {
      List<Node> brokers = cluster.brokers().stream().filter(broker -> broker != leaving).toList();
      Node via = brokers.get(i % brokers.size());
      WriteOutcome outcome = cluster.api(via)
          .produce(TOPIC, List.of(new KeyedValue("k" + i, Integer.toString(i))), CALL).getFirst();
      if (outcome instanceof WriteOutcome.Acknowledged) {
        acknowledged.incrementAndGet();
      } else {
        failed.add(via + ": " + outcome);
      }
    }
  }

  /** One controller and one broker at a time. */
  private void restartAll() {
    for (int i = 0; i < cluster.brokers().size(); i++) {
      List<Node> pair = List.of(cluster.controllers().get(i), cluster.brokers().get(i));
      leaving = pair.getLast();
      Waiting.pause(CLIENTS_LEAVE_MS);
      pair.forEach(Node::signalTerm);
      assertThat(pair).allMatch(Node::awaitStop);
      cluster.startAll(pair);
      pair.forEach(cluster::awaitReady);
      Waiting.until("all in sync", STEP, () -> cluster.isInSync(TOPIC));
      leaving = null;
    }
  }

  private static Map<String, String> tls(Path place, boolean optional) {
    String bundle = "spring.ssl.bundle.pem.nodes.";
    return Map.of("ssl.bundle.internal", "nodes", "ssl.internal.optional", Boolean.toString(optional),
        bundle + "keystore.certificate", place.resolve("tls.crt").toString(),
        bundle + "keystore.private-key", place.resolve("tls.key").toString(),
        bundle + "truststore.certificate", place.resolve("tls.crt").toString());
  }

  /** For internal listeners; the others talk without TLS. */
  private NodeCertificate certificate(Map<String, String> settings) {
    Set<String> internal = cluster.nodes().stream().map(Node::internalAddress).collect(Collectors.toSet());
    return Objects.requireNonNull(NodeCertificate.of(name -> settings.getOrDefault(name, ""), internal));
  }

  private static int status(String listener, String path) {
    return status(new HttpTransport(), listener, path);
  }

  /** What somebody without a secret is told. */
  private static int status(HttpTransport stranger, String listener, String path) {
    try {
      Result result = stranger.exchange(URI.create(listener), Call.get(path, "*/*"), CALL);
      return result instanceof Result.Responded(var reply) ? reply.status()
          : result instanceof Result.NotSent ? 401 : 0;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** @param fingerprints what each list of a node's secrets looks like in its log */
  private void awaitSecrets(String fingerprints) {
    Pattern read = Pattern.compile("controllers=\\[(" + fingerprints + ")?] brokers=\\[" + fingerprints + "]");
    Waiting.until("all nodes have read the secrets", STEP, () -> cluster.nodes().stream().allMatch(node -> {
      try (var lines = Files.lines(node.logFile())) {
        return lines.filter(line -> line.contains("event=node_secrets_")).reduce((_, last) -> last)
            .filter(line -> read.matcher(line).find()).isPresent();
      } catch (IOException e) {
        return false;
      }
    }));
  }

  @Test
  void anOpenClusterIsClosedAndItsSecretsAreChangedWithoutAnOutage() throws Exception {
    Node any = cluster.brokers().getFirst();
    cluster.api(any).createTopic(TOPIC, 6, 3, CALL);
    cluster.awaitHealthy(any, TOPIC, 6, 3, STEP);
    List<CompletableFuture<Void>> clients = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      clients.add(CompletableFuture.runAsync(this::write));
    }
    assertThat(cluster.controllers())
        .allSatisfy(node -> assertThat(status(node.internalUrl(), "/raft/v1/status")).isEqualTo(200));

    DataDirectory place = new DataDirectory(Objects.requireNonNull(any.data().getParent()));
    place.createSecrets();
    TestCertificate.of("node").writeTo(place.root());
    Map<String, String> changing = tls(place.root(), true);
    cluster.callWith(certificate(changing));
    cluster.nodes().forEach(node -> {
      node.settings().put("secret.optional", "true");
      node.settings().putAll(changing);
    });
    restartAll();
    assertThat(failed).as("while nodes got their secrets and certificates").isEmpty();
    assertThat(cluster.controllers())
        .allSatisfy(node -> assertThat(status(node.internalUrl(), "/raft/v1/status")).isEqualTo(200));

    NodeCertificate certificate = certificate(tls(place.root(), false));
    cluster.callWith(certificate);
    cluster.nodes().forEach(node -> {
      node.settings().remove("secret.optional");
      node.settings().remove("ssl.internal.optional");
    });
    restartAll();
    assertThat(failed).as("while the cluster was closed").isEmpty();
    HttpTransport stranger = new HttpTransport(() -> NodeSecrets.NONE, certificate);
    for (String path : List.of("/raft/v1/status", "/replica/v1/status", "/cluster/v1/metadata",
        "/cluster/v1/credentials", "/",
        "/topics",
        "/v3/clusters", "/actuator/health")) {
      assertThat(cluster.nodes()).allSatisfy(
          node -> assertThat(status(stranger, node.internalUrl(), path)).as(path).isEqualTo(401));
    }
    for (String path : List.of("/session", "/raft/v1/status", "/raft/v1/vote", "/cluster/v1/metadata",
        "/replica/v1/status", "/replica/v1/stream", "/faults/v1/status")) {
      assertThat(cluster.nodes()).allSatisfy(
          node -> assertThat(status(node.managementUrl(), path)).as(path).isEqualTo(404));
      assertThat(cluster.brokers()).allSatisfy(
          node -> assertThat(status(node.clientUrl(), path)).as(path).isEqualTo(404));
    }

    cluster.awaitActiveController(STEP);
    long term = cluster.internal().quorum(cluster.awaitActiveController(STEP)).term();
    int before = acknowledged.get();
    for (Path file : place.secretFiles().values()) {
      Files.writeString(file, "new secret of the " + file.getFileName() + "s, long enough\n" + Files.readString(file));
    }
    awaitSecrets("[\\w-]+, [\\w-]+");
    for (Path file : place.secretFiles().values()) {
      Files.writeString(file, Files.readAllLines(file).getFirst());
    }
    awaitSecrets("[\\w-]+");
    Waiting.pause(2_000);
    enough = true;
    clients.forEach(CompletableFuture::join);
    assertThat(failed).as("while the secrets were changed").isEmpty();
    assertThat(acknowledged.get()).isGreaterThan(before);
    assertThat(cluster.internal().quorum(cluster.awaitActiveController(STEP)).term()).isEqualTo(term);
    long stored = cluster.awaitConverged(TOPIC, 6, STEP).values().stream().mapToLong(Long::longValue).sum();
    assertThat(stored).isEqualTo(acknowledged.get());
    System.out.println("[Secrets] " + acknowledged + " records acknowledged, none failed, term " + term);
  }
}
