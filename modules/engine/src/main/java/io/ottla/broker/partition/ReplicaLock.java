package io.ottla.broker.partition;

import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.process.NodeThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The reentrant lock of a replica. Its holder can block in file I/O, so callers can give up while the log directory is
 * stalled. Delayed requests that become ready under the lock are completed after its release.
 *
 * <p>On a busy broker, a virtual thread can wait long for a carrier. Flushes, replication and metadata changes need
 * this lock and must not inherit that wait (priority inversion), which {@link #forWrite} and {@link #lock} prevent.
 */
public final class ReplicaLock {
  private static final long STALLED_RETRY_MS = 20;

  private final ReentrantLock lock = new ReentrantLock();
  /** Lets one virtual thread at a time hand over a write, so that one replica cannot occupy all I/O threads. */
  private final ReentrantLock handOff = new ReentrantLock();
  private final DirectoryIo io;
  private final Waiters waiters;

  ReplicaLock(DirectoryIo io, Waiters waiters) {
    this.io = io;
    this.waiters = waiters;
  }

  public void run(Runnable action) {
    lock();
    try {
      action.run();
    } finally {
      unlock();
    }
  }

  <T extends @Nullable Object> T call(Supplier<T> action) {
    lock();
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
   * Runs a request that writes files under the lock. For a virtual thread, an I/O thread takes the lock and runs the
   * request. The caller still completes the delayed requests, which may need its other locks.
   *
   * @throws io.ottla.common.error.OttlaException if a stall of {@code stallMs} prevents the request from running
   */
  <T> T forWrite(long stallMs, Supplier<T> request) {
    if (!Thread.currentThread().isVirtual() || lock.isHeldByCurrentThread()) {
      lockOrReject(lock, stallMs);
      try {
        return request.get();
      } finally {
        unlock();
      }
    }
    List<Runnable> completions = new ArrayList<>();
    lockOrReject(handOff, stallMs);
    try {
      return io.writeRequest(stallMs, () -> {
        lockOrReject(lock, stallMs);
        try {
          return request.get();
        } finally {
          completions.addAll(release());
        }
      });
    } finally {
      handOff.unlock();
      completions.forEach(Runnable::run);
    }
  }

  /** Like {@link #call}, but returns {@code otherwise} if the caller becomes obsolete during a stall. */
  <T extends @Nullable Object> T callUnless(BooleanSupplier obsolete, T otherwise, Supplier<T> action) {
    while (!io.lockUnlessStalled(lock, DirectoryIo.SHORT_STALL_MS)) {
      if (obsolete.getAsBoolean()) {
        return otherwise;
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(STALLED_RETRY_MS));
    }
    try {
      return action.get();
    } finally {
      unlock();
    }
  }

  /**
   * Like {@link #forWrite}, but a virtual thread stops waiting if it becomes obsolete, so that it can release its own
   * locks. The write may still take effect. The caller must not run several writes concurrently.
   *
   * @throws io.ottla.common.error.OttlaException INDETERMINATE if the write was abandoned
   */
  <T> T forWriteUnless(BooleanSupplier obsolete, Supplier<T> request) {
    if (!Thread.currentThread().isVirtual() || lock.isHeldByCurrentThread()) {
      return call(request);
    }
    List<Runnable> completions = new ArrayList<>();
    CompletableFuture<T> write = io.start(() -> {
      lock();
      try {
        return request.get();
      } finally {
        completions.addAll(release());
      }
    });
    try {
      return DirectoryIo.joinUnless(obsolete, write).orElseThrow(() -> ErrorCode.INDETERMINATE
          .exception("the leadership ended during a write to a hung disk; the records may commit later"));
    } finally {
      if (write.isDone()) {
        completions.forEach(Runnable::run);
      } else {
        var _ = write.whenComplete((_, _) -> completions.forEach(Runnable::run));
      }
    }
  }

  private void lockOrReject(ReentrantLock wanted, long stallMs) {
    if (!io.lockUnlessStalled(wanted, stallMs)) {
      throw io.stalled();
    }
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

  /** A release wakes only the first waiter, which may lack a carrier. So a platform thread retries on a timer. */
  void lock() {
    if (Thread.currentThread().isVirtual()) {
      lock.lock();
    } else {
      lockOrReject(lock, DirectoryIo.NO_STALL_LIMIT);
    }
  }

  void unlock() {
    release().forEach(Runnable::run);
  }

  private List<Runnable> release() {
    List<Runnable> completions = lock.getHoldCount() == 1 ? waiters.takeCompletions() : List.of();
    lock.unlock();
    return completions;
  }
}
