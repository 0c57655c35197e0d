package io.ottla.cluster.kafka;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ottla.cluster.kit.ClusterExtension;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The server that the tests of one class connect to. By default, it is an Ottla cluster. If the system property
 * {@code ottla.kafka.bootstrap} is set, the tests use that running server instead, which can be Apache Kafka. A running
 * Ottla cluster also needs {@code ottla.kafka.rest}, the URL of its REST API. Use it in a static field.
 */
public final class KafkaTarget implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {
  private static final @Nullable String BOOTSTRAP = System.getProperty("ottla.kafka.bootstrap");
  private static final @Nullable String REST = System.getProperty("ottla.kafka.rest");

  private final ClusterExtension shared;

  /** @param shared the cluster to use if no running server is specified; it must have Kafka listeners */
  public KafkaTarget(ClusterExtension shared) {
    this.shared = shared;
  }

  public String bootstrapServers() {
    return BOOTSTRAP == null ? shared.cluster().bootstrapServers() : BOOTSTRAP;
  }

  public boolean isOttla() {
    return BOOTSTRAP == null || REST != null;
  }

  /** Returns the URL of a broker's REST API, or skips the test if the server is Apache Kafka. */
  public String restUrl() {
    assumeTrue(isOttla(), "Apache Kafka has no REST API");
    return REST == null ? shared.cluster().brokers().getFirst().clientUrl().toString() : REST;
  }

  /** Returns the sum of a broker's metric values with these labels, or skips the test if the server was running. */
  public double metric(String name, String labels) {
    assumeTrue(BOOTSTRAP == null, "the management address of a running server is unknown");
    return shared.cluster().internal().metric(shared.cluster().brokers().getFirst(), name, labels);
  }

  /** Returns a new, modifiable client configuration. */
  public Map<String, Object> settings() {
    return new HashMap<>(Map.of("bootstrap.servers", bootstrapServers()));
  }

  public Admin admin() {
    return Admin.create(settings());
  }

  /** Returns a name for a topic or group that no earlier run against the same server has used. */
  public static String uniqueName(String prefix) {
    return prefix + "-" + UUID.randomUUID().toString().substring(0, 8);
  }

  @Override
  public void beforeAll(ExtensionContext context) throws Exception {
    if (BOOTSTRAP == null) {
      shared.beforeAll(context);
    }
  }

  @Override
  public void afterEach(ExtensionContext context) throws Exception {
    if (BOOTSTRAP == null) {
      shared.afterEach(context);
    }
  }

  @Override
  public void afterAll(ExtensionContext context) throws Exception {
    if (BOOTSTRAP == null) {
      shared.afterAll(context);
    }
  }
}
