package io.ottla.broker.remote.bucket;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * A fair semaphore for the heap that the transfers of one broker hold as buffers. A transfer that needs more than the
 * limit runs alone. While the disk of a transfer {@linkplain TransferWorkers hangs}, the transfer does not start, and
 * does not count if it has started. Each hung disk can therefore raise the usage by the limit, but delays no other
 * disk. Transfers must not be nested. Thread-safe.
 */
public final class TransferMemory {
  /** How often a waiting transfer checks the disks, because no event signals a hang. */
  private static final long CHECK_MS = 250;

  private final long limitBytes;
  private final List<Transfer> waiting = new ArrayList<>();
  private final List<Transfer> running = new ArrayList<>();

  private record Transfer(Thread thread, long bytes, BooleanSupplier diskHangs) {
    boolean counts() {
      return !diskHangs.getAsBoolean();
    }
  }

  public TransferMemory(long limitBytes) {
    this.limitBytes = Math.clamp(limitBytes, 1, Integer.MAX_VALUE);
  }

  /** Waits until the bytes are free, and holds them while the transfer runs. */
  public void hold(long bytes, Runnable action) {
    Transfer transfer =
        new Transfer(Thread.currentThread(), Math.clamp(bytes, 1, limitBytes), TransferWorkers.currentDiskHangs());
    acquire(transfer);
    try {
      action.run();
    } finally {
      release(transfer);
    }
  }

  /** Waits uninterruptibly, because every request to the bucket has a timeout. */
  private synchronized void acquire(Transfer transfer) {
    boolean interrupted = false;
    waiting.add(transfer);
    while (!mayStart(transfer)) {
      try {
        wait(CHECK_MS);
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    waiting.remove(transfer);
    running.add(transfer);
    notifyAll();
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean mayStart(Transfer transfer) {
    return waiting.stream().filter(Transfer::counts).limit(1).anyMatch(transfer::equals)
        && running.stream().filter(Transfer::counts).mapToLong(Transfer::bytes).sum() + transfer.bytes() <= limitBytes;
  }

  private synchronized void release(Transfer transfer) {
    running.remove(transfer);
    notifyAll();
  }

  /** Returns whether a transfer waits for memory. */
  public synchronized boolean hasWaiters() {
    return !waiting.isEmpty();
  }
}
