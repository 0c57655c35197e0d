package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.http.api.Conformance;
import io.ottla.broker.http.api.Conformance.Scenario;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.SharedCluster;
import io.ottla.cluster.kit.TopicOutcome;
import io.ottla.common.config.Dialect;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Clients of Kafka's REST proxies get from three brokers what they know, whichever of them answers: each call goes to
 * another, by chance. {@code -Dottla.conformance.seed=N} repeats a run.
 */
class ConformanceIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  /** Scenarios write records with old timestamps, which retention would remove whenever its round falls into one. */
  private static final Map<String, String> KEPT = Map.of("retention.ms", "-1");
  private static final long SEED = Long.getLong("ottla.conformance.seed", System.nanoTime());

  @RegisterExtension
  static final SharedCluster SHARED = new SharedCluster(
      ClusterHarness.combined(3).withListeners(Dialect.STRIMZI, Dialect.REDPANDA));

  private static final Random RANDOM = new Random(SEED);
  private static final HttpClient CLIENT = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static int names;

  static List<Scenario> scenarios() {
    return Conformance.scenarios();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("scenarios")
  void confluent(Scenario scenario) throws Exception {
    run(scenario, Dialect.CONFLUENT);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("scenarios")
  void strimzi(Scenario scenario) throws Exception {
    run(scenario, Dialect.STRIMZI);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("scenarios")
  void redpanda(Scenario scenario) throws Exception {
    run(scenario, Dialect.REDPANDA);
  }

  private static void run(Scenario scenario, Dialect dialect) throws Exception {
    if (names == 0) {
      System.out.println("-Dottla.conformance.seed=" + SEED);
    }
    scenario.run(new AnyBroker(dialect), dialect);
  }

  private record AnyBroker(Dialect dialect) implements Conformance.Server {
    @Override
    public String url() {
      return anyBroker().clientUrl(dialect);
    }

    private static Node anyBroker() {
      List<Node> brokers = SHARED.cluster().brokers();
      return brokers.get(RANDOM.nextInt(brokers.size()));
    }

    @Override
    public String newTopic() {
      String topic = "topic-" + ++names;
      assertThat(SHARED.cluster().api(anyBroker()).createTopic(topic, 2, 3, KEPT, LIMIT).kind())
          .isEqualTo(TopicOutcome.Kind.ACKNOWLEDGED);
      return topic;
    }

    @Override
    public String newGroup() {
      return "group-" + names;
    }

    @Override
    public HttpResponse<String> send(HttpRequest request) throws IOException, InterruptedException {
      return CLIENT.send(request, HttpResponse.BodyHandlers.ofString());
    }

    @Override
    public boolean isCluster() {
      return true;
    }
  }
}
