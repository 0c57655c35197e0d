package io.ottla.common.process;

import java.util.ArrayDeque;
import java.util.ArrayList;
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
 * Holds back what a thread would do after each of several steps, and does it once behind the last: a write to a socket,
 * or waking another thread. As with {@code TCP_CORK} there is a time limit, since a step may meet a slow disk or a
 * lock: after 20 to 40 ms other threads do what is held, and the steps that have not begun.
 */
public final class Cork {
  private static final Logger LOG = LoggerFactory.getLogger(Cork.class);
  private static final long SWEEP_MS = 20;
  private static final ThreadLocal<@Nullable Cork> CURRENT = new ThreadLocal<>();
  /** Corks that may keep something from others. One timer for all: nearly all end long before it. */
  private static final Queue<Cork> WATCHED = new ConcurrentLinkedQueue<>();
  private static final AtomicBoolean SWEEPING = new AtomicBoolean();
  private static final ScheduledThreadPoolExecutor TIMER = NodeThreads.timer("ottla-cork");

  private final ArrayDeque<Runnable> steps;
  private final List<Runnable> held = new ArrayList<>(4);
  /** Of a turn only: steps for when the held actions are done. */
  private final List<Runnable> last = new ArrayList<>();
  /** Null but in a turn. */
  private final @Nullable Runnable relief;
  private boolean watched;
  private boolean seen;
  private boolean released;
  private boolean tooLong;

  private Cork(List<Runnable> steps, @Nullable Runnable relief) {
    this.steps = new ArrayDeque<>(steps);
    this.relief = relief;
  }

  /**
   * Does the work on this thread, then what it has deferred, also if it fails. Inside another cork that is left to the
   * outer one.
   */
  public static void around(Runnable work) {
    if (CURRENT.get() == null) {
      new Cork(List.of(), null).run(work);
    } else {
      work.run();
    }
  }

  /**
   * Does steps that do not depend on each other, in a turn or on a thread that has no cork yet. Some may still be to
   * come on return.
   */
  public static void each(List<Runnable> steps) {
    if (isShared()) {
      steps.stream().filter(step -> !inThisTurn(step)).forEach(Cork::elsewhere);
      return;
    }
    Cork cork = new Cork(steps, null);
    Runnable first = cork.nextStep();
    if (steps.size() > 1) {
      cork.watch();
    }
    cork.run(first);
  }

  /**
   * Does one of the {@link Turns}: its steps, what they hold, its {@linkplain #endTurnWith last steps}, what these
   * hold.
   *
   * @param relief run by another thread when the time limit strikes, before this returns false
   */
  static boolean turn(List<Runnable> first, Runnable relief) {
    for (List<Runnable> steps = first; !steps.isEmpty();) {
      Cork cork = new Cork(steps, relief);
      cork.watch();
      cork.run(cork.nextStep());
      steps = cork.takeLast();
      if (cork.tookTooLong()) {
        return false;
      }
    }
    return true;
  }

  /**
   * Does it at the end of this thread's cork, once however often it is given, and on any thread; without a cork at
   * once.
   */
  public static void defer(Runnable action) {
    Cork cork = CURRENT.get();
    if (cork == null || !cork.hold(action)) {
      action.run();
    }
  }

  /** Whether others may wait for this thread to end its step. */
  public static boolean isShared() {
    return CURRENT.get() != null;
  }

  /** Whether this thread takes one of the {@link Turns}, and is within its time. */
  public static boolean isTurn() {
    Cork cork = CURRENT.get();
    return cork != null && cork.isOpenTurn();
  }

  /** Adds a step behind the others of this thread's turn; false when there is no turn. */
  public static boolean inThisTurn(Runnable step) {
    Cork cork = CURRENT.get();
    return cork != null && cork.add(step, false);
  }

  /**
   * Adds a step, once however often it is given, for when all that this thread's turn holds has left; false when there
   * is no turn.
   */
  public static boolean endTurnWith(Runnable step) {
    Cork cork = CURRENT.get();
    return cork != null && cork.add(step, true);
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

  static void elsewhere(Runnable action) {
    NodeThreads.startVirtual("ottla-uncork", () -> perform(action));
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
    return steps.poll();
  }

  private synchronized boolean isOpenTurn() {
    return relief != null && !released;
  }

  private synchronized boolean add(Runnable step, boolean asLast) {
    if (!isOpenTurn()) {
      return false;
    }
    if (!asLast) {
      steps.add(step);
    } else if (!last.contains(step)) {
      last.add(step);
    }
    return true;
  }

  private synchronized List<Runnable> takeLast() {
    List<Runnable> taken = List.copyOf(last);
    last.clear();
    return taken;
  }

  private synchronized boolean tookTooLong() {
    return tooLong;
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
    held.addAll(steps);
    steps.clear(); // they hold records, and the timer holds this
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
    if (seen && !released) {
      tooLong = true;
      if (relief != null) {
        relief.run();
      }
      release().forEach(Cork::elsewhere);
      takeLast().forEach(Cork::elsewhere);
    }
    seen = true;
    return released;
  }
}
