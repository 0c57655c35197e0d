package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.Degradation;
import io.ottla.common.wire.admin.AlterClusterConfigsRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest;
import io.ottla.common.wire.broker.LatencyReport;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntBinaryOperator;
import java.util.stream.Collectors;

/** A controller whose brokers report the latencies that a test sets. Everything else takes 2 ms. */
final class ReportingCluster {
  final TestCluster cluster;
  final Map<Integer, Long> flushMs = new HashMap<>();
  final Map<Integer, Long> pauseMs = new HashMap<>();
  final Set<Integer> silent = new HashSet<>();
  IntBinaryOperator roundTripMs = (_, _) -> 2;

  ReportingCluster(int brokers) {
    cluster = TestCluster.withBrokers(brokers);
    pass(16_000);
  }

  void pass(long ms) {
    for (long left = ms; left > 0; left -= 250) {
      cluster.image().brokers().keySet().stream().filter(id -> !silent.contains(id)).forEach(this::report);
      cluster.pass(250);
    }
  }

  private void report(int id) {
    Map<Integer, Long> peers = cluster.image().brokers().keySet().stream()
        .filter(peer -> peer != id && cluster.image().isActive(peer))
        .collect(Collectors.toMap(peer -> peer, peer -> (long) roundTripMs.applyAsInt(id, peer)));
    long pause = pauseMs.getOrDefault(id, 2L);
    LatencyReport report = new LatencyReport(pause, (int) pause / 40, flushMs.getOrDefault(id, 2L), "/data", peers);
    cluster.run(cluster.control.heartbeat(new HeartbeatCommand(id, cluster.broker(id).brokerEpoch(),
        cluster.image().index(), false, false, List.of(), List.of(), List.of(), null, report, true, Map.of()),
        cluster.nowMs));
  }

  void degrade(int id) {
    flushMs.put(id, 410L);
    pass(4_000);
    assertThat(verdict()).startsWith("broker " + id);
  }

  /** Returns the message of the verdict, or an empty string. */
  String verdict() {
    return Degradation.of(cluster.replayed()).map(Degradation::message).orElse("");
  }

  void set(String name, String value) {
    assertThat(cluster.run(cluster.control.administer(
        new AlterClusterConfigsRequest(List.of(new AlterTopicConfigsRequest.Change(name, value)), false))).value())
        .isPresent();
  }
}
