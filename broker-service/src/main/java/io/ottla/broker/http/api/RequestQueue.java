package io.ottla.broker.http.api;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves only so many produces at a time; further requests wait in the order of their arrival, unread. The web server
 * keeps buffers for as many. For each request beyond them it makes new ones, and collecting those took most of an
 * overloaded broker's time. While produces hold much memory, fewer are let in. Any thread.
 */
public final class RequestQueue implements Executor {
  /** A produce that has waited for longer is refused. */
  static final long MAX_WAIT_MS = 1_000;
  /** A request that takes longer may wait for a slow client or a sick partition, and is not to keep others out. */
  static final long SLOW_MS = 100;
  /** An overloaded broker answers in bursts, with pauses of its collector between them, but none is as long. */
  static final long STALLED_MS = 500;
  /** Nobody keeps a place for longer, not even a connection that always has its next request ready. */
  static final long LONGEST_MS = 2_000;
  /** With more of the memory taken, further requests beside the slow ones would soon be refused. */
  private static final double SCARCE = 0.25;
  /**
   * With more, only {@link #FEW} requests are served at a time: large ones fill the memory before they fill the places.
   */
  private static final double FULL = 0.5;
  static final int FEW = 16;
  private static final ThreadLocal<@Nullable Request> CURRENT = new ThreadLocal<>();

  private final Executor threads;
  private final int places;
  private final LongSupplier clockMs;
  private final Executor soon;
  private final DoubleSupplier memoryTaken;
  private final Queue<Request> waiting = new ArrayDeque<>();
  /** The oldest first. */
  private final SequencedSet<Request> served = new LinkedHashSet<>();
  private final Mutes mutes = new Mutes();
  private boolean watching;
  private volatile long lastAnswerMs;

  private final class Request implements Runnable {
    private final Runnable work;
    private final long arrivedMs = clockMs.getAsLong();
    private long begunMs;
    private boolean answered;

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

    void answered() {
      answered = true;
      lastAnswerMs = clockMs.getAsLong();
    }

    Mutes.Mute mute() {
      return addMute();
    }

    void leave() {
      CURRENT.set(null);
      left(this);
    }
  }

  /**
   * @param threads run the requests, as many at a time as there are
   * @param soon runs something short after a small part of {@link #SLOW_MS}
   * @param memoryTaken the part of the memory for requests that produces hold
   */
  public RequestQueue(Executor threads, int places, LongSupplier clockMs, Executor soon,
      DoubleSupplier memoryTaken) {
    this.threads = threads;
    this.places = places;
    this.clockMs = clockMs;
    this.soon = soon;
    this.memoryTaken = memoryTaken;
    this.lastAnswerMs = clockMs.getAsLong();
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

  /**
   * The request of this thread has its answer. It keeps its place: if the next one on its connection is there already,
   * the web server serves that on the same thread, past this queue. On a busy machine most are.
   */
  static void answered() {
    Request request = CURRENT.get();
    if (request != null) {
      request.answered();
    }
  }

  /** Whether the request of this thread has waited for longer than a produce may. */
  static boolean waitedTooLong() {
    Request request = CURRENT.get();
    return request != null && !request.answered && request.begunMs - request.arrivedMs > MAX_WAIT_MS;
  }

  /**
   * For the connection of this thread's request, which {@linkplain #waitedTooLong waited too long}. It ends early when
   * nobody waits any more.
   */
  static Mutes.Mute mute() {
    return Objects.requireNonNull(CURRENT.get()).mute();
  }

  /** Requests are refused when they have waited for a second, so about as many wait as are served in one. */
  private synchronized Mutes.Mute addMute() {
    Mutes.Mute mute = mutes.add(clockMs.getAsLong(), waiting.size());
    watch();
    return mute;
  }

  private void left(Request request) {
    List<Request> next;
    synchronized (this) {
      next = takeNext(served.remove(request) ? 1 : 0);
    }
    next.forEach(threads::execute);
  }

  /** At most one more than have gone: a request takes its memory only a while after it was let in. */
  private List<Request> takeNext(int gone) {
    if (waiting.isEmpty()) {
      return List.of();
    }
    List<Request> next = new ArrayList<>(1);
    int most = Math.min(places, memoryTaken.getAsDouble() > FULL ? FEW : Math.max(FEW, served.size() + gone + 1));
    while (served.size() < most && !waiting.isEmpty()) {
      Request request = waiting.remove();
      request.begunMs = clockMs.getAsLong();
      served.add(request);
      next.add(request);
    }
    return next;
  }

  private void watch() {
    if (!watching && !(waiting.isEmpty() && mutes.isEmpty())) {
      watching = true;
      soon.execute(this::look);
    }
  }

  private void look() {
    List<Request> next;
    List<Mutes.Mute> ended;
    synchronized (this) {
      long nowMs = clockMs.getAsLong();
      next = takeNext(passSlowOnes(nowMs));
      ended = mutes.takeUntil(waiting.isEmpty() ? Long.MAX_VALUE : nowMs);
      watching = false;
      watch();
    }
    next.forEach(threads::execute);
    ended.forEach(mute -> mute.end().complete(null));
  }

  /**
   * On an overloaded broker every request is slow, but answers keep leaving. To let more in would only fill the memory,
   * and clients that are refused at once come back at once.
   *
   * @return how many have lost their places
   */
  private int passSlowOnes(long nowMs) {
    int before = served.size();
    long slowMs = memoryTaken.getAsDouble() > SCARCE && nowMs - lastAnswerMs < STALLED_MS ? LONGEST_MS : SLOW_MS;
    while (!served.isEmpty() && nowMs - served.getFirst().begunMs >= slowMs) {
      served.removeFirst();
    }
    return before - served.size();
  }
}
