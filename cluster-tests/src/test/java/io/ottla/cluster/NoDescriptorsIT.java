package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kit.BrokerApi.KeyedValue;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Programs;
import io.ottla.cluster.kit.SharedCluster;
import io.ottla.cluster.kit.TopicOutcome;
import io.ottla.cluster.kit.UnansweredException;
import io.ottla.cluster.kit.Waiting;
import io.ottla.cluster.kit.WriteOutcome;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Real processes run out of file descriptors, by a lower limit and clients that hold connections: what needs a new file
 * is refused or waits, no disk counts as broken, and nothing is left of it once there are descriptors again (P44).
 */
@EnabledIf("canLimitProcesses")
@Tag("faults")
class NoDescriptorsIT {
  private static final int CONNECTIONS = 80;
  private static final long ENOUGH = 1_000;
  private static final Duration CALL = Duration.ofSeconds(2);
  private static final Duration RECOVERY = Duration.ofSeconds(60);

  @RegisterExtension
  static final SharedCluster SHARED = new SharedCluster(
      ClusterHarness.of(1, 1).with("log.segment.bytes", "20000").with("metadata.log.segment.bytes", "65536"));

  private final ClusterHarness cluster = SHARED.cluster();

  static boolean canLimitProcesses() {
    return Programs.isAvailable("prlimit");
  }

  @Test
  void aNodeWithoutDescriptorsRefusesAndGoesOnWhenItHasSome() throws Exception {
    Node broker = cluster.brokers().getFirst();
    Node controller = cluster.controllers().getFirst();
    create("before", Duration.ofSeconds(20));
    mustWrite("before");
    List<Long> processes = List.of(broker.pid(), controller.pid());

    List<Socket> held = new ArrayList<>();
    try {
      for (Node node : List.of(broker, controller)) {
        limit(node, highestDescriptor(node) + 1);
        hold(node, held);
      }
      int acknowledged = 0;
      for (int round = 0; round < 3; round++) {
        acknowledged += write("before");
        create("during", CALL);
      }
      assertThat(acknowledged).as("records that found a new segment without a descriptor").isLessThan(3 * 50);
    } finally {
      limit(broker, ENOUGH);
      limit(controller, ENOUGH);
      for (Socket one : held) {
        one.close();
      }
    }

    Waiting.until("topics are created again", RECOVERY, () -> create("after", CALL));
    mustWrite("before");
    mustWrite("after");
    assertThat(List.of(broker.pid(), controller.pid())).isEqualTo(processes);
    assertThat(broker.isRunning() && controller.isRunning()).isTrue();
    assertThat(broker.logTail(10_000)).doesNotContain("LOG_DIRECTORY_OFFLINE");
  }

  private boolean create(String topic, Duration limit) {
    try {
      TopicOutcome created = cluster.api(cluster.brokers().getFirst()).createTopic(topic, 2, 1, limit);
      return created.kind() == TopicOutcome.Kind.ACKNOWLEDGED;
    } catch (UnansweredException e) {
      return false;
    }
  }

  private void mustWrite(String topic) {
    Waiting.until(topic + " is written", RECOVERY, () -> write(topic) == 50);
  }

  /** Writes about as much as a segment holds; returns how many records were acknowledged. */
  private int write(String topic) {
    List<KeyedValue> records = IntStream.range(0, 50)
        .mapToObj(i -> new KeyedValue("key-" + i, "\"" + "x".repeat(500) + "\"")).toList();
    return (int) cluster.api(cluster.brokers().getFirst()).produce(topic, records, CALL).stream()
        .filter(WriteOutcome.Acknowledged.class::isInstance).count();
  }

  private static long highestDescriptor(Node node) throws IOException {
    try (Stream<Path> open = Files.list(Path.of("/proc/" + node.pid() + "/fd"))) {
      return open.mapToLong(one -> Long.parseLong(String.valueOf(one.getFileName()))).max().orElseThrow();
    }
  }

  private static void limit(Node node, long descriptors) throws IOException, InterruptedException {
    int status = new ProcessBuilder("prlimit", "--pid", Long.toString(node.pid()),
        "--nofile=" + descriptors + ":").inheritIO().start().waitFor();
    assertThat(status).isZero();
  }

  /** Takes what descriptors are left. The system accepts more connections than the process can. */
  private static void hold(Node node, List<Socket> held) throws IOException {
    URI url = URI.create(node.managementUrl());
    for (int i = 0; i < CONNECTIONS; i++) {
      Socket socket = new Socket();
      held.add(socket);
      socket.connect(new InetSocketAddress(url.getHost(), url.getPort()), 1_000);
    }
  }
}
