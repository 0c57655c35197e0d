package io.ottla.common.memory;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One request's reservation in a {@link MemoryBudget}. The owner increases it before allocating memory, decreases it
 * after freeing memory, and closes it when the request completes. A closed reservation cannot grow, which stops work
 * that continues for an abandoned request. This class is thread-safe.
 */
public final class HeldMemory implements AutoCloseable {
  /** A stream that holds at most this much memory has no page of records. */
  public static final int IDLE_STREAM_BYTES = 64 * 1024;
  /**
   * One read uses at most 1/PAGE_SHARE of the available memory, so that under memory pressure all readers get less data
   * before any reader is rejected.
   */
  private static final int PAGE_SHARE = 8;
  private static final int MIN_PAGE = 64 * 1024;
  /** A request yields the CPU each time its reservation has changed by this many bytes in total. */
  private static final int YIELD_BYTES = 256 * 1024;
  /** Smaller buffers gain too little from a pool, and a response copies them anyway to combine them. */
  public static final int MIN_POOLED_BYTES = 32 * 1024;
  private static final CompletableFuture<?> NO_TASKS = CompletableFuture.completedFuture(true);

  private final MemoryBudget budget;
  private final MemoryUse use;
  /** The memory that this reservation leaves free for others. */
  private final long headroom;
  private @Nullable String user;
  private long held;
  private long reserved;
  private long bytesSinceYield;
  private boolean closed;
  private BufferPool.@Nullable Loan loan;
  /** Completes when no abandoned task can use the loan's buffers any more. */
  private CompletableFuture<?> abandonedTasks = NO_TASKS;

  HeldMemory(MemoryBudget budget, MemoryUse use, long headroom) {
    this.budget = budget;
    this.headroom = headroom;
    this.use = use;
  }

  /** Returns a reservation without a limit, for tests and for callers whose memory is limited elsewhere. */
  public static HeldMemory unlimited() {
    return MemoryBudget.unlimited().open(MemoryUse.READ);
  }

  /**
   * Counts this reservation towards a user's share of the budget from now on.
   *
   * @param principal null for an anonymous client, which may use the whole budget
   * @return this reservation
   */
  public synchronized HeldMemory chargeTo(@Nullable String principal) {
    if (user == null) {
      user = principal;
      budget.chargeUser(use, user, taken(held));
    }
    return this;
  }

  /** Opens an empty reservation for the same use and user, which the caller must close. */
  public synchronized HeldMemory openAnother() {
    return new HeldMemory(budget, use, headroom).chargeTo(user);
  }

  public SlowClients slowClients() {
    return budget.slowClients();
  }

  /** Keeps the current amount charged until an abandoned task ends, even if this reservation is closed before. */
  public void retainUntil(CompletableFuture<?> ended) {
    HeldMemory retained = budget.open(use);
    retained.holdAnyway(bytes());
    var _ = ended.whenComplete((_, _) -> retained.close());
    synchronized (this) {
      abandonedTasks = CompletableFuture.allOf(abandonedTasks, ended);
    }
  }

  /** Lets {@link #allocate} use a pool. The owner must not close this reservation before the response is written. */
  public synchronized void borrowFrom(BufferPool pool) {
    loan = pool.lend();
  }

  /**
   * Returns a buffer for bytes that this reservation already holds. The caller must fill it completely, and must not
   * use it after this reservation is closed.
   */
  public synchronized ByteBuffer allocate(int bytes) {
    return loan == null || bytes < MIN_POOLED_BYTES ? ByteBuffer.allocate(bytes) : loan.allocate(bytes);
  }

  /** Sets the held amount to {@code bytes}. Returns false, changing nothing, if the budget denies the increase. */
  public boolean tryHold(long bytes) {
    return change(bytes, false);
  }

  /**
   * Sets the held amount to {@code bytes}.
   *
   * @throws OttlaException BUSY if the budget denies the increase; an {@link ExceedsBudgetException} if it always would
   */
  public void hold(long bytes) {
    if (!change(bytes, false)) {
      throw rejection(bytes);
    }
  }

  /** Increases the held amount by {@code bytes}. Fails like {@link #hold}. */
  public void add(long bytes) {
    if (!change(bytes, true)) {
      throw rejection(bytes() + bytes);
    }
  }

