package io.ottla.broker.kafka;

import io.ottla.common.memory.MemoryBudget;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The part of the memory budget in which connections remember rejected batches. It is small, because only further
 * requests can release it. Thread-safe.
 */
final class RetryMemory {
  /** What a connection may keep without a charge, so that other clients cannot take all of its memory. */
  static final long GUARANTEED_BYTES = 256 * 1024;
  private static final int BUDGET_SHARE = 16;

  private final long limit;
  private final AtomicLong used = new AtomicLong();

  RetryMemory(MemoryBudget budget) {
    this.limit = budget.limit() / BUDGET_SHARE;
    budget.reserveForConnections(used::get);
  }

  /** Changes the amount of one connection. Returns false, changing nothing, if an increase does not fit. */
  boolean tryChange(long from, long to) {
    long more = Math.max(to, GUARANTEED_BYTES) - Math.max(from, GUARANTEED_BYTES);
    return more == 0 || used.getAndUpdate(now -> now + more <= limit ? now + more : now) + more <= limit;
  }
}
