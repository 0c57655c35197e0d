package io.ottla.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class KafkaPortsTest {
  private static ClusterSpec stopped(ClusterSpec spec, Integer... taken) {
    return KafkaPorts.assign(spec, _ -> false, port -> !List.of(taken).contains(port));
  }

  private static ClusterSpec cluster(int controllers, int brokers, int basePort) {
    return ClusterSpec.cluster(controllers, brokers, basePort, Map.of());
  }

  private static List<Integer> allPorts(ClusterSpec spec) {
    List<Integer> ports = new ArrayList<>(spec.kafkaPorts().values());
    spec.nodes().forEach(node -> ports.addAll(node.ports()));
    return ports;
  }

  @Test
  void withoutABasePortTheBrokersTakeTheFreePortsFrom9092() {
    assertThat(stopped(cluster(3, 3, 0)).kafkaPorts().values()).containsExactly(9092, 9093, 9094);
    assertThat(stopped(cluster(3, 3, 0), 9092, 9094).kafkaPorts().values()).containsExactly(9093, 9095, 9096);
    assertThat(stopped(ClusterSpec.combined(0, Map.of())).kafkaPorts()).isEqualTo(Map.of(1, 9092));
  }

  @Test
  void theTwelfthControllerKeepsPort9092() {
    ClusterSpec spec = stopped(cluster(19, 19, 0));
    assertThat(spec.nodes()).isEqualTo(cluster(19, 19, 0).nodes());
    assertThat(spec.kafkaPorts()).hasSize(19).containsEntry(101, 9100);
    assertThat(allPorts(spec)).doesNotHaveDuplicates();
  }

  @Test
  void withABasePortEverySizeStaysInItsHundredPortsAndUsesAllOfThemIfNecessary() {
    for (int controllers = 1; controllers <= ClusterSpec.MAX_NODES_PER_ROLE; controllers++) {
      for (int brokers = 1; brokers <= ClusterSpec.MAX_NODES_PER_ROLE; brokers++) {
        assertThat(allPorts(stopped(cluster(controllers, brokers, 20_000)))).doesNotHaveDuplicates()
            .allMatch(port -> port >= 20_000 && port <= 20_099).hasSize(Math.min(100, 2 * controllers + 4 * brokers));
      }
    }
  }

  @Test
  void withABasePort9092IsNotTakenEvenIfItIsInTheRange() {
    assertThat(stopped(cluster(3, 3, 9061)).kafkaPorts().values()).containsExactly(9093, 9094, 9095);
  }

  @Test
  void aCombinedNodeAndAClusterCanShareABasePort() {
    assertThat(allPorts(stopped(ClusterSpec.combined(20_000, Map.of()))))
        .doesNotContainAnyElementsOf(allPorts(stopped(cluster(5, 19, 20_000))));
  }

  @Test
  void onlyTheBrokerWhosePortWasTakenMovesAndItKeepsItsNewPort() {
    ClusterSpec moved = stopped(stopped(cluster(3, 3, 20_000)), 20_031);
    assertThat(moved.kafkaPorts().values()).containsExactly(20_034, 20_032, 20_033);
    assertThat(stopped(moved)).isEqualTo(moved);
  }

  @Test
  void theFirstBrokerReturnsTo9092WhenTheClusterRestartsButNotWhenItRestartsAlone() {
    ClusterSpec moved = stopped(stopped(cluster(3, 3, 0)), 9092);
    assertThat(moved.kafkaPorts().values()).containsExactly(9095, 9093, 9094);
    assertThat(KafkaPorts.assign(moved, node -> node.id() != 101, _ -> true)).isEqualTo(moved);
    assertThat(stopped(moved).kafkaPorts().values()).containsExactly(9092, 9093, 9094);
  }

  @Test
  void addedBrokersDoNotDisturbTheRunningOnes() {
    ClusterSpec spec = stopped(cluster(12, 1, 20_000));
    for (int brokers = 2; brokers <= ClusterSpec.MAX_NODES_PER_ROLE; brokers++) {
      ClusterSpec before = spec;
      spec = KafkaPorts.assign(cluster(12, brokers, 20_000).withKafkaPorts(before.kafkaPorts()),
          before.nodes()::contains, port -> !allPorts(before).contains(port));
      assertThat(spec.kafkaPorts()).hasSize(brokers).containsAllEntriesOf(before.kafkaPorts());
      assertThat(allPorts(spec)).doesNotHaveDuplicates();
    }
  }

  @Test
  void aKafkaPortYieldsToTheFixedPortOfAnAddedBroker() {
    ClusterSpec spec = KafkaPorts.assign(cluster(3, 2, 20_000).withKafkaPorts(Map.of(101, 20_002)), _ -> true,
        _ -> true);
    assertThat(spec.kafkaPorts().values()).containsExactly(20_031, 20_032);
  }

  @Test
  void aManagementPortThatTheUserSetsIsLeftOut() {
    assertThat(stopped(ClusterSpec.combined(0, Map.of("management.server.port", "9092"))).kafkaPorts().values())
        .containsExactly(9093);
  }

  @Test
  void noPortIsAssignedIfTheUserSetsTheListeners() {
    assertThat(stopped(ClusterSpec.combined(0, Map.of("listeners", "CLIENT://a:1"))).kafkaPorts()).isEmpty();
  }

  @Test
  void aPortWithAListenerIsNotFree() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThat(Ports.isFreeOnAllAddresses(server.getLocalPort())).isFalse();
    }
  }
}
