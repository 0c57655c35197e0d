package io.ottla.test;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.util.List;
import java.util.function.Supplier;
import org.testcontainers.containers.ContainerLaunchException;
import org.testcontainers.containers.wait.strategy.AbstractWaitStrategy;

/**
 * A wait strategy that polls {@code /readyz}. Unlike Testcontainers' HTTP strategy, it fails as soon as the container
 * has exited, and its exception contains the end of the node's log.
 */
final class ReadinessWait extends AbstractWaitStrategy {
  private static final int POLL_MS = 100;
  private static final int REQUEST_TIMEOUT_MS = 2000;
  private static final int LOG_LINES = 20;

  private final Supplier<String> httpUrl;

  ReadinessWait(Supplier<String> httpUrl) {
    this.httpUrl = httpUrl;
  }

  @Override
  protected void waitUntilReady() {
    long started = System.nanoTime();
    while (!isReady()) {
      if (!waitStrategyTarget.isRunning()) {
        throw failure("Ottla exited during startup");
      }
      if (System.nanoTime() - started > startupTimeout.toNanos()) {
        throw failure("Ottla was not ready after " + startupTimeout.toSeconds() + " s");
      }
      try {
        Thread.sleep(POLL_MS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new ContainerLaunchException("Ottla did not start: the thread was interrupted.", e);
      }
    }
  }

  private boolean isReady() {
    try {
      HttpURLConnection connection = (HttpURLConnection) URI.create(httpUrl.get() + "/readyz").toURL()
          .openConnection(Proxy.NO_PROXY);
      connection.setConnectTimeout(REQUEST_TIMEOUT_MS);
      connection.setReadTimeout(REQUEST_TIMEOUT_MS);
      try {
        return connection.getResponseCode() == HttpURLConnection.HTTP_OK;
      } finally {
        connection.disconnect();
      }
    } catch (IOException e) {
      return false;
    }
  }

  private ContainerLaunchException failure(String message) {
    List<String> log = waitStrategyTarget.getLogs().lines().toList();
    return new ContainerLaunchException(message + "; the end of its log:\n"
        + String.join("\n", log.subList(Math.max(0, log.size() - LOG_LINES), log.size())));
  }
}
