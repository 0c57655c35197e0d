package io.ottla.broker.kafka;

import io.ottla.common.memory.BufferPool;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.memory.SlowClients;
import java.io.IOException;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongPredicate;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * Limits the size of request frames, and applies backpressure by reserving their memory before they are read.
 * Thread-safe.
 *
 * <p>A frame reserves its memory in one step and holds nothing while it waits, so connections cannot deadlock. Any
 * frame that fits may overtake a waiting one. To prevent starvation, a Produce frame that has waited for a second gets
 * priority for a few seconds, during which each new Produce frame is delayed by up to a second. A user that
 * already holds much memory gets priority only over its own frames.
 *
 * <p>Large frames that are still being received share half of the budget, so a few clients that announce large frames
 * and stall cannot block requests of the usual size. {@link Transfer} ends their connections. The requests that need no
 * authentication share an eighth of the budget.
 */
final class FrameMemory {
  static final int MAX_UNAUTHENTICATED_BYTES = 64 * 1024;
  static final int MAX_REQUEST_BYTES = 1024 * 1024;
  /** JoinGroup and SyncGroup carry the subscriptions and assignments of client-side assignors. */
  private static final int MAX_GROUP_BYTES = 8 * 1024 * 1024;
  /** The objects of a request in progress, the stack of its thread, and a small response. */
  static final int OVERHEAD_BYTES = 8 * 1024;
  private static final long LARGE_BYTES = 4 * 1024 * 1024;
  /** The pool is outside the heap, where a small container has little space. */
  private static final long MAX_POOL_BYTES = 32 * 1024 * 1024;
  private static final long MAX_WAIT_MS = 60_000;
  private static final long MAX_POLL_MS = 64;
  private static final long PRIORITY_FROM_MS = 1_000;
  /** After this time, the memory is probably held by requests that will not complete soon. */
  private static final long PRIORITY_UNTIL_MS = 5_000;

  /** Blocks a connection's reader. */
  interface Pause {
    /** @throws IOException if the connection is closed in the meantime */
    void pause(long ms) throws IOException;
  }

  private final MemoryBudget budget;
  private final int maxProduceBytes;
  private final long maxReservation;
  private final AtomicInteger waiting = new AtomicInteger();
  private final Set<Reservation> withPriority = ConcurrentHashMap.newKeySet();
  private final BufferPool fetchBuffers;
  private final Share receivingLarge;
  private final Share unauthenticated;
  private long refusedBefore;

  FrameMemory(MemoryBudget budget, int maxProduceBytes) {
    this.budget = budget;
    this.maxProduceBytes = maxProduceBytes;
    this.maxReservation = budget.dataFor(budget.largestHolding() / 2);
    this.fetchBuffers = new BufferPool(Math.min(MAX_POOL_BYTES, budget.largestHolding() / 12));
    this.receivingLarge = new Share(maxReservation);
    this.unauthenticated = new Share(budget.largestHolding() / 8);
  }

  /** The part of the budget that one kind of frame may take. Guarded by its own monitor. */
  private static final class Share {
    private final long limit;
    private long used;

    Share(long limit) {
      this.limit = limit;
    }
  }

  /** The memory of one frame and of the objects that are decoded from it. One thread uses it at a time. */
  final class Reservation implements AutoCloseable {
    private final HeldMemory held;
    private final @Nullable String user;
    private final int frameBytes;
    private final @Nullable Share share;
    private long shareBytes;

    private Reservation(HeldMemory held, @Nullable String user, int frameBytes, @Nullable Share share) {
      this.user = user;
      this.share = share;
      this.held = held;
      this.frameBytes = frameBytes;
    }

    /** Returns the reserved bytes. Thread-safe. */
    long bytes() {
      return held.bytes();
    }

    long decodingAllowance() {
      return held.bytes() - frameBytes - OVERHEAD_BYTES;
    }

    /**
     * Replaces the decoding allowance with the memory that the request's objects need, which is usually less. If it is
     * more, the wait is short, because the frame keeps its memory in the meantime.
     */
    void decoded(long objectBytes, Pause pause) throws IOException {
      if (share == receivingLarge) {
        leaveShare();
      }
      long bytes = frameBytes + objectBytes + OVERHEAD_BYTES;
      if (bytes > maxReservation) {
        throw CloseReason.REQUEST_TOO_LARGE.because("the request has so many partitions that it needs " + bytes
            + " bytes of memory, and the limit is " + maxReservation);
      }
      if (!held.tryHold(bytes) && !poll(_ -> held.tryHold(bytes), Transfer.GRACE_MS, pause)) {
        throw CloseReason.NO_MEMORY.because("the memory budget has no space for a request of " + bytes + " bytes");
      }
    }

    /**
     * Adds the memory of the encoded response. The request has been executed and releases its memory right after the
     * write, so a response that at most doubles that memory may exceed the budget. A larger response cannot wait,
     * because its objects are not counted.
     *
     * @param handlerBytes the memory that the request's handler has reserved
     */
    void addResponse(long bytes, long handlerBytes) throws CloseException {
      if (bytes <= OVERHEAD_BYTES || held.tryHold(held.bytes() + bytes)) {
        return;
      }
      if (bytes > held.bytes() + handlerBytes) {
        throw CloseReason.NO_MEMORY.because("the memory budget has no space for a response of " + bytes + " bytes");
      }
      held.holdAnyway(held.bytes() + bytes);
    }

