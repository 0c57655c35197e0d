package io.ottla.broker.kafka;

import io.ottla.common.memory.MemoryBudget;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A bounded counter for a part of the memory budget in which connections keep data between requests. One instance is
 * for rejected batches, and another for the {@link ReadAheadInput} of paused connections. Each part is small, because
 * only further requests can release it. It is separate from the memory for frames, for which those connections may be
 * waiting. Thread-safe.
 */
final class ConnectionMemory {
  private static final int BUDGET_SHARE = 16;

  private final long limit;
  private final AtomicLong used = new AtomicLong();

  ConnectionMemory(MemoryBudget budget) {
    this.limit = budget.limit() / BUDGET_SHARE;
    budget.reserveForConnections(used::get);
  }

  /** Charges bytes, or releases them if negative. Returns false, changing nothing, if they do not fit. */
  boolean tryAdd(long more) {
    return more == 0 || used.getAndUpdate(now -> now + more <= limit ? now + more : now) + more <= limit;
  }

  /** Reserves more bytes for a connection that already holds some. One connection gets at most half of the limit. */
  boolean tryReserve(long held, long more) {
    return held + more <= limit / 2 && tryAdd(more);
  }

  void release(long bytes) {
    used.addAndGet(-bytes);
  }
}
