package io.ottla.broker.kafka;

import io.ottla.common.memory.MemoryBudget;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The part of the memory budget for the {@link ReadAheadInput} of paused connections. It is separate from the memory
 * for frames, for which those connections may be waiting. Thread-safe.
 */
final class ReadAheadMemory {
  private static final int BUDGET_SHARE = 16;

  private final long limit;
  private final AtomicLong used = new AtomicLong();

  ReadAheadMemory(MemoryBudget budget) {
    this.limit = budget.limit() / BUDGET_SHARE;
    budget.reserveForConnections(used::get);
  }

  /** Reserves more bytes for a connection that already holds some. One connection gets at most half of the limit. */
  boolean tryReserve(long held, long more) {
    return held + more <= limit / 2 && used.getAndUpdate(now -> now + more <= limit ? now + more : now) + more <= limit;
  }

  void release(long bytes) {
    used.addAndGet(-bytes);
  }
}
