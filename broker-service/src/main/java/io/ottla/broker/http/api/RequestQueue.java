package io.ottla.broker.http.api;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves only so many produces at a time; further requests wait in the order of their arrival, unread. The web server keeps buffers for as many. For
 * each request beyond them it makes new ones, and collecting those took most of an overloaded broker's time. Any thread.
 */
public final class RequestQueue implements Executor {
  /** A produce that has waited for longer is refused. */
  static final long MAX_WAIT_MS = 1_000;
  /** A request that takes longer waits for a slow client or a sick partition, and is not to keep others out. */
  static final long SLOW_MS = 100;
  private static final ThreadLocal<@Nullable Request> CURRENT = new ThreadLocal<>();

  private final Executor threads;
  private final int places;
  private final LongSupplier clockMs;
  private final Executor soon;
  private final Queue<Request> waiting = new ArrayDeque<>();
  /** The oldest first. */
  private final SequencedSet<Request> served = new LinkedHashSet<>();
  private boolean watching;

  private final class Request implements Runnable {
    private final Runnable work;
    private final long arrivedMs = clockMs.getAsLong();
    private long begunMs;

    Request(Runnable work) {
      this.work = work;
    }

    @Override
    public void run() {
      CURRENT.set(this);
      try {
        work.run();
      } finally {
        leave();
      }
    }

    void leave() {
      CURRENT.set(null);
      left(this);
    }
  }

  /**
   * @param threads run the requests, as many at a time as there are
   * @param soon runs something short after a small part of {@link #SLOW_MS}
   */
  public RequestQueue(Executor threads, int places, LongSupplier clockMs, Executor soon) {
    this.threads = threads;
    this.places = places;
    this.clockMs = clockMs;
    this.soon = soon;
  }

  @Override
  public void execute(Runnable work) {
    Request request = new Request(work);
    synchronized (this) {
      if (served.size() >= places || !waiting.isEmpty()) {
        waiting.add(request);
        watch();
        return;
      }
      request.begunMs = request.arrivedMs;
      served.add(request);
    }
    threads.execute(request);
  }

  /** The request of this thread keeps no other waiting from now on. */
  static void leave() {
    Request request = CURRENT.get();
    if (request != null) {
      request.leave();
    }
  }

  /** Whether the request of this thread has waited for longer than a produce may. */
  static boolean waitedTooLong() {
    Request request = CURRENT.get();
    return request != null && request.begunMs - request.arrivedMs > MAX_WAIT_MS;
  }

  private void left(Request request) {
    List<Request> next;
    synchronized (this) {
      served.remove(request);
      next = takeNext();
    }
    next.forEach(threads::execute);
  }

  private List<Request> takeNext() {
    if (waiting.isEmpty()) {
      return List.of();
    }
    List<Request> next = new ArrayList<>(1);
    while (served.size() < places && !waiting.isEmpty()) {
      Request request = waiting.remove();
      request.begunMs = clockMs.getAsLong();
      served.add(request);
      next.add(request);
    }
    return next;
  }

  private void watch() {
    if (!watching && !waiting.isEmpty()) {
      watching = true;
      soon.execute(this::passSlowOnes);
    }
  }

  private void passSlowOnes() {
    List<Request> next;
    synchronized (this) {
      long nowMs = clockMs.getAsLong();
      while (!served.isEmpty() && nowMs - served.getFirst().begunMs >= SLOW_MS) {
        served.removeFirst();
      }
      next = takeNext();
      watching = false;
      watch();
    }
    next.forEach(threads::execute);
  }
}
