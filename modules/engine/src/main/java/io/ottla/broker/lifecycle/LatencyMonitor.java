package io.ottla.broker.lifecycle;

import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.Degradation;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.broker.LatencyReport;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures this broker's pauses, its disks and the round trips to its peers. It times probes of a fixed size instead
 * of real requests, so that traffic, long polls, throttles and backlogs do not count as delays, and an idle broker is
 * measured like a busy one. It has no thread; one thread calls {@link #tick}, and any thread may call {@link #report}.
 */
public final class LatencyMonitor {
  public static final long TICK_MS = 100;
  private static final long PAUSE_WINDOW_MS = 4_000;

  private final int brokerId;
  private final MonotonicClock clock;
  private final Function<BrokerRegistration, CompletableFuture<?>> ping;
  private final Map<String, Probe> disks = new TreeMap<>();
  private volatile Map<BrokerRegistration, Probe> peers = Map.of();
  private volatile boolean measuring;
  private MetadataImage seen = MetadataImage.EMPTY;
  private long thresholdMs;
  /** This field and {@link #aliveMs} are guarded by {@code this}. */
  private final Deque<Pause> pauses = new ArrayDeque<>();
  private long aliveMs;

  private record Pause(long endMs, long lengthMs) {}

  /**
   * @param flushes start the probe of each log directory, by path
   * @param ping starts the probe of a peer, which fails if there is no response
   */
  public LatencyMonitor(int brokerId, MonotonicClock clock, Map<String, Supplier<CompletableFuture<?>>> flushes,
      Function<BrokerRegistration, CompletableFuture<?>> ping) {
    this.brokerId = brokerId;
    this.clock = clock;
    this.ping = ping;
    this.aliveMs = clock.millis();
    flushes.forEach((path, flush) -> disks.put(path, new Probe(flush, clock)));
  }

  /**
   * Starts the probes that are due. Must be called every {@link #TICK_MS}, because a late call counts as a pause.
   *
   * @param image empty while the broker starts, in which case nothing is probed
   */
  public void tick(MetadataImage image) {
    recordPause();
    if (image.index() == 0) {
      return;
    }
    if (image.index() != seen.index()) {
      follow(image);
    }
    disks.values().forEach(probe -> probe.startIfDue(thresholdMs));
    peers.values().forEach(probe -> probe.startIfDue(thresholdMs));
    measuring = true;
  }

  private void follow(MetadataImage image) {
    seen = image;
    thresholdMs = Degradation.thresholdMs(image);
    Map<BrokerRegistration, Probe> next = new LinkedHashMap<>();
    for (BrokerRegistration peer : image.brokers().values()) {
      if (peer.active() && peer.brokerId() != brokerId) {
        next.put(peer, Objects.requireNonNullElseGet(peers.get(peer), () -> new Probe(() -> ping.apply(peer), clock)));
      }
    }
    peers = next;
  }

  private synchronized void recordPause() {
    long nowMs = clock.millis();
    if (nowMs - aliveMs > TICK_MS + 1) {
      pauses.add(new Pause(nowMs, nowMs - aliveMs - TICK_MS));
    }
    aliveMs = nowMs;
    pauses.removeIf(pause -> nowMs - pause.endMs() > PAUSE_WINDOW_MS);
  }

  /** Returns the current latencies, or null if nothing is measured yet. */
  public synchronized @Nullable LatencyReport report() {
    if (!measuring) {
      return null;
    }
    recordPause(); // after a pause, the heartbeat can run before the next tick
    long longestMs = 0;
    long secondMs = 0;
    long totalMs = 0;
    for (Pause pause : pauses) {
      secondMs = Math.max(secondMs, Math.min(longestMs, pause.lengthMs()));
      longestMs = Math.max(longestMs, pause.lengthMs());
      totalMs += pause.lengthMs();
    }
    Map.Entry<String, Probe> slowest =
        Collections.max(disks.entrySet(), Comparator.comparingLong(disk -> disk.getValue().latencyMs()));
    Map<Integer, Long> peerMs = new HashMap<>();
    peers.forEach((peer, probe) -> peerMs.put(peer.brokerId(), probe.latencyMs()));
    return new LatencyReport(secondMs, (int) (100 * (totalMs - longestMs) / PAUSE_WINDOW_MS),
        slowest.getValue().latencyMs(), slowest.getKey(), peerMs);
  }
}
