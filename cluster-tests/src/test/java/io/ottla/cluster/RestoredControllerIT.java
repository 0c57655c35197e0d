package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kit.BrokerApi.KeyedValue;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.InProcessCli;
import io.ottla.cluster.kit.MetadataFiles;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Operator;
import io.ottla.cluster.kit.Ottla;
import io.ottla.cluster.kit.QuorumRecoveries;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The only controller's directory returns to a state from before the creation of a topic. */
@Tag("quorum")
class RestoredControllerIT {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final String REMEDY = "ottla quorum recover";

  @Test
  void aRunningBrokerStopsTheController() throws IOException {
    run("separate", ClusterHarness.of(1, 1), cluster -> {
      Node broker = cluster.node(101);
      loseATopic(cluster, broker);
      Operator.awaitLog(broker, REMEDY);
      InProcessCli rejected = new Operator(cluster, Map.of()).attempt("topics create other");
      assertThat(rejected.exitCode()).isNotZero();
      assertThat(rejected.err()).contains(REMEDY);
      recoverTheTopic(cluster, broker);
    });
  }

  @Test
  void theStoredImageOfARestartedBrokerStopsTheControllerInItsProcess() throws IOException {
    run("combined", ClusterHarness.combined(1), cluster -> {
      loseATopic(cluster, cluster.node(1));
      recoverTheTopic(cluster, cluster.node(1));
    });
  }

  private static void run(String name, ClusterHarness cluster, Consumer<ClusterHarness> test) throws IOException {
    Path home = ClusterHarness.place("RestoredControllerIT-" + name);
    ClusterHarness.deleteTree(home);
    boolean failed = true;
    try {
      cluster.start(home);
      test.accept(cluster);
      failed = false;
    } finally {
      cluster.stop(failed);
    }
  }

  private static void loseATopic(ClusterHarness cluster, Node broker) {
    Node controller = cluster.node(1);
    MetadataFiles files = new MetadataFiles(controller);
    Map<Path, byte[]> copy = files.save();
    cluster.api(broker).createTopic("orders", 1, 1, LIMIT);
    cluster.api(broker).produce("orders", List.of(KeyedValue.text("a", "1"), KeyedValue.text("b", "2")), LIMIT);
    QuorumRecoveries.awaitImage(cluster, broker, LIMIT);
    controller.kill();
    files.putBack(copy);
    controller.start();
    Operator.awaitLog(controller, "event=metadata_history_lost");
  }

  private static void recoverTheTopic(ClusterHarness cluster, Node broker) {
    Node controller = cluster.node(1);
    Operator operator = new Operator(cluster, Map.of());
    operator.await("quorum status", REMEDY);
    Stream.of(broker, controller).distinct().forEach(Node::terminate);

    Path image = QuorumRecoveries.imageOf(broker);
    assertThat(Ottla.run(List.of("quorum", "inspect", controller.data().toString(), broker.data().toString())))
        .contains("Newest: " + image);
    QuorumRecoveries.recover(image.toString(), controller);
    cluster.startAll(cluster.nodes());
    cluster.awaitReady();
    cluster.awaitHealthy(broker, "orders", 1, 1, LIMIT);
    assertThat(cluster.api(broker).readAll("orders", 1, LIMIT).get(0)).hasSize(2);
    operator.await("quorum recover --finish", "is finished");
    operator.run("topics create other");
  }
}
