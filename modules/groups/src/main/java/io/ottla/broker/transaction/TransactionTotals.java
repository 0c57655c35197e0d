package io.ottla.broker.transaction;

import java.util.concurrent.atomic.LongAdder;

/** The running totals of a broker's transaction coordinators, which outlive a single coordinator. */
record TransactionTotals(LongAdder committed, LongAdder aborted, LongAdder timedOut, LongAdder evicted) {
  TransactionTotals() {
    this(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder());
  }
}
