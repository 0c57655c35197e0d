package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kit.BrokerApi.KeyedValue;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Fixture;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Ottla;
import io.ottla.cluster.kit.Prometheus;
import io.ottla.cluster.kit.TopicOutcome;
import io.ottla.cluster.kit.Waiting;
import io.ottla.common.wire.WireJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Every panel of the dashboard has data of a cluster that is used, and no alert fires for one that is well. */
@Tag(Fixture.TAG)
@Tag("operations")
class MonitoringIT {
  private static final Path MONITORING = ClusterHarness.projectRoot().resolve("monitoring");
  private static final String TOPIC = "monitored";
  private static final Duration LIMIT = Duration.ofMinutes(1);

  @RegisterExtension
  static final Fixture FIXTURE = Fixture.OPEN;

  private final ClusterHarness cluster = FIXTURE.cluster();

  @TempDir
  Path home;

  @Test
  void everyPanelHasDataAndNoAlertFires() throws IOException {
    try (Prometheus prometheus = Prometheus.start(home, cluster.nodes(),
        Files.readString(MONITORING.resolve("alerts.yml")))) {
      Node broker = cluster.brokers().getFirst();
      assertThat(cluster.api(broker).createTopic(TOPIC, 3, 3, LIMIT).kind())
          .isEqualTo(TopicOutcome.Kind.ACKNOWLEDGED);
      List<String> empty = new ArrayList<>();
      Waiting.until("all panels have data", LIMIT, () -> {
        use(broker);
        empty.clear();
        empty.addAll(emptyPanels(prometheus));
        return empty.isEmpty();
      }, () -> "without data: " + empty);
      assertThat(prometheus.firing()).isEmpty();
      assertThat(prometheus.query("ottla_remote_errors_total")).as("metrics of a bucket").isEmpty();
      // However many topics and groups there are, they add no more than a thousand.
      assertThat(prometheus.query("scrape_samples_scraped > 3000")).as("nodes with too many series").isEmpty();
    }
  }

  /** Writes, reads in a group, and asks for what is not there. */
  private void use(Node broker) {
    cluster.api(broker).produce(TOPIC, List.of(KeyedValue.text("a", "1"), KeyedValue.text("b", "2")), LIMIT);
    cluster.http().get(broker.clientUrl() + "/topics/nowhere", "*/*", LIMIT);
    Ottla.run(List.of("consume", TOPIC, "--group", "monitored", "--from-beginning", "--max", "1", "--server",
        broker.clientUrl()));
  }

  private static List<String> emptyPanels(Prometheus prometheus) {
    List<String> empty = new ArrayList<>();
    for (JsonNode panel : dashboard().path("panels")) {
      for (JsonNode target : panel.path("targets")) {
        String query = target.path("expr").asString().replace("$cluster", "local").replace("$topic", ".*")
            .replace("$group", ".*").replace("$__rate_interval", "20s");
        // This cluster has no bucket, so it has no metrics of tiered storage.
        if (!query.contains("ottla_remote_") && prometheus.query(query).isEmpty()) {
          empty.add(panel.path("title").asString() + ": " + query);
        }
      }
    }
    return empty;
  }

  private static JsonNode dashboard() {
    try {
      return WireJson.mapper().readTree(Files.readString(MONITORING.resolve("grafana/dashboards/ottla.json")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
