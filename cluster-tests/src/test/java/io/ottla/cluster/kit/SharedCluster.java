package io.ottla.cluster.kit;

import java.io.IOException;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A cluster for the tests of one class, which stop nodes or need settings that no {@link Fixture} has. Each test leaves
 * the cluster usable for the next test. Register it in a static field.
 */
public final class SharedCluster implements ClusterExtension {
  private final ClusterHarness cluster;
  private volatile boolean failed;

  public SharedCluster(ClusterHarness cluster) {
    this.cluster = cluster;
  }

  @Override
  public ClusterHarness cluster() {
    return cluster;
  }

  @Override
  public void beforeAll(ExtensionContext context) throws IOException {
    cluster.start(context.getRequiredTestClass().getSimpleName());
  }

  @Override
  public void afterEach(ExtensionContext context) {
    if (ClusterExtension.hasFailed(context)) {
      failed = true;
    }
  }

  @Override
  public void afterAll(ExtensionContext context) throws IOException {
    cluster.stop(failed || ClusterExtension.hasFailed(context));
  }
}
