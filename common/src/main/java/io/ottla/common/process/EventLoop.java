package io.ottla.common.process;

import io.ottla.common.time.MonotonicClock;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The task queue of an event loop, as in Netty. The {@link Driver} polls its sockets and then calls
 * {@link #runIteration}. The tasks of one iteration share their socket writes and disk flushes.
 *
 * <p>Tasks may do file I/O, so a watchdog limits an iteration to 20 to 40 ms. After that, other threads run the
 * remaining tasks and the driver replaces the blocked thread. The loop then rejects tasks until that thread has
 * returned and a back-off has elapsed. Thread-safe.
 */
public final class EventLoop {
  /** The most bytes that a task may process. */
  public static final int MAX_BYTES = 64 * 1024;
  /** The most tasks that may wait for an iteration, and the most partitions that a task may process. */
  public static final int MAX_TASKS = 64;
  /**
   * The default {@link #workers}. It prefers platform threads, which do not wait behind client requests for a carrier.
   * A stall can hand over many tasks at once, so the pool is bounded and overflows to virtual threads.
   */
  public static final Executor WORKERS = new ThreadPoolExecutor(0,
      Math.max(32, 4 * Runtime.getRuntime().availableProcessors()), 1, TimeUnit.MINUTES, new SynchronousQueue<>(),
      NodeThreads.daemons("ottla-stream-worker"), (task, _) -> NodeThreads.startVirtual("internal-stream", task));
  /** Rejects every task. */
  public static final EventLoop NONE = new EventLoop(() -> 0, new Driver() {});

  private static final Logger LOG = LoggerFactory.getLogger(EventLoop.class);
  private static final long STALL_MS = 20;
  /** After a stall, the loop rejects tasks for this multiple of the stalled iteration's duration. */
  private static final int BACKOFF_FACTOR = 10;
  private static final long MAX_BACKOFF_MS = 10_000;
  /** The postponed actions of a thread that is {@link #coalescing}. */
  private static final ScopedValue<SequencedSet<Runnable>> POSTPONED = ScopedValue.newInstance();

  static {
    NONE.close();
  }

  /** The phases of an iteration. They repeat in this order until no task is left. */
  public enum Phase {
    /** Appends and reads. */
    TASK,
    /** Socket writes and thread wake-ups. They precede the disk flush, so leader and followers flush in parallel. */
    WRITE,
    /** Disk flushes and the tasks that must follow them. */
    FLUSH
  }

  /** Supplies a loop's threads and timer. No method may block. The defaults suit a manually driven loop. */
  public interface Driver {
    /** Wakes up the loop's thread, or makes its next wait return immediately. */
    default void wakeUp() {
    }

    /** Starts a new thread for the loop, because the current one is blocked. */
    default void replaceThread() {
    }

    /** Runs the watchdog after a delay, on another thread. */
    default void schedule(Runnable watchdog, long delayMs) {
    }

    /** Runs a task outside the loop. */
    default void handOff(Runnable task) {
      WORKERS.execute(task);
    }
  }

  private final MonotonicClock clock;
  private final Driver driver;
  private final Queue<Runnable> offered = new ArrayDeque<>();
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final Queue<Runnable> writes = new ArrayDeque<>();
  private final Queue<Runnable> flushes = new ArrayDeque<>();
  /** The thread that runs the current iteration; null between iterations and after a stall. */
  private volatile @Nullable Thread runner;
  private long startedMs;
  private long rejectsUntilMs = Long.MIN_VALUE;
  private boolean sleeping;
  private boolean watched;
  private boolean closed;

  /** Creates a loop without starting a thread. */
  public EventLoop(MonotonicClock clock, Driver driver) {
    this.clock = clock;
    this.driver = driver;
  }

  /**
   * Queues a task for the next iteration. The task must not wait for another node, and an exception that it throws in
   * the loop ends the process. An accepted task runs exactly once, after a stall possibly on another thread.
   *
   * @return false if the caller must run the task elsewhere
   */
  public boolean offer(Runnable task) {
    boolean wasSleeping;
    synchronized (this) {
      if (closed || offered.size() >= MAX_TASKS || clock.millis() < rejectsUntilMs) {
        return false;
      }
      offered.add(task);
      wasSleeping = sleeping;
      sleeping = false;
    }
    if (wasSleeping) {
      driver.wakeUp();
    }
    return true;
  }

  /** Whether the calling thread is running an iteration of this loop. */
  public boolean inEventLoop() {
    return Thread.currentThread().equals(runner);
  }

  /**
   * Adds a task to a phase of the calling thread's iteration. A write or flush that is already pending is not added
   * again.
   *
   * @return false if the calling thread is not in the loop, so that the task was not added
   */
  public boolean defer(Phase phase, Runnable task) {
    return inEventLoop() && add(phase, task);
  }

  private synchronized boolean add(Phase phase, Runnable task) {
    Queue<Runnable> queue = switch (phase) {
      case TASK -> tasks;
      case WRITE -> writes;
      case FLUSH -> flushes;
    };
    return inEventLoop() && ((phase != Phase.TASK && queue.contains(task)) || queue.add(task));
  }

  /** Like {@link #postpone}, but runs the action immediately if it cannot be postponed. */
  public void coalesce(Runnable action) {
    if (!postpone(action)) {
      action.run();
    }
  }

  /**
   * Defers an action to {@link Phase#WRITE}, or to the end of the calling thread's {@link #coalescing} work. An action
   * that is already pending is not added again.
   *
   * @return false if the calling thread is neither in the loop nor coalescing
   */
  public boolean postpone(Runnable action) {
    if (defer(Phase.WRITE, action)) {
      return true;
    }
    if (POSTPONED.isBound()) {
      POSTPONED.get().add(action);
      return true;
    }
    return false;
  }

  /**
   * Runs work that shares its socket writes and thread wake-ups, as the tasks of an iteration do. The caller must hold
   * no lock, and the work must not wait for the effect of an action that it has postponed.
   */
  public static void coalescing(Runnable work) {
    SequencedSet<Runnable> postponed = new LinkedHashSet<>();
    ScopedValue.where(POSTPONED, postponed).run(() -> {
      try {
        work.run();
      } finally {
        while (!postponed.isEmpty()) {
          runLogged(postponed.removeFirst());
        }
      }
    });
  }

  /** Returns a thread-per-task executor for tasks that are too long for the loop or that the loop has rejected. */
  public Executor workers() {
    return driver::handOff;
  }

  // ---- called by the driver

  /** Returns whether the loop's thread may wait. If so, the next {@link #offer} wakes it up. */
  public synchronized boolean maySleep() {
    sleeping = offered.isEmpty();
    return sleeping;
  }

  /** Records that the loop's thread no longer needs a wake-up. */
  public synchronized void awake() {
    sleeping = false;
  }

  /**
   * Runs the offered tasks and all tasks that they defer.
   *
   * @return false if the iteration stalled, so that the calling thread has been replaced and must exit
   */
  public boolean runIteration() {
    if (!start()) {
      return true;
    }
    boolean inTime;
    try {
      do {
        for (Runnable task = poll(tasks); task != null; task = poll(tasks)) {
          task.run();
        }
        for (Runnable write = poll(writes); write != null; write = poll(writes)) {
          runLogged(write);
        }
      } while (repeat());
    } finally {
      inTime = finish();
    }
    return inTime;
  }

  private synchronized boolean start() {
    if (offered.isEmpty()) {
      return false;
    }
    tasks.addAll(offered);
    offered.clear();
    runner = Thread.currentThread();
    startedMs = clock.millis();
    if (!watched) {
      watched = true;
      driver.schedule(this::checkStall, STALL_MS);
    }
    return true;
  }

  private synchronized @Nullable Runnable poll(Queue<Runnable> queue) {
    return queue.poll();
  }

  /**
   * Queues the pending flushes as the next pass's tasks, so that the responses that follow them also share a socket
   * write. Returns whether another pass is needed.
   */
  private synchronized boolean repeat() {
    tasks.addAll(flushes);
    flushes.clear();
    return !tasks.isEmpty();
  }

  private synchronized boolean finish() {
    if (!inEventLoop()) {
      long nowMs = clock.millis();
      rejectsUntilMs = nowMs + Math.min(MAX_BACKOFF_MS, BACKOFF_FACTOR * (nowMs - startedMs));
      return false;
    }
    runner = null;
    handOff(List.of(tasks, writes, flushes)); // these are empty unless a task has thrown
    return true;
  }

  /** Replaces the loop's thread after a stall. One timer covers many iterations, and an idle loop has no timer. */
  private synchronized void checkStall() {
    if (runner != null && clock.millis() - startedMs >= STALL_MS) {
      runner = null;
      rejectsUntilMs = Long.MAX_VALUE;
      handOff(List.of(tasks, writes, flushes, offered));
      driver.replaceThread();
    }
    watched = runner != null;
    if (watched) {
      driver.schedule(this::checkStall, STALL_MS);
    }
  }

  /** Rejects further tasks and hands the queued ones to other threads. */
  public synchronized void close() {
    closed = true;
    handOff(List.of(offered));
  }

  private void handOff(List<Queue<Runnable>> queues) {
    for (Queue<Runnable> queue : queues) {
      while (!queue.isEmpty()) {
        Runnable task = queue.remove();
        driver.handOff(() -> runLogged(task));
      }
    }
  }

  /** Runs a task and logs its failure, such as a write to a closed socket, so that other requests are unaffected. */
  private static void runLogged(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException e) {
      LOG.error("event=deferred_action_failed", e);
    }
  }
}
