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
 * How nodes start threads. One that ends by something it does not catch ends the process, be it a bug, want of direct
 * memory, or a thread that the system refuses to make: its work would stop, and a node that is half alive keeps others
 * from taking over. A restart may help.
 */
public final class NodeThreads {
  private static final Logger LOG = LoggerFactory.getLogger(NodeThreads.class);
  /** Exit status after a failure that a restart may cure. */
  private static final int STATUS = 2;
  private static final long JOIN_MS = 10_000;
  /** Does nothing in tests, where many nodes live in one process. */
  private static volatile Consumer<Throwable> end = _ -> {};

  private NodeThreads() {
  }

  /** To be called first in the main method of a node's process. */
  public static void guardProcess() {
    guard(_ -> Runtime.getRuntime().halt(STATUS));
  }

  static void guard(Consumer<Throwable> processEnd) {
    end = processEnd;
    // Threads of libraries, like those that accept connections: exceptions may be their way to end, errors are not.
    Thread.setDefaultUncaughtExceptionHandler((thread, cause) -> {
      if (cause instanceof Error) {
        ended(thread, cause);
      } else {
        LOG.warn("event=thread_ended thread=\"{}\"", thread.getName(), cause);
      }
    });
  }

  private static void ended(Thread thread, Throwable cause) {
    try {
      LOG.error("event=thread_lost thread=\"{}\" remedy=\"see the cause; the process ends\"", thread.getName(), cause);
    } finally {
      end.accept(cause);
    }
  }

  /** Whoever starts it, it works for the node and not for a client. */
  private static Thread.Builder.OfPlatform ofNode(String name) {
    return Thread.ofPlatform().name(name).inheritInheritableThreadLocals(false)
        .uncaughtExceptionHandler(NodeThreads::ended);
  }

  /** A thread that works for as long as the node lives, not started yet. */
  public static Thread loop(String name, Runnable work) {
    return ofNode(name).unstarted(work);
  }

  /** Waits for a thread that was told to end. It is not interrupted, since it may be in file I/O. */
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

  /**
   * Starts a thread for something that has to be done and that the caller cannot wait for; does not keep the process
   * alive.
   */
  public static Thread start(String name, Runnable work) {
    Thread thread = loop(name, work);
    thread.setDaemon(true);
    try {
      thread.start();
    } catch (OutOfMemoryError e) {
      ended(thread, e);
      throw e;
    }
    return thread;
  }

  /** Starts a virtual thread that others count on. */
  public static Thread startVirtual(String name, Runnable work) {
    return Thread.ofVirtual().name(name).uncaughtExceptionHandler(NodeThreads::ended).start(work);
  }

  /** Threads for an executor whose tasks have no future. */
  public static ThreadFactory daemons(String name) {
    return ofNode(name).daemon().factory();
  }

  /**
   * Runs short things at their time, on one thread. What a task does not catch is not kept in its future but ends the
   * process.
   */
  public static ScheduledThreadPoolExecutor timer(String name) {
    return new ScheduledThreadPoolExecutor(1, daemons(name)) {
      @Override
      protected void afterExecute(Runnable task, @Nullable Throwable thrown) {
        Throwable cause = thrown == null ? failure(task) : thrown;
        if (cause != null) {
          ended(Thread.currentThread(), cause);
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
