package io.ottla.common.memory;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;

/**
 * What one request holds of a {@link MemoryBudget}. Its owner adjusts it before it allocates more and after it has
 * freed something, and closes it in the end; work that goes on for an abandoned request then finds no room. Any thread.
 */
public final class HeldMemory implements AutoCloseable {
  /**
   * A page takes at most this part of the room there is, so that many readers get smaller pages before one gets none.
   */
  private static final int PAGE_SHARE = 8;
  private static final int MIN_PAGE = 64 * 1024;
  /** After work on so many bytes a request lets others go on. */
  private static final int TURN_BYTES = 256 * 1024;

  private final MemoryBudget budget;
  private final MemoryUse use;
  private long held;
  private long reserved;
  private long turn;
  private boolean closed;

  HeldMemory(MemoryBudget budget, MemoryUse use) {
    this.budget = budget;
    this.use = use;
  }

  /** For callers whose memory is bounded otherwise, and for tests. */
  public static HeldMemory unlimited() {
    return MemoryBudget.unlimited().open(MemoryUse.READ);
  }

  /**
   * Holds so much from now on, more or less than before; false, and nothing changed, when there is no room for more.
   */
  public boolean tryHold(long bytes) {
    return change(bytes, false);
  }

  /**
   * Holds so much from now on, more or less than before.
   *
   * @throws OttlaException BUSY when there is no room for more
   */
  public void hold(long bytes) {
    if (!change(bytes, false)) {
      throw busy();
    }
  }

  /** Holds so much more, as {@link #hold}. */
  public void add(long bytes) {
    if (!change(bytes, true)) {
      throw busy();
    }
  }

  /** As {@link #add}, but no more than this could hold if it were alone with the connections that are open. */
  public void addUpToAll(long bytes) {
    add(Math.clamp(largest() - budget.connectionBytes() - bytes(), 0, bytes));
  }

  private boolean change(long bytes, boolean more) {
    boolean granted;
    boolean endOfTurn;
    synchronized (this) {
      long wanted = more ? held + bytes : bytes;
      turn += Math.abs(wanted - held);
      endOfTurn = turn >= TURN_BYTES;
      turn = endOfTurn ? 0 : turn;
      granted = closed ? wanted <= held : budget.change(use, taken(held), taken(wanted));
      held = granted && !closed ? wanted : held;
    }
    if (endOfTurn) {
      // Virtual threads leave the processor only where they wait, which large requests seldom do: small ones go first.
      Thread.yield();
    }
    return granted;
  }

  private long taken(long bytes) {
    return Math.max(bytes, reserved);
  }

  /**
   * Refuses a request that will need so much more when there is no room for it now; holds nothing.
   *
   * @throws OttlaException BUSY when there is no room for it
   */
  public synchronized void expect(long more) {
    if (!budget.fits(use, taken(held), taken(held) + more)) {
      throw busy();
    }
  }

  /**
   * Keeps so much for this request, whether it holds that yet or not, until another reservation: a large request that
   * has begun can then be finished.
   *
   * @throws OttlaException BUSY when there is no room for it
   */
  public synchronized void reserve(long bytes) {
    if (closed || !budget.change(use, taken(held), Math.max(held, bytes))) {
      throw busy();
    }
    reserved = bytes;
  }

  /** Holds so much from now on, even if there is no room: for work that clients must not be able to stop. */
  public synchronized void holdAnyway(long bytes) {
    if (!closed) {
      budget.force(use, taken(held), taken(bytes));
      held = bytes;
    }
  }

  /** How much this could hold at the moment; others may be quicker. */
  public synchronized long room() {
    return closed ? 0 : budget.room(use, taken(held), true);
  }

  /** How many of these bytes to read at once. */
  public int page(int wanted) {
    return (int) Math.min(wanted, Math.max(MIN_PAGE, room() / PAGE_SHARE));
  }

  /** The most this could hold if it were alone. */
  public long largest() {
    return budget.largestHolding();
  }

  /** Bytes held. */
  public synchronized long bytes() {
    return held;
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      budget.force(use, taken(held), 0);
      held = 0;
      reserved = 0;
      closed = true;
    }
  }

  /** The refusal when there is no room. */
  public static OttlaException busy() {
    return new OttlaException(ErrorCode.BUSY,
        "The memory of this broker for requests is taken; nothing was done. Try again shortly, or ask for less at "
            + "once.");
  }
}
