package io.ottla.test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs real nodes from the packaged {@code ottla-server}. */
@Timeout(300)
@Tag("clients")
class OttlaClusterIT {
  /** Returns the nodes that run in the cluster with this log directory. */
  private static List<ProcessHandle> nodes(Path logDirectory) {
    String marker = "-Dottla.node=" + logDirectory.getParent();
    return ProcessHandle.allProcesses().filter(process -> process.info().commandLine().orElse("").contains(marker))
        .toList();
  }

  @Test
  void oneNodeServesBothProtocolsSurvivesAKillAndLeavesNothingBehind() throws Exception {
    Path logs;
    try (OttlaCluster cluster = OttlaCluster.singleNode().start()) {
      logs = cluster.logDirectory();
      assertThat(logs.resolve("node-1.log")).isNotEmptyFile();
      assertThat(nodes(logs)).hasSize(1);
      Clients.assertBothProtocolsWork(cluster.bootstrapServers(), cluster.httpUrl());

      cluster.killBroker(1);
      assertThat(nodes(logs)).isEmpty();
      cluster.startBroker(1);
      assertThat(Clients.consume(cluster.bootstrapServers(), 1, "from-kafka")).containsExactly("committed");
    }
    assertThat(nodes(logs)).isEmpty();
    assertThat(logs.resolve("../..").normalize()).doesNotExist();
  }

  @Test
  void threeBrokersKeepTheirRecordsWhenTheLeaderIsKilledAndRestarted() throws Exception {
    try (OttlaCluster cluster = OttlaCluster.threeBrokers().start();
        Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
      Clients.produceOverHttp(cluster.httpUrl(), "orders", "1");
      int leader = Objects.requireNonNull(admin.describeTopics(List.of("orders")).allTopicNames().get().get("orders"))
          .partitions().get(0).leader().id();
      int other = leader == 101 ? 102 : 101;

      cluster.killBroker(leader);
      assertThatThrownBy(() -> Clients.produceOverHttp(cluster.httpUrl(leader), "orders", "0"))
          .isInstanceOf(ConnectException.class);
      Clients.produceOverHttp(cluster.httpUrl(other), "orders", "2");

      cluster.startBroker(leader);
      cluster.stopBroker(other);
      assertThat(nodes(cluster.logDirectory())).hasSize(3);
      Clients.produceOverHttp(cluster.httpUrl(leader), "orders", "3");
      assertThat(Clients.consume(cluster.bootstrapServers(), 3, "orders")).containsExactly("1", "2", "3");
    }
  }

  @Test
  void anInvalidSettingFailsTheStartWithTheNodesMessage() {
    assertThatThrownBy(OttlaCluster.singleNode().withSetting("durability", "sometimes")::start)
        .hasMessageContainingAll("Ottla did not start: node 1 exited", "durability", "sometimes");
  }

  /** Starts a cluster, prints its log directory, and waits to be killed. */
  public static final class Owner {
    private Owner() {
    }

    public static void main(String[] arguments) throws IOException {
      System.out.println(OttlaCluster.singleNode().start().logDirectory());
      System.in.readAllBytes();
    }
  }

  @Test
  void nothingRemainsAfterTheTestJvmIsKilled() throws Exception {
    Process owner = Jvm.start(Owner.class, "");
    try {
      Path logs = Path.of(Objects.requireNonNull(owner.inputReader(UTF_8).readLine()));
      assertThat(nodes(logs)).as("%s", logs).hasSize(1);
      owner.destroyForcibly();
      await().atMost(Duration.ofSeconds(60)).until(() -> Files.notExists(logs.resolve("../..").normalize()));
      assertThat(nodes(logs)).isEmpty();
    } finally {
      owner.destroyForcibly();
    }
  }
}
