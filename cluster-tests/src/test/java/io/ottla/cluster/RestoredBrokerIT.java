package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kit.BrokerApi;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Operator;
import io.ottla.cluster.kit.Waiting;
import io.ottla.cluster.kit.WriteOutcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.util.FileSystemUtils;

/** A broker starts from a copy of its directory that has 3 of 10 records, and becomes the leader. */
@Tag("replication")
class RestoredBrokerIT {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final List<String> TOPICS = List.of("orders", "forked");

  @RegisterExtension
  final ClusterHarness cluster = ClusterHarness.of(1, 3);
  private final Operator operator = new Operator(cluster, Map.of());

  @Test
  void theIntactReplicasKeepTheirRecords() throws IOException {
    Node restored = stopAllAndRestore();
    restored.start();
    cluster.awaitReady(restored);
    produce("forked", 1);
    cluster.startAll(List.of(cluster.node(102), cluster.node(103)));

    cluster.awaitHealthy(restored, "orders", 1, 3, LIMIT);
    assertThat(api().readAll("orders", 1, LIMIT).get(0)).hasSize(10);
    Operator.awaitLog(restored, "kind=LEADER_LOST_RECORDS");
    aDivergedReplicaIsReportedUntilItIsReassigned();
  }

  /** The steps of "Starting a broker from a snapshot". The broker had the last in-sync replica of {@code forked}. */
  @Test
  void aMarkedBrokerLeadsNoPartitionWithItsOldLog() throws IOException {
    Node restored = stopAllAndRestore();
    Files.delete(restored.data().resolve("partitions/broker-registration"));
    restored.start();
    cluster.awaitReady(restored);
    TOPICS.forEach(topic -> assertThat(api().describe(topic).partitions().getFirst().leader()).isNotEqualTo(101));

    cluster.startAll(List.of(cluster.node(102), cluster.node(103)));
    cluster.awaitReady();
    operator.run("partitions elect forked --unclean --yes");
    for (String topic : TOPICS) {
      cluster.awaitHealthy(restored, topic, 1, 3, LIMIT);
      assertThat(api().readAll(topic, 1, LIMIT).get(0)).as(topic).hasSize(10);
    }
  }

  private Node stopAllAndRestore() throws IOException {
    Node restored = cluster.node(101);
    create("orders", "2");
    create("forked", "1");
    TOPICS.forEach(topic -> produce(topic, 3));
    Path copy = restored.data().resolveSibling("copy");
    restored.pause();
    FileSystemUtils.copyRecursively(restored.data(), copy);
    restored.resume();
    TOPICS.forEach(topic -> produce(topic, 7));
    List.of(103, 102, 101).forEach(id -> cluster.node(id).terminate());
    ClusterHarness.deleteTree(restored.data());
    Files.move(copy, restored.data());
    return restored;
  }

  private void aDivergedReplicaIsReportedUntilItIsReassigned() throws IOException {
    Waiting.until("the status names both replicas", LIMIT,
        () -> warnings().matches("(?s).*broker 102 has diverged.*forked:0.*broker 103 has diverged.*forked:0.*"));
    assertThat(api().readAll("forked", 1, LIMIT).get(0)).hasSize(4);

    operator.run("topics alter forked --config min.insync.replicas=2");
    operator.run("partitions reassign forked:0=101 --wait");
    operator.run("partitions reassign forked:0=101,102,103 --wait");

    cluster.awaitHealthy(cluster.node(101), "forked", 1, 3, LIMIT);
    assertThat(warnings()).doesNotContain("diverged");
    try (Stream<Path> logs = Files.list(cluster.node(102).data().resolve("partitions"))) {
      assertThat(logs.filter(log -> log.toString().endsWith(".stray"))).hasSize(1);
    }
  }

  private String warnings() {
    return operator.attempt("status --server " + cluster.node(101).clientUrl()).err();
  }

  private BrokerApi api() {
    return cluster.api(cluster.node(101));
  }

  private void create(String topic, String minIsr) {
    api().administer("POST", "/topics", Map.of("topic_name", topic, "replicas_assignments",
        Map.of("0", List.of(101, 102, 103)), "configs",
        List.of(Map.of("name", "min.insync.replicas", "value", minIsr))), LIMIT);
  }

  private void produce(String topic, int records) {
    for (int i = 0; i < records; i++) {
      assertThat(api().produce(topic, List.of(BrokerApi.KeyedValue.text("k", "v" + i)), LIMIT)).singleElement()
          .isInstanceOf(WriteOutcome.Acknowledged.class);
    }
  }
}
