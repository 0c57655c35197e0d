package io.ottla.broker.remote.bucket;

import java.util.concurrent.Semaphore;

/**
 * A fair semaphore for the heap that the transfers of one broker hold as buffers. A transfer that needs more than the
 * limit runs alone. Transfers must not be nested. Thread-safe.
 */
public final class TransferMemory {
  private final int limitBytes;
  private final Semaphore free;

  public TransferMemory(long limitBytes) {
    this.limitBytes = Math.clamp(limitBytes, 1, Integer.MAX_VALUE);
    this.free = new Semaphore(this.limitBytes, true);
  }

  /** Waits until the bytes are free, and holds them while the transfer runs. */
  public void hold(long bytes, Runnable transfer) {
    int permits = Math.clamp(bytes, 1, limitBytes);
    free.acquireUninterruptibly(permits); // every request to the bucket has a timeout
    try {
      transfer.run();
    } finally {
      free.release(permits);
    }
  }

  /** Returns whether a transfer waits for memory. */
  public boolean hasWaiters() {
    return free.hasQueuedThreads();
  }
}
