package io.ottla.broker.admission;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.time.MonotonicClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A bulkhead with a FIFO queue for the requests of one listener. A queued request is unread and has no thread or
 * buffer, so the listener's connection limit bounds the queue.
 *
 * <p>Two rules distinguish it from a semaphore. A permit is a lease, so that requests that wait for a slow client or an
 * unavailable partition do not block the others. The limit also shrinks while produce requests hold much memory,
 * because large requests exhaust the memory budget before they exhaust the permits.
 *
 * <p>While one user holds most of the permits, other users' requests overtake the queue with a few reserved permits. A
 * queued request is not authenticated yet, so it counts for the user of its connection's previous request.
 *
 * <p>After a queue timeout the limiter mutes the connection until the client may retry, as Kafka does for a throttled
 * client. A rejection costs up to a third of a produce request, so immediate retries would starve the admitted
 * requests. Thread-safe.
 */
public final class ConcurrencyLimiter {
  /** How often a limiter with queued requests checks for expired leases and mutes. */
  public static final long CHECK_INTERVAL_MS = 20;
  static final long QUEUE_TIMEOUT_MS = 1_000;
  static final long LEASE_MS = 100;
  /** The permit lease under overload, when more concurrency would only turn queueing into rejections. */
  private static final long OVERLOAD_LEASE_MS = 2_000;
  /** After this time without a response, which exceeds any GC pause, a listener is stalled, not overloaded. */
  private static final long STALLED_MS = 500;
  /** The share of the memory budget held by produce requests above which the broker counts as overloaded. */
  private static final double MEMORY_HIGH = 0.25;
  /** Above this share of the memory budget, queued requests start only while fewer than {@link #MIN_PERMITS} run. */
  private static final double MEMORY_FULL = 0.5;
  static final int MIN_PERMITS = 16;
  static final int RESERVED_PERMITS = 16;
  private static final int MAX_MUTE_SECONDS = 5;
  /** Connections are muted for longer and longer until about this many requests are served per rejection. */
  private static final int SERVED_PER_REJECTED = 8;

  private final int maxPermits;
  private final MemoryBudget memory;
  private final MonotonicClock clock;
  private final Executor threads;
  private final Executor timer;
  private final Queue<Permit> queued = new ArrayDeque<>();
  private final Set<Permit> granted = new HashSet<>();
  private final Map<Object, Mute> muted = new HashMap<>();
  private final Map<Object, String> userByConnection = new WeakHashMap<>();
  private boolean checkScheduled;
  private volatile long lastResponseMs;

  /**
   * @param threads runs each request on a thread of its own
   * @param timer runs a task after {@link #CHECK_INTERVAL_MS}
   */
  public ConcurrencyLimiter(int maxPermits, MemoryBudget memory, MonotonicClock clock, Executor threads,
      Executor timer) {
    this.maxPermits = maxPermits;
    this.memory = memory;
    this.clock = clock;
    this.threads = threads;
    this.timer = timer;
    this.lastResponseMs = clock.millis();
  }

  /** A muted connection, with the tasks that it has submitted since it was muted. */
  private record Mute(long endMs, List<Consumer<? super Permit>> held) {}

  /** A permit to process the requests of one connection. Only the task that received the permit may use it. */
  public final class Permit {
    private final Object connection;
    private final Consumer<? super Permit> task;
    private final long queuedMs = clock.millis();
    private long grantedMs = queuedMs;
    private volatile boolean leased;
    private boolean responded;
    private @Nullable String user;
    private boolean reserved;

    private Permit(Object connection, Consumer<? super Permit> task) {
      this.connection = connection;
      this.task = task;
    }

    private void run() {
      try {
        task.accept(this);
      } finally {
        release();
      }
    }

    /**
     * Lets the limiter reclaim this permit after its lease time. The caller must call this method before it blocks, and
     * from then on must count the request in the memory budget or reject it.
     */
    public void allowExpiry() {
      leased = true;
    }

    /**
     * Counts this permit and the connection's next request towards a user's share.
     *
     * @param principal null for an anonymous client, which may use all permits
     */
    public void chargeTo(@Nullable String principal) {
      if (principal != null && !principal.equals(user)) {
        synchronized (ConcurrencyLimiter.this) {
          user = principal;
          userByConnection.put(connection, principal);
        }
      }
    }

    /** Returns whether the request was queued for longer than the queue timeout. */
    public boolean timedOut() {
      return !responded && grantedMs - queuedMs > QUEUE_TIMEOUT_MS;
    }

