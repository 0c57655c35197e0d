package io.ottla.common.disk;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.time.MonotonicClock;
import io.ottla.formats.Backoff;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A bulkhead for the file I/O of one log directory. A virtual thread that blocks in a file system call also blocks its
 * carrier, and all requests share a few carriers. A virtual thread therefore hands its I/O to a platform thread of the
 * directory and waits for the result. A platform thread runs its I/O itself.
 *
 * <p>The directory is <i>stalled</i> while one of its operations has made no {@linkplain #progress progress} for longer
 * than the caller is willing to wait. A stall is not a failure: it ends when the system call returns. Idle threads
 * exit, so there is nothing to close. Thread-safe.
 */
public final class DirectoryIo {
  /** How long a thread that serves several log directories waits for a blocked file operation in one directory. */
  public static final long SHORT_STALL_MS = 250;
  /**
   * How long client requests and metadata changes wait for a blocked file operation. A healthy disk can take seconds to
   * flush a full segment.
   */
  public static final long LONG_STALL_MS = 5_000;
  /** The stall limit of a caller that never gives up. */
  public static final long NO_STALL_LIMIT = Long.MAX_VALUE;
  /**
   * The maximum number of operations of one kind that virtual threads may run concurrently on this directory's threads.
   * Each kind has its own permits, so that consumers of a slow disk delay neither a write nor the single reads that
   * replicate it.
   */
  static final int MAX_HAND_OFFS = 32;
  private static final Backoff CHECKS = new Backoff(1, 20);
  private static final ThreadLocal<Runnable> PROGRESS = ThreadLocal.withInitial(() -> () -> {});

  private final String name;
  private final MonotonicClock clock;
  private final ExecutorService threads;
  private final Semaphore readRequests = new Semaphore(MAX_HAND_OFFS);
  private final Semaphore singleReads = new Semaphore(MAX_HAND_OFFS);
  /** Has more permits, because a request keeps its permit while it waits for a log that is being maintained. */
  private final Semaphore writeRequests = new Semaphore(4 * MAX_HAND_OFFS);
  private final Semaphore singleWrites = new Semaphore(MAX_HAND_OFFS);
  private final Set<Running> running = ConcurrentHashMap.newKeySet();

  @FunctionalInterface
  public interface Operation<T extends @Nullable Object> {
    T run() throws IOException;
  }

  @FunctionalInterface
  public interface Action {
    void run() throws IOException;
  }

  private final class Running {
    private volatile long sinceMs = clock.millis();
    private final boolean read;

    Running(boolean read) {
      this.read = read;
    }

    synchronized void restart() {
      sinceMs = clock.millis();
    }
  }

  private interface TimedAcquire {
    boolean within(long time, TimeUnit unit) throws InterruptedException;
  }

  /** @param name the path of the directory, for thread names and error messages */
  public DirectoryIo(String name) {
    this(name, MonotonicClock.system());
  }

  public DirectoryIo(String name, MonotonicClock clock) {
    this.clock = clock;
    this.name = name;
    this.threads = Executors.newCachedThreadPool(NodeThreads.daemons("ottla-io " + name));
  }

  // ---- single operations

  /** Runs an operation on a platform thread and waits for it, however long it takes. */
  public <T extends @Nullable Object> T call(Operation<T> operation) throws IOException {
    return execute(operation, false);
  }

  /** Like {@link #call}, for an operation without a result. */
  public void run(Action action) throws IOException {
    call(() -> {
      action.run();
      return true;
    });
  }

  /** Like {@link #call}, for an operation that only reads. */
  public <T extends @Nullable Object> T read(Operation<T> operation) throws IOException {
    return execute(operation, true);
  }

  private <T extends @Nullable Object> T execute(Operation<T> operation, boolean read) throws IOException {
    if (Thread.currentThread().isVirtual()) {
      Semaphore permits = read ? singleReads : singleWrites;
      permits.acquireUninterruptibly();
      return handOff(permits, () -> execute(operation, read));
    }
    Running current = new Running(read);
    Runnable outer = PROGRESS.get();
    PROGRESS.set(current::restart);
    running.add(current);
    try {
      return operation.run();
    } finally {
      running.remove(current);
      PROGRESS.set(outer);
    }
  }

  // ---- tasks of several operations

  /**
   * Runs all file operations of a read request as one task on a platform thread. The task must not wait for a lock
   * that a virtual thread can hold during I/O, because that thread may be waiting for the semaphore permit that the
   * task holds.
   *
   * @throws OttlaException {@link #stalled()} if the directory is stalled and all its threads are busy; the task has
   *     not run
   */
  public <T extends @Nullable Object> T request(Supplier<T> task) {
    return runTask(readRequests, LONG_STALL_MS, task);
  }

  /**
   * Like {@link #request}, for a request that writes. These requests have their own permits, so the task may wait for
   * any lock under which this method is not called.
   *
   * @param stallMs how long a file operation must have been running to count as a stall
   */
  public <T extends @Nullable Object> T writeRequest(long stallMs, Supplier<T> task) {
    return runTask(writeRequests, stallMs, task);
  }

  private <T extends @Nullable Object> T runTask(Semaphore permits, long stallMs, Supplier<T> task) {
    if (!Thread.currentThread().isVirtual()) {
      return task.get();
    }
    acquirePermit(permits, stallMs);
    try {
      return handOff(permits, task::get);
    } catch (IOException e) {
      throw new IllegalStateException("a supplier threw a checked exception", e);
    }
  }

  /**
   * Like {@link #request}, but a virtual thread stops waiting once the directory is stalled. A blocked system call
   * cannot be cancelled, so the abandoned task continues and keeps its permit.
   *
   * @param onAbandoned receives a future that completes when the abandoned task ends
   * @throws OttlaException {@link #stalled()} if the task has not run or was abandoned
   */
  public <T extends @Nullable Object> T requestOrAbandon(Supplier<T> task, Consumer<CompletableFuture<?>> onAbandoned) {
    if (!Thread.currentThread().isVirtual()) {
      return task.get();
    }
    acquirePermit(readRequests, LONG_STALL_MS);
    CountDownLatch ended = new CountDownLatch(1);
    CompletableFuture<Operation<T>> outcome = start(() -> outcomeOf(task::get));
    var _ = outcome.thenRun(() -> {
      readRequests.release();
      ended.countDown();
    });
    if (!acquire(ended::await, LONG_STALL_MS)) {
      onAbandoned.accept(outcome);
      throw stalled();
    }
    try {
      return outcome.join().run();
    } catch (IOException e) {
      throw new IllegalStateException("a supplier threw a checked exception", e);
    }
  }

  private void acquirePermit(Semaphore permits, long stallMs) {
    if (!permits.tryAcquire() && !acquire(permits::tryAcquire, stallMs)) {
      throw stalled();
    }
  }

  /** Starts a task on a platform thread, bypassing {@link #MAX_HAND_OFFS}. The caller must limit such tasks. */
  public <T> CompletableFuture<T> start(Supplier<T> task) {
    return CompletableFuture.supplyAsync(task, threads);
  }

  /** Waits uninterruptibly for a task of {@link #start}, and returns empty if the caller becomes obsolete first. */
  public static <T> Optional<T> joinUnless(BooleanSupplier obsolete, CompletableFuture<T> task) {
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return Optional.of(task.get(SHORT_STALL_MS, TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
          interrupted = true;
        } catch (TimeoutException e) {
          if (obsolete.getAsBoolean()) {
            return Optional.empty();
          }
        }
      }
    } catch (ExecutionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Runs the operation on a platform thread, waits uninterruptibly like a system call, and releases the permit. */
  private <T extends @Nullable Object> T handOff(Semaphore permits, Operation<T> operation) throws IOException {
    CompletableFuture<Operation<T>> outcome = new CompletableFuture<>();
    try {
      threads.execute(() -> outcome.complete(outcomeOf(operation)));
      return outcome.join().run();
    } finally {
      permits.release();
    }
  }

  /** Runs the operation now, and returns a new operation that replays its result or exception. */
  private static <T extends @Nullable Object> Operation<T> outcomeOf(Operation<T> operation) {
    try {
      T result = operation.run();
      return () -> result;
    } catch (IOException | RuntimeException | Error e) {
      return () -> {
        throw e;
      };
    }
  }

  // ---- stalls

  /**
   * Returns the action that restarts the stall timer of the calling thread's operation, if it has one. An operation of
   * many system calls runs the action between them, on any thread. If these calls are concurrent, a blocked call counts
   * from the end of the others.
   */
  public static Runnable progress() {
    return PROGRESS.get();
  }

  /** Restarts the stall timer of the calling thread's operation. See {@link #progress}. */
  public static void reportProgress() {
    progress().run();
  }

  /** Whether an operation has made no progress for at least {@code stallMs}. */
  public boolean isStalled(long stallMs) {
    return isStalled(stallMs, false);
  }

  /**
   * Whether a read has been running for at least {@code stallMs}. A disk whose writes or flushes are slow can often
   * still be read.
   */
  public boolean isReadStalled(long stallMs) {
    return isStalled(stallMs, true);
  }

  private boolean isStalled(long stallMs, boolean readsOnly) {
    if (running.isEmpty()) {
      return false;
    }
    long nowMs = clock.millis();
    for (Running one : running) {
      if ((one.read || !readsOnly) && nowMs - one.sinceMs >= stallMs) {
        return true;
      }
    }
    return false;
  }

  /**
   * Acquires a lock whose holder may be blocked in file I/O. Gives up and returns false once an operation in this
   * directory has been running for {@code stallMs}.
   */
  public boolean lockUnlessStalled(Lock lock, long stallMs) {
    return lock.tryLock() || acquire(lock::tryLock, stallMs);
  }

  private boolean acquire(TimedAcquire acquire, long stallMs) {
    boolean interrupted = false;
    try {
      // The first waits are short: they only have to outlast a holder that does no I/O.
      for (long waitMs = CHECKS.firstMs();; waitMs = CHECKS.nextMs(waitMs)) {
        try {
          if (acquire.within(waitMs, TimeUnit.MILLISECONDS)) {
            return true;
          }
        } catch (InterruptedException e) {
          interrupted = true;
        }
        if (isStalled(stallMs)) {
          return false;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Returns the retriable error for a request that is rejected because a file operation is blocked. */
  public OttlaException stalled() {
    return new OttlaException(ErrorCode.LEADER_NOT_AVAILABLE, "The leader's log directory " + name
        + " has not completed a file operation within " + LONG_STALL_MS
        + " ms. Retry the request, and check the disk.");
  }
}
