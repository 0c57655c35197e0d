package io.ottla.common.process;

import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates a node's threads with a fail-fast policy: an uncaught exception halts the process. This applies to bugs,
 * exhausted direct memory, and threads that the operating system cannot create. Otherwise the thread's work would stop,
 * and a partly working node would prevent other nodes from taking over. A restart may fix the failure.
 */
public final class NodeThreads {
  private static final Logger LOG = LoggerFactory.getLogger(NodeThreads.class);
  /** The exit status after a failure that a restart may fix. */
  private static final int STATUS = 2;
  private static final long JOIN_MS = 10_000;
  /** Halts the process. It does nothing in tests, where many nodes share one process. */
  private static volatile Consumer<Throwable> end = _ -> {};

  private NodeThreads() {
  }

  /** Enables the fail-fast policy. Must be called first in a node's main method. */
  public static void guardProcess() {
    guard(_ -> Runtime.getRuntime().halt(STATUS));
  }

  static void guard(Consumer<Throwable> processEnd) {
    end = processEnd;
    // Library threads, such as connection acceptors, may exit normally with an exception, so only an Error is fatal for
    // them.
    Thread.setDefaultUncaughtExceptionHandler((thread, cause) -> {
      if (cause instanceof Error) {
        onFatalError(thread, cause);
      } else {
        LOG.warn("event=thread_ended thread=\"{}\"", thread.getName(), cause);
      }
    });
  }

  private static void onFatalError(Thread thread, Throwable cause) {
    try {
      LOG.error("event=thread_lost thread=\"{}\" remedy=\"see the cause; the process will exit\"", thread.getName(),
          cause);
    } finally {
      end.accept(cause);
    }
  }

  /**
   * Returns a builder for a node thread. The thread inherits no thread-locals, because it works for the node even if a
   * client's request starts it.
   */
  private static Thread.Builder.OfPlatform ofNode(String name) {
    return Thread.ofPlatform().name(name).inheritInheritableThreadLocals(false)
        .uncaughtExceptionHandler(NodeThreads::onFatalError);
  }

  /** Returns an unstarted thread for work that runs as long as the node does. */
  public static Thread loop(String name, Runnable work) {
    return ofNode(name).unstarted(work);
  }

  /** Waits up to 10 s for a stopping thread to exit. Does not interrupt it, because it may be doing file I/O. */
  public static void join(Thread thread) {
    if (thread == Thread.currentThread()) {
      return;
    }
    try {
      thread.join(JOIN_MS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Starts a daemon thread for required work that the caller cannot wait for. */
  public static Thread start(String name, Runnable work) {
    Thread thread = loop(name, work);
    thread.setDaemon(true);
    try {
      thread.start();
    } catch (OutOfMemoryError e) {
      onFatalError(thread, e);
      throw e;
    }
    return thread;
  }

  /** Starts a virtual thread whose failure halts the process. */
  public static Thread startVirtual(String name, Runnable work) {
    return Thread.ofVirtual().name(name).uncaughtExceptionHandler(NodeThreads::onFatalError).start(work);
  }

  /** Returns a factory of daemon threads, for an executor whose tasks have no future. */
  public static ThreadFactory daemons(String name) {
    return ofNode(name).daemon().factory();
  }

  /**
   * Returns a single-threaded scheduler for short tasks. An uncaught exception in a task halts the process instead of
   * being stored in the task's future.
   */
  public static ScheduledThreadPoolExecutor timer(String name) {
    return new ScheduledThreadPoolExecutor(1, daemons(name)) {
      @Override
      protected void afterExecute(Runnable task, @Nullable Throwable thrown) {
        Throwable cause = thrown == null ? failure(task) : thrown;
        if (cause != null) {
          onFatalError(Thread.currentThread(), cause);
        }
      }
    };
  }

  private static @Nullable Throwable failure(Runnable task) {
    if (task instanceof Future<?> future && future.isDone()) {
      try {
        future.get();
      } catch (ExecutionException e) {
        return e.getCause();
      } catch (CancellationException e) {
        return null;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    return null;
  }
}