    /** Like {@link #tryHold}, but a frame that has just arrived does not overtake one that has priority. */
    private boolean tryHoldFairly(long bytes, long waitedMs) {
      if (waitedMs < PRIORITY_FROM_MS) {
        return (withPriority.isEmpty() || withPriority.stream().noneMatch(this::yieldsTo)) && tryHold(bytes);
      }
      boolean granted = tryHold(bytes);
      setPriority(!granted && waitedMs < PRIORITY_UNTIL_MS && (held.available() < bytes || budget.isLargeWriter(user)));
      return granted;
    }

    private boolean yieldsTo(Reservation other) {
      return Objects.equals(user, other.user) || !budget.isLargeWriter(other.user);
    }

    private void setPriority(boolean priority) {
      if (priority) {
        withPriority.add(this);
      } else if (!withPriority.isEmpty()) {
        withPriority.remove(this);
      }
    }

    private boolean tryHold(long bytes) {
      if (share == null) {
        return held.tryHold(bytes);
      }
      synchronized (share) {
        if (share.used + bytes > share.limit || !held.tryHold(bytes)) {
          return false;
        }
        share.used += bytes;
        shareBytes = bytes;
        return true;
      }
    }

    private void leaveShare() {
      if (share != null) {
        synchronized (share) {
          share.used -= shareBytes;
          shareBytes = 0;
        }
      }
    }

    @Override
    public void close() {
      leaveShare();
      held.close();
    }
  }

  /** Throws if the frame exceeds the limit for its type. */
  void checkSize(ApiKeys key, int size) throws CloseException {
    long limit = Math.min(maxReservation / 4 * 3, switch (key) {
      case PRODUCE -> maxProduceBytes;
      case JOIN_GROUP, SYNC_GROUP -> MAX_GROUP_BYTES;
      case API_VERSIONS, SASL_HANDSHAKE, SASL_AUTHENTICATE -> MAX_UNAUTHENTICATED_BYTES;
      default -> MAX_REQUEST_BYTES;
    });
    if (size > limit) {
      throw CloseReason.REQUEST_TOO_LARGE
          .because("the " + key.name + " request has " + size + " bytes, and the limit is " + limit);
    }
  }

  /** Reserves memory for a frame of a valid size that counts towards no user's share. */
  Reservation reserve(ApiKeys key, int size, Pause pause) throws IOException {
    return reserve(key, null, size, pause);
  }

  /** @param user see {@link HeldMemory#chargeTo} */
  Reservation reserve(ApiKeys key, @Nullable String user, int size, Pause pause) throws IOException {
    long bytes = Math.min(maxReservation, size + decodingAllowance(key, size) + OVERHEAD_BYTES);
    Reservation reservation = new Reservation(open(key).chargeTo(user), user, size, switch (key) {
      case API_VERSIONS, SASL_HANDSHAKE, SASL_AUTHENTICATE -> unauthenticated;
      default -> bytes > LARGE_BYTES ? receivingLarge : null;
    });
    LongPredicate attempt =
        key == ApiKeys.PRODUCE ? waitedMs -> reservation.tryHoldFairly(bytes, waitedMs)
            : _ -> reservation.tryHold(bytes);
    try {
      if (attempt.test(0) || poll(attempt, MAX_WAIT_MS, pause)) {
        return reservation;
      }
    } finally {
      reservation.setPriority(false);
    }
    throw CloseReason.NO_MEMORY
        .because("the " + key.name + " request of " + size + " bytes got no memory within " + MAX_WAIT_MS + " ms");
  }

  /**
   * Repeats an attempt until it succeeds or the time is up, because the budget does not report released memory.
   *
   * @param attempt receives the milliseconds that have passed
   */
  private boolean poll(LongPredicate attempt, long maxWaitMs, Pause pause) throws IOException {
    waiting.incrementAndGet();
    try {
      long waitedMs = 0;
      while (waitedMs < maxWaitMs) {
        long pauseMs = Math.clamp(waitedMs, 1, MAX_POLL_MS);
        pause.pause(pauseMs);
        waitedMs += pauseMs;
        if (attempt.test(waitedMs)) {
          return true;
        }
      }
      return false;
    } finally {
      waiting.decrementAndGet();
    }
  }

  private static long decodingAllowance(ApiKeys key, long size) {
    long fields = switch (key) {
      // These requests consist mostly of record batches or tokens.
      case PRODUCE, API_VERSIONS, SASL_HANDSHAKE, SASL_AUTHENTICATE -> Math.min(size, 256 + size / 12);
      default -> size;
    };
    long copied = key == ApiKeys.PRODUCE ? Math.min(size, 64 * 1024) : size;
    return copied + RequestDecoder.FIELD_BYTES * Math.min(fields, RequestDecoder.MAX_FIELDS);
  }

  /** Opens an empty reservation. Only Produce counts as a write, so that stalled writes do not block other requests. */
  HeldMemory open(ApiKeys key) {
    HeldMemory held = budget.open(key == ApiKeys.PRODUCE ? MemoryUse.PRODUCE : MemoryUse.READ);
    if (key == ApiKeys.FETCH) {
      held.borrowFrom(fetchBuffers);
    }
    return held;
  }

  SlowClients slowClients() {
    return budget.slowClients();
  }

  /** Returns whether a request of any protocol has lacked memory since the previous call. */
  synchronized boolean pollScarcity() {
    long refused = budget.refused();
    boolean scarce = waiting.get() > 0 || refused != refusedBefore;
    refusedBefore = refused;
    return scarce;
  }
}
