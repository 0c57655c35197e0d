package io.ottla.common.process;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds back what a thread would do after each of several steps, and does it once behind the last: a write to a socket, or waking another thread.
 * As with {@code TCP_CORK} there is a time limit, since a step may meet a slow disk or a lock: after 20 to 40 ms other threads do what is held, and
 * the steps that have not begun.
 */
public final class Cork {
  private static final Logger LOG = LoggerFactory.getLogger(Cork.class);
  private static final long SWEEP_MS = 20;
  private static final ThreadLocal<@Nullable Cork> CURRENT = new ThreadLocal<>();
  /** Corks that may keep something from others. One timer for all: nearly all end long before it. */
  private static final Queue<Cork> WATCHED = new ConcurrentLinkedQueue<>();
  private static final AtomicBoolean SWEEPING = new AtomicBoolean();
  private static final ScheduledThreadPoolExecutor TIMER = NodeThreads.timer("ottla-cork");

  private Iterator<Runnable> steps;
  private final List<Runnable> held = new ArrayList<>(4);
  private boolean watched;
  private boolean seen;
  private boolean released;

  private Cork(Iterator<Runnable> steps) {
    this.steps = steps;
  }

  /** Does the work on this thread, then what it has deferred, also if it fails. Inside another cork that is left to the outer one. */
  public static void around(Runnable work) {
    if (CURRENT.get() == null) {
      new Cork(Collections.emptyIterator()).run(work);
    } else {
      work.run();
    }
  }

  /** Does steps that do not depend on each other, on a thread that has no cork yet. Some may still run elsewhere on return. */
  public static void each(List<Runnable> steps) {
    Cork cork = new Cork(steps.iterator());
    Runnable first = cork.nextStep();
    if (steps.size() > 1) {
      cork.watch();
    }
    cork.run(first);
  }

  /** Does it at the end of this thread's cork, once however often it is given, and on any thread; without a cork at once. */
  public static void defer(Runnable action) {
    Cork cork = CURRENT.get();
    if (cork == null || !cork.hold(action)) {
      action.run();
    }
  }

  private void run(@Nullable Runnable first) {
    CURRENT.set(this);
    try {
      for (Runnable step = first; step != null; step = nextStep()) {
        step.run();
      }
    } finally {
      CURRENT.set(null);
      release().forEach(Cork::perform);
    }
  }

  /** One that fails must not keep the others, which are other requests', from being done. */
  private static void perform(Runnable action) {
    try {
      action.run();
    } catch (RuntimeException e) {
      LOG.error("event=deferred_action_failed", e);
    }
  }

  private synchronized @Nullable Runnable nextStep() {
    return steps.hasNext() ? steps.next() : null;
  }

  private synchronized boolean hold(Runnable action) {
    if (!released && !held.contains(action)) {
      held.add(action);
      watch();
    }
    return !released;
  }

  /** What is left to do, for the first caller. */
  private synchronized List<Runnable> release() {
    if (released) {
      return List.of();
    }
    released = true;
    steps.forEachRemaining(held::add);
    steps = Collections.emptyIterator(); // they hold records, and the timer holds this
    return held;
  }

  private synchronized void watch() {
    if (!watched) {
      watched = true;
      WATCHED.add(this);
      sweepSoon();
    }
  }

  private static void sweepSoon() {
    if (!SWEEPING.get() && !SWEEPING.getAndSet(true)) {
      TIMER.schedule(Cork::sweep, SWEEP_MS, TimeUnit.MILLISECONDS);
    }
  }

  private static void sweep() {
    WATCHED.removeIf(Cork::releaseIfOld);
    SWEEPING.set(false);
    if (!WATCHED.isEmpty()) {
      sweepSoon();
    }
  }

  private synchronized boolean releaseIfOld() {
    if (seen) {
      release().forEach(action -> NodeThreads.startVirtual("ottla-uncork", () -> perform(action)));
    }
    seen = true;
    return released;
  }
}
