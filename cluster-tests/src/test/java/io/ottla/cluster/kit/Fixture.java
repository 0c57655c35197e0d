package io.ottla.cluster.kit;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.config.Dialect;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;

/**
 * A cluster that all test classes of a JVM share. It starts before the first class that uses it, and stops after the
 * last test of the run. Register it in a static field, and tag the class with {@link #TAG}.
 *
 * <p>A test on a fixture stops no node, and does not expect an empty cluster. It uses names that no other test uses,
 * ends its transactions, and restores any cluster-wide setting that it changes. Other tests use {@link SharedCluster}.
 */
public final class Fixture implements ClusterExtension {
  public static final String TAG = "fixture";

  /** Three combined nodes without client authentication, with a listener for each REST dialect. */
  public static final Fixture OPEN =
      new Fixture("open", () -> nodes(3).withListeners(Dialect.STRIMZI, Dialect.REDPANDA));

  /** Three combined nodes with passwords and ACLs. A client without credentials is a super user. */
  public static final Fixture SECURED = new Fixture("secured",
      () -> nodes(3).with("authentication.mechanisms", "basic").with("allow.anonymous", "true")
          .with("authorizer", "acl").with("super.users", "User:ANONYMOUS")
          .with("listener.security.protocol.map", "CLIENT:PLAINTEXT").with("offsets.topic.num.partitions", "4"));

  /** One node without client authentication. Its groups rebalance quickly, and it allows webhooks to loopback. */
  public static final Fixture SINGLE = new Fixture("single",
      () -> nodes(1).with("group.initial.rebalance.delay.ms", "0").with("group.consumer.heartbeat.interval.ms", "200")
          .with("webhook.allowed.destinations", "127.0.0.1/32"));

  private static final int LOG_TAIL_LINES = 60;

  private final String name;
  private final Supplier<ClusterHarness> definition;
  private volatile @Nullable ClusterHarness cluster;
  private volatile boolean failed;

  private Fixture(String name, Supplier<ClusterHarness> definition) {
    this.name = "fixture-" + name;
    this.definition = definition;
  }

  /** No node of a fixture fails, so a late heartbeat only means that the machine is busy. */
  private static ClusterHarness nodes(int count) {
    return ClusterHarness.combined(count).withKafka().with("broker.session.timeout.ms", "20000");
  }

  @Override
  public ClusterHarness cluster() {
    return Objects.requireNonNull(cluster, "register the fixture in a static field with @RegisterExtension");
  }

  @Override
  public void beforeAll(ExtensionContext context) throws IOException {
    assertThat(context.getTags()).as("tags of a class that uses a fixture").contains(TAG);
    Store store = context.getRoot().getStore(Namespace.create(Fixture.class));
    if (store.get(name) == null) {
      cluster = definition.get();
      // JUnit also stops the nodes if their start fails.
      store.put(name, (AutoCloseable) () -> cluster().stop(failed));
      cluster().start(name);
    }
    assertThat(exitedNodes()).as("nodes of %s that exited before this class", name).isEmpty();
    cluster().awaitReady();
  }

  @Override
  public void afterEach(ExtensionContext context) {
    checkOutcome(context);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    if (cluster != null) {
      checkOutcome(context);
    }
  }

  /** Prints the logs immediately after a failure, because later tests append to them. */
  private void checkOutcome(ExtensionContext context) {
    List<Node> exited = exitedNodes();
    if (ClusterExtension.hasFailed(context) || !exited.isEmpty()) {
      failed = true;
      cluster().nodes().forEach(node -> System.out.printf("---- %s after %s%n%s%n", node.logFile(),
          context.getDisplayName(), node.logTail(LOG_TAIL_LINES)));
    }
    assertThat(exited).as("nodes of %s that have exited", name).isEmpty();
  }

  private List<Node> exitedNodes() {
    return cluster().nodes().stream().filter(node -> !node.isRunning()).toList();
  }
}
