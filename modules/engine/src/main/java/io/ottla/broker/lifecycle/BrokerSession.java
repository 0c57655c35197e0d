package io.ottla.broker.lifecycle;

import io.ottla.broker.catalog.MetadataCatalog;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.EntryId;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.broker.HeartbeatResponse;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The broker's session with the controllers: its registration, its fencing state and its lease. Only the lifecycle
 * threads write the state; any thread may read it.
 *
 * <p>The lease is checked for every response instead of being expired by a timer. A process that resumes after a pause
 * (SIGSTOP, a long GC pause, a suspended machine) must not respond based on stale metadata.
 */
public final class BrokerSession {
  /** The broker epoch before the broker has registered. */
  public static final long NO_EPOCH = -1;

  private final int brokerId;
  private final int sessionMs;
  private final MonotonicClock clock;
  private final LongSupplier wallClock;
  private final MetadataCatalog catalog;
  private volatile String clusterId = "";
  private volatile long brokerEpoch = NO_EPOCH;
  private volatile @Nullable Lease lease;
  /**
   * The last time at which this process is known to have been running without a pause. A heartbeat advances it if the
   * heartbeat is acknowledged, or was sent within the session timeout of the current value.
   */
  private volatile @Nullable Moment awake;
  private final CountDownLatch stop = new CountDownLatch(1);

  /**
   * A point in time on both the monotonic clock and the wall clock. Both are needed to detect a suspended machine: the
   * monotonic clock stops during the suspension, whereas the wall clock is corrected afterwards.
   */
  record Moment(long monotonicMs, long wallMs) {
    boolean isWithin(int ms, Moment earlier) {
      return monotonicMs - earlier.monotonicMs < ms && wallMs - earlier.wallMs < ms;
    }
  }

  /**
   * The lease granted by the last acknowledged heartbeat.
   *
   * @param fromIndex the metadata index that must be applied before the lease is valid; it covers all changes made
   *     while the broker had no lease
   * @param demotionIndex the metadata index that must be applied before the heartbeat renews the lease; it covers all
   *     leaderships that the controller has moved away from this broker
   * @param renewedAt when the last earlier heartbeat that has renewed the lease was sent, or null
   */
  private record Lease(Moment sentAt, boolean fenced, long fromIndex, long demotionIndex, @Nullable Moment renewedAt) {}

  /**
   * @param sessionMs how long the lease from an acknowledged heartbeat is valid
   * @param wallClock epoch milliseconds; a clock jump can expire the lease early, until the next heartbeat
   */
  public BrokerSession(int brokerId, int sessionMs, MonotonicClock clock, LongSupplier wallClock,
      MetadataCatalog catalog) {
    this.brokerId = brokerId;
    this.sessionMs = sessionMs;
    this.clock = clock;
    this.wallClock = wallClock;
    this.catalog = catalog;
  }

  public int brokerId() {
    return brokerId;
  }

  /** Returns the cluster id, or an empty string while it is unknown. */
  public String clusterId() {
    return clusterId;
  }

  /**
   * Returns whether the broker may act on an image. An image without this process's registration may be outdated, and
   * this version cannot serve a cluster below the level of the last release.
   */
  public boolean mayActOn(MetadataImage image) {
    return includesRegistration(image) && image.level() >= MetadataLevel.RELEASE_0_4;
  }

  /**
   * Returns the cause and the remedy if the cluster's metadata level keeps this broker from serving. A cluster without
   * settings is new, and gets its level when it is bootstrapped.
   */
  public Optional<String> levelProblem() {
    MetadataImage image = catalog.replayed();
    if (!includesRegistration(image) || mayActOn(image) || image.configs(ConfigResource.CLUSTER).isEmpty()) {
      return Optional.empty();
    }
    return Optional.of("The broker requires " + MetadataLevel.FEATURE + " " + MetadataLevel.RELEASE_0_4
        + ", but the cluster has " + image.level() + ". If the other nodes run version 0.4.0, run `ottla features "
        + "upgrade` against one of their brokers, and then continue the rolling upgrade. Alternatively, stop all older "
        + "nodes and start them with this version; the controller then raises the level automatically.");
  }

