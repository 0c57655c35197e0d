package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kit.BrokerApi;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Operator;
import io.ottla.cluster.kit.Waiting;
import io.ottla.cluster.kit.WriteOutcome;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("replication")
class UncleanElectionIT {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  @RegisterExtension
  final ClusterHarness cluster = ClusterHarness.of(1, 3).with("min.insync.replicas", "1");
  private final Operator operator = new Operator(cluster, Map.of());

  @Test
  void theIntactLogWinsAfterAStartWithoutItsDiskAndADecommissioning() throws IOException {
    Node broker = cluster.node(101);
    create("orders", 101);
    List.of("a", "b", "c").forEach(value -> produce("orders", value));
    broker.terminate();
    Path unmounted = Files.move(broker.data(), broker.data().resolveSibling("unmounted"));
    start(broker);
    broker.terminate();
    ClusterHarness.deleteTree(broker.data());
    Files.move(unmounted, broker.data());
    start(broker);
    operator.run("brokers decommission 101");
    operator.await("partitions reassignments", "orders:0");

    assertThat(cluster.clientHttp().getJson(api().clusterUrl() + "/topics/orders/partitions/-/leader:candidates", LIMIT)
        .path("candidates").findValuesAsString("end_offset")).hasSize(2).endsWith("3");
    assertThat(operator.run("partitions elect orders --unclean --yes")).contains("led by 101");

    operator.run("brokers decommission 101 --wait");
    assertThat(api().readAll("orders", 1, LIMIT).get(0)).hasSize(3);
    assertThat(salvaged(broker)).isEmpty();
  }

  @Test
  void anAutomaticElectionTakesTheLongerLogAndTheFormerLeaderKeepsItsRecords() throws IOException {
    create("orders", 101, 102, 103);
    produce("orders", "everywhere");
    cluster.node(102).kill();
    produce("orders", "twice");
    cluster.node(103).kill();
    produce("orders", "only-copy");
    cluster.node(101).kill();
    cluster.startAll(List.of(cluster.node(102), cluster.node(103)));
    operator.await("brokers list", "102 .*active.*\n103 .*active");

    operator.run("topics alter orders --config unclean.leader.election.enable=true");
    operator.await("topics describe orders", "\n0 +103 ");
    start(cluster.node(101));
    cluster.awaitHealthy(cluster.node(101), "orders", 1, 3, LIMIT);

    assertThat(api().readAll("orders", 1, LIMIT).get(0)).hasSize(2);
    assertThat(salvaged(cluster.node(101))).singleElement().satisfies(segment -> {
      assertThat(segment).content(StandardCharsets.ISO_8859_1).contains("only-copy").doesNotContain("twice");
      Operator.awaitLog(cluster.node(101), "fromOffset=2 path=" + segment.getParent());
    });

    aRemovedReplicaKeepsTheLogThatAnElectionHasIgnored();
  }

  private void aRemovedReplicaKeepsTheLogThatAnElectionHasIgnored() throws IOException {
    Node paused = cluster.node(103);
    create("moved", 103);
    produce("moved", "left-behind");
    paused.pause();
    operator.await("brokers list", "103 .*fenced");
    operator.run("partitions reassign moved:0=101");
    operator.run("partitions elect moved --unclean --yes");
    operator.await("topics describe moved", "\n0 +101 +101 ");
    paused.resume();
    Waiting.until("the log is salvaged", LIMIT, () -> paused.logTail(1_000).contains(".stray"));
    assertThat(salvaged(paused).getFirst()).content(StandardCharsets.ISO_8859_1).contains("left-behind");
  }

  private void start(Node broker) {
    broker.start();
    cluster.awaitReady(broker);
  }

  private BrokerApi api() {
    return cluster.api(cluster.node(101));
  }

  private void create(String topic, Integer... replicas) {
    api().administer("POST", "/topics",
        Map.of("topic_name", topic, "replicas_assignments", Map.of("0", List.of(replicas))), LIMIT);
  }

  private void produce(String topic, String value) {
    assertThat(api().produce(topic, List.of(BrokerApi.KeyedValue.text("k", value)), LIMIT)).singleElement()
        .isInstanceOf(WriteOutcome.Acknowledged.class);
  }

  /** The segments' names vary, because the recovery after a crash copies an unflushed tail to a new segment. */
  private static List<Path> salvaged(Node broker) throws IOException {
    try (Stream<Path> entries = Files.list(broker.data().resolve("partitions"))) {
      return entries.filter(one -> one.toString().endsWith(".stray"))
          .flatMap(one -> Stream.of(Objects.requireNonNull(one.toFile().list())).sorted().map(one::resolve))
          .filter(one -> one.toString().endsWith(".log")).toList();
    }
  }
}
