package io.ottla.broker.partition;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeapRegions;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A semaphore that bounds the memory of decompressed batches, which the memory budget does not count. A small batch can
 * expand to {@link io.ottla.common.record.Expansion#USUAL_BYTES}; larger expansions have their own bounds. Thread-safe.
 */
public final class DecompressionLimit {
  private static final long MIB = 1024 * 1024;
  /** The heap for each permit. A broker has two rejecting limits and a waiting one, so they share an eighth of it. */
  static final long REJECTING_HEAP = 512 * MIB;
  static final long WAITING_HEAP = 256 * MIB;
  private static final long MAX_WAIT_MS = 5_000;

  private final Semaphore permits;
  private final long maxWaitMs;

  DecompressionLimit(int permits, long maxWaitMs) {
    this.permits = new Semaphore(permits, true);
    this.maxWaitMs = maxWaitMs;
  }

  /** Creates a limit for tasks that also copy the batch or read files. A task that waits too long is rejected. */
  public static DecompressionLimit rejecting() {
    return new DecompressionLimit(permits(REJECTING_HEAP), MAX_WAIT_MS);
  }

  /**
   * Creates a limit for tasks that only decode batches in memory. A task is never rejected, because the tasks before it
   * need only CPU time and admission control bounds their number.
   */
  public static DecompressionLimit waiting() {
    return new DecompressionLimit(permits(WAITING_HEAP), Long.MAX_VALUE);
  }

  private static int permits(long heapPerPermit) {
    Runtime runtime = Runtime.getRuntime();
    // With its header, an array of 16 MiB exceeds 16 MiB, so it takes 32 MiB of G1's regions.
    long heap = HeapRegions.bytes() > 0 ? runtime.maxMemory() / 2 : runtime.maxMemory();
    return permits(heap, heapPerPermit, runtime.availableProcessors());
  }

  static int permits(long heap, long heapPerPermit, int processors) {
    return Math.clamp(Math.ceilDiv(heap, heapPerPermit), 1, processors);
  }

  /** Runs a task that decompresses one batch at a time. Throws BUSY if no permit becomes available in time. */
  public <T> T run(Supplier<T> task) {
    if (!acquire()) {
      throw new OttlaException(ErrorCode.BUSY,
          "This broker is busy decompressing other batches, so the request was not executed. Retry the request.");
    }
    try {
      return task.get();
    } finally {
      permits.release();
    }
  }

  private boolean acquire() {
    try {
      return permits.tryAcquire(maxWaitMs, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
