package io.ottla.broker.log.guard;

import io.ottla.common.record.WriteGuard;

/**
 * States that a tiered log may lack the idempotency keys and producer sessions of records that are only in the bucket.
 *
 * @param belowOffset the log has all markers from this offset on
 * @param atMs the upper bound of the time at which the replica found the loss
 * @param monotonicMs the same moment on the monotonic clock, which a correction of the wall clock does not affect
 */
record KeyLoss(long belowOffset, long atMs, long monotonicMs) {

  static KeyLoss now(long belowOffset, GuardBudget budget) {
    return new KeyLoss(belowOffset, budget.latestMs(), budget.monotonicMs());
  }

  /** Returns whether a lost key may be within the minimum window. Afterwards, the loss is reported like an eviction. */
  boolean isRecent(GuardBudget budget) {
    return budget.monotonicMs() - monotonicMs < budget.minWindowMs();
  }

  /**
   * Returns whether a request that the log does not know may be the retry of a lost request.
   *
   * @param lastOffset the offset of the last known request of the request's session, or -1
   */
  boolean mayHide(WriteGuard guard, long lastOffset, GuardBudget budget) {
    return guard instanceof WriteGuard.Key ? isRecent(budget)
        : budget.monotonicMs() - monotonicMs < SessionTable.IDLE_MS && lastOffset < belowOffset;
  }
}
