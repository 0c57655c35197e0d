package io.ottla.broker.lifecycle;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.wire.broker.DiskReport;
import io.ottla.common.wire.broker.HeartbeatRequest;
import io.ottla.common.wire.broker.HeartbeatResponse;
import io.ottla.common.wire.broker.LatencyReport;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends periodic heartbeats to the active controller from a dedicated platform thread. A heartbeat reports the applied
 * metadata index and whether the broker wants to shut down.
 *
 * <p>The thread shares no lock with the requests that wait for it. The JVM can hand a lock to a virtual thread that
 * gets no carrier for seconds, and the broker's session would expire meanwhile.
 */
public final class HeartbeatLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HeartbeatLoop.class);
  /** The heartbeat interval during a controlled shutdown. It is short because any response may permit the shutdown. */
  private static final int SHUTDOWN_INTERVAL_MS = 50;
  /** The interval after a failed heartbeat and while the broker is fenced, because it needs a new lease soon. */
  private static final int RETRY_INTERVAL_MS = 250;
  /** The minimum time between heartbeats, regardless of how many requests call {@link #fetchCommitIndex}. */
  private static final long MIN_INTERVAL_MS = 10;
  /** Returned instead of a commit index if no controller has responded. */
  public static final long NO_RESPONSE = -1;

  private final BrokerSession session;
  private final ControllerCalls controllers;
  private final BrokerClock clock;
  private final int intervalMs;
  private final LongSupplier appliedIndex;
  private final BooleanSupplier ready;
  private final Supplier<StorageReport> storage;
  private final DiskReportSchedule disks;
  private final LeaseLog leaseLog;
  private final FirstComparison firstComparison;
  private final Consumer<Throwable> fatal;
  private final Thread thread = new Thread(this::run, "ottla-heartbeat");
  private final Semaphore wakeups = new Semaphore(0);
  private final CountDownLatch shutdownDecided = new CountDownLatch(1);
  /** The commit indexes of the heartbeat that has not started yet, and of the one that started last. */
  private volatile CompletableFuture<Long> nextBeat = new CompletableFuture<>();
  private volatile CompletableFuture<Long> startedBeat = nextBeat;
  private volatile boolean wantShutdown;
  private volatile boolean mayShutDown;
  private volatile boolean closed;
  private boolean lostHistoryLogged;
  private long committed = NO_RESPONSE;
  private volatile long lastBeatMs;
  private volatile Consumer<HeartbeatResponse> observer = _ -> {};
  private volatile Supplier<@Nullable LatencyReport> latency = () -> null;
  private volatile @Nullable String addressProblem;

  /**
   * @param appliedIndex supplies the index of the last metadata entry that was applied, not merely received
   * @param ready whether the replicas have applied the metadata up to this broker's registration; until then, the
   *     broker requests to stay fenced
   * @param storage supplies the state of this broker's logs that the controller must be informed of
   * @param disk supplies the disk usage without blocking, or null if it is not available
   * @param fatal called if another process has registered with this broker's id
   */
  public HeartbeatLoop(BrokerSession session, ControllerCalls controllers, BrokerClock clock, int intervalMs,
      LongSupplier appliedIndex, BooleanSupplier ready, Supplier<StorageReport> storage,
      Supplier<@Nullable DiskReport> disk, Consumer<Throwable> fatal) {
    this.session = session;
    this.controllers = controllers;
    this.clock = clock;
    this.intervalMs = intervalMs;
    this.appliedIndex = appliedIndex;
    this.ready = ready;
    this.storage = storage;
    this.disks = new DiskReportSchedule(intervalMs, disk);
    this.leaseLog = new LeaseLog(session);
    this.firstComparison = new FirstComparison(clock.trustedMs() != 0, session.sessionMs());
    this.fatal = fatal;
  }

  /** Sets the callback for each response, which must not block. */
  public void observe(Consumer<HeartbeatResponse> action) {
    observer = action;
  }

  /** Sets the source of the latencies that heartbeats report, which must not block. */
  public void reportLatency(Supplier<@Nullable LatencyReport> source) {
    latency = source;
  }

  /** See {@link HeartbeatResponse#addressProblem}. */
  public @Nullable String addressProblem() {
    return addressProblem;
  }

  /** Starts sending heartbeats. The broker must have registered first. */
  public void start() {
    lastBeatMs = clock.millis();
    thread.start();
  }

  /** Sends the next heartbeat immediately. Called when the state that heartbeats report has changed. */
  public void sendNow() {
    wakeups.release();
  }

  /**
   * Queries the active controller for the metadata commit index. The result covers every change that was acknowledged
   * before this call. Concurrent calls share one heartbeat.
   *
   * @return the commit index, or {@link #NO_RESPONSE}
   */
  public long fetchCommitIndex(long maxWaitMs) throws InterruptedException {
    CompletableFuture<Long> beat = nextBeat;
    sendNow();
    try {
      return closed ? NO_RESPONSE : beat.get(maxWaitMs, TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      return NO_RESPONSE;
    }
  }

  /** Returns the time of the loop's last iteration, for the liveness check. */
  public long lastBeatMs() {
    return lastBeatMs;
  }

  /** Requests a controlled shutdown and waits. Returns whether the controller permitted the shutdown in time. */
  public boolean awaitControlledShutdown(long maxWaitMs) throws InterruptedException {
    requestShutdown();
    return shutdownDecided.await(maxWaitMs, TimeUnit.MILLISECONDS) && mayShutDown;
  }

  private void run() {
    try {
      while (pause()) {
        lastBeatMs = clock.millis();
        startedBeat = nextBeat;
        nextBeat = new CompletableFuture<>();
        committed = beat();
        startedBeat.complete(committed);
      }
    } catch (InterruptedException e) {
      LOG.debug("event=heartbeats_interrupted");
    } catch (RuntimeException e) {
      fatal.accept(e);
    }
  }

  private boolean pause() throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(Math.clamp(lastBeatMs + MIN_INTERVAL_MS - clock.millis(), 0, MIN_INTERVAL_MS));
    wakeups.tryAcquire(nextIntervalMs(), TimeUnit.MILLISECONDS);
    wakeups.drainPermits();
    return !closed;
  }

  private int nextIntervalMs() {
    if (wantShutdown) {
      return Math.min(intervalMs, SHUTDOWN_INTERVAL_MS);
    }
    return committed == NO_RESPONSE || session.fenced() ? Math.min(intervalMs, RETRY_INTERVAL_MS) : intervalMs;
  }

  HeartbeatRequest request() {
    StorageReport report = storage.get();
    return new HeartbeatRequest(session.clusterId(), session.brokerId(), session.brokerEpoch(),
        appliedIndex.getAsLong(), !ready.getAsBoolean() || firstComparison.isAwaited(), wantShutdown,
        report.offlineDirectoryIds(), report.lostReplicas(), report.replicaDirectories(), clock.wallMs(),
        disks.next(clock.millis()), latency.get(), report.fullDirectories(), session.lastEntry());
  }

  void onResponse(BrokerSession.Moment sentAt, HeartbeatResponse response) {
    leaseLog.onResponse(sentAt);
    logFencingChange(response);
    if (addressProblem == null && response.addressProblem() != null) {
      LOG.warn("event=address_unverified reason=\"{}\" remedy=\"check advertised.listeners and the firewall; the "
          + "address must resolve before the broker is ready\"", response.addressProblem());
    }
    addressProblem = response.addressProblem();
    disks.onResponse(response);
    session.acknowledged(sentAt, response);
    observer.accept(response);
    if (response.clocks() != null) {
      clock.onClocksCompared(response.clocks(), sentAt.monotonicMs());
    }
    if (firstComparison.onResponse(response, clock.millis())) {
      sendNow();
    }
    if (response.shouldShutdown()) {
      shutdownPermitted();
    }
  }

  boolean mayShutDown() {
    return mayShutDown;
  }

  /** Requests a controlled shutdown in all following heartbeats. */
  void requestShutdown() {
    wantShutdown = true;
    wakeups.release();
  }

  /** Sends one heartbeat and returns the metadata commit index, or {@link #NO_RESPONSE}. */
  private long beat() {
    BrokerSession.Moment sentAt = session.now();
    try {
      HeartbeatResponse response = controllers.heartbeat(request());
      onResponse(sentAt, response);
      return response.commitIndex();
    } catch (OttlaException e) {
      if (e.code() == ErrorCode.UNKNOWN_BROKER && wantShutdown) {
        // The broker was decommissioned, so the controller unregistered it as soon as it was fenced.
        shutdownPermitted();
        return NO_RESPONSE;
      }
      if (e.code() == ErrorCode.WOULD_LOSE_DATA) {
        onLostHistory(e);
      }
      if (e.code() == ErrorCode.STALE_BROKER_EPOCH || e.code() == ErrorCode.UNKNOWN_BROKER) {
        LOG.error("event=registration_lost brokerEpoch={} code={} reason=\"{}\"", session.brokerEpoch(), e.code(),
            e.getMessage());
        throw e;
      }
      leaseLog.onFailure(sentAt, e);
      session.onHeartbeatFailed(sentAt);
      return NO_RESPONSE;
    }
  }

  /** The controllers accept no changes, so a controlled shutdown would only wait for its timeout. */
  private void onLostHistory(OttlaException rejection) {
    if (!lostHistoryLogged) {
      LOG.error("event=metadata_history_lost reason=\"{}\"", rejection.getMessage());
    }
    lostHistoryLogged = true;
    if (wantShutdown) {
      shutdownPermitted();
    }
  }

  private void shutdownPermitted() {
    mayShutDown = true;
    shutdownDecided.countDown();
  }

  private void logFencingChange(HeartbeatResponse response) {
    if (response.fenced() != session.fenced()) {
      LOG.info("event={} brokerEpoch={} term={}", response.fenced() ? "fenced" : "unfenced", session.brokerEpoch(),
          response.term());
    }
  }

  @Override
  public void close() {
    closed = true;
    nextBeat.complete(NO_RESPONSE);
    startedBeat.complete(NO_RESPONSE);
    shutdownDecided.countDown();
    wakeups.release();
    try {
      thread.join(5_000);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