  private boolean includesRegistration(MetadataImage image) {
    long epoch = brokerEpoch;
    return image.broker(brokerId).filter(self -> self.brokerEpoch() == epoch).isPresent();
  }

  EntryId lastEntry() {
    return catalog.lastEntry();
  }

  /** Returns the epoch of the registration, or {@link #NO_EPOCH}. */
  public long brokerEpoch() {
    return brokerEpoch;
  }

  /** Returns whether the controller has reported this broker as fenced, or has not acknowledged a heartbeat yet. */
  public boolean fenced() {
    Lease now = lease;
    return now == null || now.fenced();
  }

  public boolean stopping() {
    return stop.getCount() == 0;
  }

  /**
   * Returns whether the broker holds a valid lease: it is unfenced, it has applied the metadata changes from before the
   * lease began, and a heartbeat that was sent within the session timeout has renewed the lease. Without a lease,
   * another leader may exist, so the broker must not respond based on its local state alone. Requests that wait for the
   * ISR need no lease.
   */
  public boolean leaseValid() {
    Lease now = lease;
    return now != null && !now.fenced() && isCurrent(now);
  }

  /**
   * Returns whether the broker's metadata may be stale because the process was paused or partitioned and has not caught
   * up with the controllers since. A broker that runs without pauses but cannot reach any controller is not outdated,
   * and continues with the metadata it has.
   */
  public boolean outdated() {
    Lease now = lease;
    Moment last = awake;
    return last != null && (!isRecent(last) || (now != null && isBehind(now)));
  }

  /** Returns whether a controller has acknowledged a heartbeat sent within the last {@code ms} milliseconds. */
  public boolean heardWithin(int ms) {
    Lease now = lease;
    return now != null && now().isWithin(ms, now.sentAt());
  }

  private boolean isCurrent(Lease now) {
    Moment renewedAt = lastRenewal(now);
    return renewedAt != null && isRecent(renewedAt) && !isBehind(now);
  }

  /** A slow disk can delay the metadata for longer than a session, while the heartbeats continue. */
  private @Nullable Moment lastRenewal(Lease now) {
    return catalog.image().index() >= now.demotionIndex() ? now.sentAt() : now.renewedAt();
  }

  private boolean isBehind(Lease now) {
    return catalog.image().index() < now.fromIndex();
  }

  int sessionMs() {
    return sessionMs;
  }

  Moment now() {
    return new Moment(clock.millis(), wallClock.getAsLong());
  }

  /** Returns whether less than the session timeout has elapsed since the given moment on both clocks. */
  boolean isRecent(Moment moment) {
    return now().isWithin(sessionMs, moment);
  }

  void joined(String id) {
    clusterId = id;
  }

  void registered(long epoch) {
    brokerEpoch = epoch;
    lease = null;
    awake = now();
  }

  /** Renews the lease after the controller has acknowledged the heartbeat sent at {@code sentAt}. */
  void acknowledged(Moment sentAt, HeartbeatResponse response) {
    Lease before = lease;
    // A broker whose heartbeats were acknowledged without a gap continues to serve while it applies new entries.
    long fromIndex = before != null && !before.fenced() && !response.fenced() && isRecent(before.sentAt())
        ? before.fromIndex()
        : response.commitIndex();
    lease = new Lease(sentAt, response.fenced(), fromIndex, response.demotionIndex(),
        before == null ? null : lastRenewal(before));
    awake = sentAt;
    catalog.updateCommitIndex(response.commitIndex());
  }

  /** Records that no controller responded to the heartbeat sent at {@code sentAt}. */
  void onHeartbeatFailed(Moment sentAt) {
    Moment last = awake;
    if (last != null && sentAt.isWithin(sessionMs, last)) {
      awake = sentAt;
    }
  }

  /** Sleeps between retries, and returns early if the broker is stopping. */
  public void pause(long millis) throws InterruptedException {
    stop.await(millis, TimeUnit.MILLISECONDS);
  }

  /** Marks the broker as shutting down, which ends all unbounded retry loops. */
  public void stop() {
    stop.countDown();
  }
}
