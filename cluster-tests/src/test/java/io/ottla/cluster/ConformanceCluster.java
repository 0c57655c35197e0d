package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.http.api.Conformance;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.TopicOutcome;
import io.ottla.common.config.Dialect;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Runs conformance scenarios against real brokers.
 *
 * @param brokers chooses the broker for each request
 * @param credentials adds the client's credentials to a request
 */
record ConformanceCluster(ClusterHarness cluster, Supplier<Node> brokers, Dialect dialect,
    UnaryOperator<HttpRequest> credentials) implements Conformance.Server {
  static final HttpClient CLIENT = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final Duration LIMIT = Duration.ofSeconds(60);
  /** Scenarios produce records with old timestamps, which retention must not delete. */
  private static final Map<String, String> KEPT = Map.of("retention.ms", "-1");
  private static final AtomicInteger TOPICS = new AtomicInteger();

  @Override
  public String url() {
    return brokers.get().clientUrl(dialect);
  }

  @Override
  public String newTopic() {
    String topic = "topic-" + TOPICS.incrementAndGet();
    assertThat(cluster.api(brokers.get()).createTopic(topic, 2, 3, KEPT, LIMIT).kind())
        .isEqualTo(TopicOutcome.Kind.ACKNOWLEDGED);
    return topic;
  }

  @Override
  public String newGroup() {
    return "group-" + TOPICS.get();
  }

  @Override
  public HttpResponse<String> send(HttpRequest request) throws IOException, InterruptedException {
    return CLIENT.send(credentials.apply(request), HttpResponse.BodyHandlers.ofString());
  }

  @Override
  public boolean isCluster() {
    return true;
  }
}
