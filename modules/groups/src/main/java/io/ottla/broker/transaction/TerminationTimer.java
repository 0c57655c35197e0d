package io.ottla.broker.transaction;

import io.ottla.common.process.NodeThreads;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Runs the termination protocol for this broker's groups and partitions periodically, on one thread. */
public final class TerminationTimer implements AutoCloseable {
  private static final long INTERVAL_SECONDS = 10;

  private final PendingOffsetResolver offsets;
  private final HangingTransactionResolver partitions;
  private final ScheduledExecutorService timer = NodeThreads.timer("ottla-transaction-termination");

  public TerminationTimer(PendingOffsetResolver offsets, HangingTransactionResolver partitions) {
    this.offsets = offsets;
    this.partitions = partitions;
  }

  public void start() {
    var _ = timer.scheduleWithFixedDelay(() -> {
      offsets.resolve();
      partitions.resolve();
    }, INTERVAL_SECONDS, INTERVAL_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public void close() {
    timer.shutdown();
  }
}
