package io.ottla.cluster.kit;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.opentest4j.TestAbortedException;

/** A JUnit extension that provides a running cluster to all tests of a class. */
public interface ClusterExtension extends BeforeAllCallback, AfterEachCallback, AfterAllCallback {
  ClusterHarness cluster();

  /** Returns whether a test or class has failed. A skipped test has not failed. */
  static boolean hasFailed(ExtensionContext context) {
    return context.getExecutionException().filter(thrown -> !(thrown instanceof TestAbortedException)).isPresent();
  }
}
