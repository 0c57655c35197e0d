package io.ottla.broker.partition;

import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.process.NodeThreads;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The reentrant lock of a replica. Its holder can block in file I/O, so callers can give up while the log directory is
 * stalled. Delayed requests that become ready under the lock are completed after its release.
 */
public final class ReplicaLock {
  private final ReentrantLock lock = new ReentrantLock();
  private final DirectoryIo io;
  private final Waiters waiters;

  ReplicaLock(DirectoryIo io, Waiters waiters) {
    this.io = io;
    this.waiters = waiters;
  }

  public void run(Runnable action) {
    lock.lock();
    try {
      action.run();
    } finally {
      unlock();
    }
  }

  <T extends @Nullable Object> T call(Supplier<T> action) {
    lock.lock();
    try {
      return action.get();
    } finally {
      unlock();
    }
  }

  /**
   * Runs the action under the lock, unless the lock's holder may be blocked by a stall of the log directory.
   *
   * @param stallMs how long a file operation must have been running to count as a stall
   * @return the result of {@code stalled} if the action did not run
   */
  public <T extends @Nullable Object> T unlessStalled(long stallMs, Supplier<T> action, Supplier<T> stalled) {
    if (!io.lockUnlessStalled(lock, stallMs)) {
      return stalled.get();
    }
    try {
      return action.get();
    } finally {
      unlock();
    }
  }

  /** Runs a client's request under the lock. Requests are rejected while the disk is hung, so they do not pile up. */
  <T> T forClient(Supplier<T> request) {
    return unlessStalled(DirectoryIo.LONG_STALL_MS, request, () -> {
      throw io.stalled();
    });
  }

  /**
   * Runs the action under the lock, or returns false if the log directory is stalled. Intended for threads that also
   * serve other log directories and must not block on this one.
   */
  public boolean tryRun(Runnable action) {
    return unlessStalled(DirectoryIo.SHORT_STALL_MS, () -> {
      action.run();
      return true;
    }, () -> false);
  }

  /** Like {@link #tryRun}, but if the log directory is stalled, the action runs later on a separate thread. */
  public void runOrDefer(Runnable action) {
    if (!tryRun(action)) {
      NodeThreads.startVirtual("ottla-stalled", () -> run(action));
    }
  }

  void lock() {
    lock.lock();
  }

  void unlock() {
    List<Runnable> completions = lock.getHoldCount() == 1 ? waiters.takeCompletions() : List.of();
    lock.unlock();
    completions.forEach(Runnable::run);
  }
}