  /** Increases the held amount by {@code bytes}. Returns false, changing nothing, if the budget denies the increase. */
  public boolean tryAdd(long bytes) {
    return change(bytes, true);
  }

  /** Like {@link #add}, but caps the total at {@link #largest()} minus the memory of the open connections. */
  public void addUpToAll(long bytes) {
    if (!tryAdd(Math.clamp(largest() - budget.connectionBytes() - bytes(), 0, bytes))) {
      throw busy();
    }
  }

  private synchronized OttlaException rejection(long wanted) {
    return closed ? busy() : budget.rejection(use, budget.charge(wanted));
  }

  private boolean change(long bytes, boolean more) {
    boolean granted;
    boolean shouldYield;
    synchronized (this) {
      long wanted = more ? held + bytes : bytes;
      bytesSinceYield += Math.abs(wanted - held);
      shouldYield = bytesSinceYield >= YIELD_BYTES;
      bytesSinceYield = shouldYield ? 0 : bytesSinceYield;
      granted = closed ? wanted <= held
          : leavesHeadroom(wanted) && budget.change(use, user, taken(held), taken(wanted));
      held = granted && !closed ? wanted : held;
    }
    if (shouldYield) {
      // A virtual thread releases its carrier only when it blocks, which large requests rarely do. Yield so that small
      // requests can run.
      Thread.yield();
    }
    return granted;
  }

  /** An idle stream needs no headroom. Neither does a very large batch, which could otherwise never be read. */
  private boolean leavesHeadroom(long wanted) {
    if (headroom == 0 || wanted <= Math.max(held, IDLE_STREAM_BYTES) || wanted > largest() / 4
        || wanted <= available()) {
      return true;
    }
    budget.countRefusal(use);
    return false;
  }

  /** Returns the charge to the budget while this reservation holds {@code bytes}. */
  private long taken(long bytes) {
    return budget.charge(Math.max(bytes, reserved));
  }

  /** Fails like {@link #hold} unless {@code more} additional bytes are available now. Reserves nothing. */
  public synchronized void expect(long more) {
    if (!budget.fits(use, user, taken(held), budget.charge(Math.max(held, reserved) + more))) {
      throw rejection(Math.max(held, reserved) + more);
    }
  }

  /**
   * Reserves at least {@code bytes} for this request until the next call, whether or not it holds that much yet. This
   * lets a large request finish once it has started.
   *
   * @throws OttlaException BUSY if the memory is not available
   */
  public synchronized void reserve(long bytes) {
    if (closed || !budget.change(use, user, taken(held), budget.charge(Math.max(held, bytes)))) {
      throw rejection(bytes);
    }
    reserved = bytes;
  }

  /** Sets the held amount even if that exceeds the budget. Used for work that clients must not be able to block. */
  public synchronized void holdAnyway(long bytes) {
    if (!closed) {
      budget.changeUnchecked(use, user, taken(held), taken(bytes));
      held = bytes;
    }
  }

  /** Returns how many bytes this request could hold right now. Other requests may take the memory first. */
  public synchronized long available() {
    long available = closed ? 0 : budget.available(use, taken(held), true);
    if (user != null && use == MemoryUse.READ) {
      available = Math.min(available, budget.availableToReader(user, taken(held), true));
    }
    return budget.dataFor(Math.max(0, available - headroom));
  }

  /** Returns how many of the wanted bytes to read at once; fewer if the available memory is low. */
  public int page(int wanted) {
    return (int) Math.min(wanted, Math.max(MIN_PAGE, available() / PAGE_SHARE));
  }

  /** Returns the most that this request could hold if the budget were otherwise unused. */
  public long largest() {
    return budget.dataFor(budget.largestHolding());
  }

  public synchronized long bytes() {
    return held;
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      budget.changeUnchecked(use, user, taken(held), 0);
      held = 0;
      reserved = 0;
      closed = true;
      BufferPool.Loan ending = loan;
      if (ending != null) {
        var _ = abandonedTasks.whenComplete((_, _) -> ending.close());
      }
    }
  }

  /** Returns the error for a request that is rejected for lack of memory. */
  public static OttlaException busy() {
    return new OttlaException(ErrorCode.BUSY,
        "This broker has no free memory for requests, or the user's other requests hold their whole share of it, so "
            + "the request was not executed. Retry shortly, or send a smaller request.");
  }
}
