package io.ottla.broker.metrics;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Periodically refreshes metrics that are too slow to compute during a scrape, on its own virtual thread. */
public final class RefreshLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RefreshLoop.class);
  private static final long PERIOD_MS = 15_000;

  private final String feature;
  private final Runnable refresh;
  private final Thread thread;

  /** @param feature the name of the metrics in the thread's name and in log events */
  public RefreshLoop(String feature, Runnable refresh) {
    this(feature, refresh, PERIOD_MS);
  }

  RefreshLoop(String feature, Runnable refresh, long periodMs) {
    this.feature = feature;
    this.refresh = refresh;
    this.thread = Thread.ofVirtual().name("ottla-" + feature + "-metrics").unstarted(() -> run(periodMs));
  }

  public void start() {
    thread.start();
  }

  private void run(long periodMs) {
    try {
      while (true) {
        Thread.sleep(periodMs);
        refreshQuietly();
      }
    } catch (InterruptedException e) {
      LOG.debug("event={}_metrics_ended", feature);
    }
  }

  /** Refreshes the values. A failure is only logged, because alerts depend on this thread staying alive. */
  private void refreshQuietly() {
    try {
      refresh.run();
    } catch (RuntimeException e) {
      LOG.warn("event={}_metrics_failed", feature, e);
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
