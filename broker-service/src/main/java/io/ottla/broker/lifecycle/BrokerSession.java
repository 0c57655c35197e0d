package io.ottla.broker.lifecycle;

import io.ottla.broker.catalog.MetadataCatalog;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.broker.HeartbeatResponse;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * This process's standing with the controllers: its registration, whether it is fenced, and its lease. Written by the
 * lifecycle threads, read by any.
 *
 * <p> Every answer checks the lease, instead of a timer ending it: a process that was suspended (SIGSTOP, a long
 * collection, a suspended machine) must not answer from old metadata when it wakes up.
 */
public final class BrokerSession {
  /** Stands for "not registered". */
  public static final long NO_EPOCH = -1;

  private final int brokerId;
  private final int sessionMs;
  private final MonotonicClock clock;
  private final LongSupplier wallClock;
  private final MetadataCatalog catalog;
  private volatile String clusterId = "";
  private volatile long brokerEpoch = NO_EPOCH;
  private volatile @Nullable Lease lease;
  /** When the newest heartbeat was sent that followed the one before within a session, or was answered. */
  private volatile @Nullable Moment awake;
  private final CountDownLatch stop = new CountDownLatch(1);

  /**
   * A moment by both clocks: the monotonic one stands still while the machine is suspended, the wall clock is set anew
   * then.
   */
  record Moment(long monotonicMs, long wallMs) {
    boolean isWithin(int ms, Moment earlier) {
      return monotonicMs - earlier.monotonicMs < ms && wallMs - earlier.wallMs < ms;
    }
  }

  /**
   * What the last acknowledged heartbeat says.
   *
   * @param fromIndex what must be applied before the lease counts: whatever happened while there was none
   */
  private record Lease(Moment sentAt, boolean fenced, long fromIndex) {}

  /**
   * @param sessionMs how long an acknowledged heartbeat is good for
   * @param wallClock milliseconds since 1970; when it jumps, the lease ends early, which costs a heartbeat
   * @param catalog the metadata applied here
   */
  public BrokerSession(int brokerId, int sessionMs, MonotonicClock clock, LongSupplier wallClock,
      MetadataCatalog catalog) {
    this.brokerId = brokerId;
    this.sessionMs = sessionMs;
    this.clock = clock;
    this.wallClock = wallClock;
    this.catalog = catalog;
  }

  /** This broker's node id. */
  public int brokerId() {
    return brokerId;
  }

  /** The cluster's id, empty before it is known. */
  public String clusterId() {
    return clusterId;
  }

  /** The epoch of the registration, or {@link #NO_EPOCH}. */
  public long brokerEpoch() {
    return brokerEpoch;
  }

  /** Whether the controllers said that this broker is fenced, or have not spoken yet. */
  public boolean fenced() {
    Lease now = lease;
    return now == null || now.fenced();
  }

  /** Whether this process is on its way out. */
  public boolean stopping() {
    return stop.getCount() == 0;
  }

  /**
   * Whether the last acknowledged heartbeat was sent less than a session ago, and the metadata here are not from
   * before. Without it another leader may exist, and this broker must not answer alone; what waits for the ISR needs no
   * lease.
   */
  public boolean leaseValid() {
    Lease now = lease;
    return now != null && !now.fenced() && isCurrent(now);
  }

  /**
   * Whether what is known here of the cluster may be from before a time in which this process slept, or was cut off,
   * and the controllers have not told more. One that is awake, and finds no controller that answers, goes on with what
   * it knows.
   */
  public boolean outdated() {
    Lease now = lease;
    Moment last = awake;
    return last != null && (!isRecent(last) || (now != null && isBehind(now)));
  }

  /** Whether a controller has answered a heartbeat that was sent within that time. */
  public boolean heardWithin(int ms) {
    Lease now = lease;
    return now != null && now().isWithin(ms, now.sentAt());
  }

  private boolean isCurrent(Lease now) {
    return isRecent(now.sentAt()) && !isBehind(now);
  }

  private boolean isBehind(Lease now) {
    return catalog.image().index() < now.fromIndex();
  }

  Moment now() {
    return new Moment(clock.millis(), wallClock.getAsLong());
  }

  /** Less than a session ago, by whichever clock saw more time pass. */
  private boolean isRecent(Moment moment) {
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

  /** A heartbeat sent at that time was acknowledged. */
  void acknowledged(Moment sentAt, HeartbeatResponse answer) {
    Lease before = lease;
    // A broker that was heard of within the session and is not fenced has not been replaced meanwhile.
    long fromIndex = before != null && !before.fenced() && !answer.fenced() && isRecent(before.sentAt())
        ? before.fromIndex()
        : answer.commitIndex();
    lease = new Lease(sentAt, answer.fenced(), fromIndex);
    awake = sentAt;
    catalog.committedIs(answer.commitIndex());
  }

  /** No controller answered a heartbeat sent at that time. */
  void unanswered(Moment sentAt) {
    Moment last = awake;
    if (last != null && sentAt.isWithin(sessionMs, last)) {
      awake = sentAt;
    }
  }

  /** Sleeps between attempts, but not through a stop. */
  public void pause(long millis) throws InterruptedException {
    stop.await(millis, TimeUnit.MILLISECONDS);
  }

  /** This process is on its way out: loops that retry for ever give up. */
  public void stop() {
    stop.countDown();
  }
}
