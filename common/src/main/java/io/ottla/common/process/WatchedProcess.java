package io.ottla.common.process;

import io.ottla.common.time.MonotonicClock;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One target of a {@link ProcessWatch}, with its connection and its thread. All methods except {@link #start} and
 * {@link #stop} run on that thread.
 */
final class WatchedProcess<K> {
  private static final Logger LOG = LoggerFactory.getLogger(WatchedProcess.class);

  private final ProcessWatcher.Target<K> target;
  private final RefusalTracker tracker;
  private final MonotonicClock clock;
  private final ProcessWatcher.Listener<K> listener;
  private final ProcessWatch.Counts counts;
  private final Thread thread;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private volatile @Nullable Socket connection;
  private List<InetSocketAddress> addresses = List.of();
  private boolean reported;

  WatchedProcess(ProcessWatcher.Target<K> target, long confirmMs, MonotonicClock clock,
      ProcessWatcher.Listener<K> listener, ProcessWatch.Counts counts) {
    this.target = target;
    this.tracker = new RefusalTracker(confirmMs, target.unprovenMs());
    this.clock = clock;
    this.listener = listener;
    this.counts = counts;
    this.thread = NodeThreads.loop("process-watch-" + target.key(), this::run);
    this.thread.setDaemon(true);
  }

  ProcessWatcher.Target<K> target() {
    return target;
  }

  void start() {
    thread.start();
  }

  /** Signals the thread to exit, without waiting for it. */
  void stop() {
    stopped.countDown();
    Socket open = connection;
    if (open != null) {
      TcpProbe.closeQuietly(open);
    }
  }

  private boolean isStopped() {
    return stopped.getCount() == 0;
  }

  private void run() {
    try {
      while (!isStopped()) {
        attempt();
      }
    } catch (InterruptedException e) {
      // This thread is never interrupted. If it is, it exits.
      LOG.debug("event=process_watch_interrupted target={}", target.key());
    }
  }

  private void attempt() throws InterruptedException {
    long startMs = clock.millis();
    switch (connect()) {
      case TcpProbe.Outcome.Connected(Socket socket) -> {
        counts.connected.incrementAndGet();
        connected(socket, startMs);
      }
      case TcpProbe.Outcome.Refused() -> {
        counts.refused.incrementAndGet();
        follow(tracker.refused(startMs));
      }
      case TcpProbe.Outcome.Unclear(String reason) -> {
        counts.unclear.incrementAndGet();
        LOG.debug("event=process_watch_unclear target={} reason=\"{}\"", target.key(), reason);
        follow(tracker.unclear());
      }
    }
  }

  private void follow(RefusalTracker.Verdict verdict) throws InterruptedException {
    switch (verdict) {
      case RefusalTracker.Verdict.Gone gone -> {
        report(gone.observedMs());
        addresses = List.of();
      }
      case RefusalTracker.Verdict.Unclear _ -> addresses = List.of();
      case RefusalTracker.Verdict.Retry _ -> {
        // Retry with the same addresses.
      }
    }
    pause(verdict.pauseMs());
  }

  /**
   * Probes the target. Directly after a lost connection, the name is not resolved again, because the question is
   * whether the previously connected process still listens at its old address.
   */
  private TcpProbe.Outcome connect() {
    if (addresses.isEmpty()) {
      try {
        addresses = TcpProbe.resolve(target.host(), target.port());
      } catch (IOException e) {
        return new TcpProbe.Outcome.Unclear(target.host() + " cannot be resolved: " + e.getMessage());
      }
    }
    return TcpProbe.connect(addresses);
  }

  private void connected(Socket socket, long sinceMs) throws InterruptedException {
    if (reported) {
      LOG.info("event=process_back target={} address={}:{}", target.key(), target.host(), target.port());
    }
    reported = false;
    tracker.connected();
    holdUntilLost(socket);
    pause(tracker.lost(clock.millis() - sinceMs));
  }

  /** Blocks until the connection is lost. Sends nothing and discards all input. */
  private void holdUntilLost(Socket socket) {
    connection = socket;
    try (socket) {
      InputStream in = socket.getInputStream();
      byte[] ignored = new byte[256];
      boolean open = true;
      while (open && !isStopped()) { // A stop() that ran before the field was set has not closed the socket.
        open = in.read(ignored) >= 0;
      }
      LOG.debug("event=process_watch_lost target={} reason=closed", target.key());
    } catch (IOException e) {
      LOG.debug("event=process_watch_lost target={} reason=\"{}\"", target.key(), e.getMessage());
    } finally {
      connection = null;
    }
  }

  private void report(long observedMs) {
    if (isStopped()) {
      return;
    }
    if (!reported) {
      LOG.info("event=process_gone target={} address={}:{} reason=\"connection refused\"", target.key(), target.host(),
          target.port());
    }
    reported = true;
    try {
      listener.gone(target.key(), observedMs);
    } catch (RuntimeException e) {
      LOG.error("event=process_watch_listener_failed target={}", target.key(), e);
    }
  }

  private void pause(long ms) throws InterruptedException {
    if (ms > 0) {
      stopped.await(ms, TimeUnit.MILLISECONDS);
    }
  }
}
