package io.ottla.broker.partition;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A semaphore that bounds the memory of decompressed batches, which the memory budget does not count. A small batch can
 * expand to {@link io.ottla.common.record.Compression#MAX_UNCOMPRESSED_BYTES}, and its conversion needs further copies.
 * Thread-safe.
 */
public final class DecompressionLimit {
  private static final long HEAP_PER_PERMIT = 256L * 1024 * 1024;
  private static final long MAX_WAIT_MS = 5_000;

  private final Semaphore permits;

  /** Creates a limit that suits this process's heap and CPUs. */
  public DecompressionLimit() {
    Runtime runtime = Runtime.getRuntime();
    permits = new Semaphore(Math.clamp(runtime.maxMemory() / HEAP_PER_PERMIT, 1, runtime.availableProcessors()), true);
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
      return permits.tryAcquire(MAX_WAIT_MS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