    /**
     * Returns the rejection for a request that has timed out, and mutes its connection.
     *
     * @param sharedConnection whether other clients use the connection too, in which case it is not muted
     */
    public ThrottledException reject(boolean sharedConnection) {
      synchronized (ConcurrencyLimiter.this) {
        // Requests time out after a second, so the queue holds about as many as are served in a second.
        long waitMs = 1_000L
            * Math.min(MAX_MUTE_SECONDS, 1 + SERVED_PER_REJECTED * muted.size() / Math.max(1, queued.size()));
        muted.putIfAbsent(sharedConnection ? this : connection, new Mute(clock.millis() + waitMs, new ArrayList<>()));
        scheduleCheck();
        return new ThrottledException(ErrorCode.OVERLOADED,
            "This broker is overloaded and did not process the request. Retry shortly, or send fewer concurrent "
                + "requests.",
            waitMs);
      }
    }

    /** Records a response. The permit then serves the connection's next request if that has already arrived. */
    public void responded() {
      responded = true;
      lastResponseMs = clock.millis();
    }

    /** Releases the permit before the task ends. Further calls have no effect. */
    public void release() {
      List<Permit> next;
      synchronized (ConcurrencyLimiter.this) {
        next = grant(granted.remove(this) ? 1 : 0);
      }
      next.forEach(ConcurrencyLimiter.this::start);
    }
  }

  /**
   * Runs the task as soon as the connection is not muted and a permit is free, and releases the permit when the task
   * ends. Does not block.
   */
  public void execute(Object connection, Consumer<? super Permit> task) {
    Permit permit = new Permit(connection, task);
    synchronized (this) {
      Mute mute = muted.get(connection);
      if (mute != null) {
        mute.held().add(task);
        return;
      }
      permit.user = userByConnection.get(connection);
      if (granted.size() >= maxPermits || !queued.isEmpty()) {
        queued.add(permit);
        scheduleCheck();
        return;
      }
      granted.add(permit);
    }
    start(permit);
  }

  private void start(Permit permit) {
    threads.execute(permit::run);
  }

  /**
   * Grants permits to queued requests. Grants at most one permit more than were freed, because a request allocates its
   * memory only some time after it starts.
   */
  private List<Permit> grant(int freed) {
    if (queued.isEmpty()) {
      return List.of();
    }
    int wanted = produceShare() > MEMORY_FULL ? 0 : granted.size() + freed + 1;
    int limit = Math.min(maxPermits, Math.max(MIN_PERMITS, wanted));
    List<Permit> next = new ArrayList<>(1);
    while (granted.size() < limit && !queued.isEmpty()) {
      Permit permit = queued.remove();
      permit.grantedMs = clock.millis();
      granted.add(permit);
      next.add(permit);
    }
    return next;
  }

  /** If one user holds most of the ordinary permits, grants the reserved ones to other users' queued requests. */
  private List<Permit> grantReserved() {
    List<Permit> ordinary = granted.stream().filter(permit -> !permit.reserved).toList();
    String dominant = majorityUser(ordinary);
    int free = dominant == null ? 0 : RESERVED_PERMITS - (granted.size() - ordinary.size());
    List<Permit> next = new ArrayList<>();
    for (Iterator<Permit> waiting = queued.iterator(); waiting.hasNext() && next.size() < free;) {
      Permit permit = waiting.next();
      if (!Objects.equals(permit.user, dominant)) {
        waiting.remove();
        permit.reserved = true;
        permit.grantedMs = clock.millis();
        granted.add(permit);
        next.add(permit);
      }
    }
    return next;
  }

  private static @Nullable String majorityUser(List<Permit> permits) {
    Map<String, Integer> counts = new HashMap<>();
    for (Permit permit : permits) {
      if (permit.user != null && counts.merge(permit.user, 1, Integer::sum) > permits.size() / 2) {
        return permit.user;
      }
    }
    return null;
  }

  private double produceShare() {
    return (double) memory.used(MemoryUse.PRODUCE) / Math.max(1, memory.limit() - memory.connectionBytes());
  }

  private void scheduleCheck() {
    if (!checkScheduled && !(queued.isEmpty() && muted.isEmpty())) {
      checkScheduled = true;
      timer.execute(this::expire);
    }
  }

  private void expire() {
    Map<Object, Mute> unmuted = new HashMap<>();
    List<Permit> next;
    synchronized (this) {
      long nowMs = clock.millis();
      boolean overloaded = produceShare() > MEMORY_HIGH && nowMs - lastResponseMs < STALLED_MS;
      long leaseMs = overloaded ? OVERLOAD_LEASE_MS : LEASE_MS;
      int before = granted.size();
      granted.removeIf(permit -> permit.leased && nowMs - permit.grantedMs >= (permit.reserved ? LEASE_MS : leaseMs));
      next = new ArrayList<>(grant(before - granted.size()));
      next.addAll(grantReserved());
      boolean overloadEnded = queued.isEmpty();
      muted.forEach((connection, mute) -> {
        if (overloadEnded || mute.endMs() <= nowMs) {
          unmuted.put(connection, mute);
        }
      });
      unmuted.keySet().forEach(muted::remove);
      checkScheduled = false;
      scheduleCheck();
    }
    next.forEach(this::start);
    unmuted.forEach((connection, mute) -> mute.held().forEach(task -> execute(connection, task)));
  }
}
