package io.ottla.common.process;

import io.ottla.common.time.MonotonicClock;
import java.util.ArrayList;
import java.util.List;

/**
 * The turns of a thread that also waits for sockets, and so must not be away for long. When a step holds it up, another
 * thread relieves it, and no steps are taken until it is back and some time more: a disk that hangs costs the others
 * one {@link Cork}'s time limit, and the turns for as long as it hangs.
 */
public final class LoopTurns implements Turns {

  /** After a turn that was held up, for so many times as long as it took. */
  private static final int REST_FACTOR = 10;
  private static final long MAX_REST_MS = 10_000;

  private final MonotonicClock clock;
  private final Runnable wake;
  private final Runnable relief;
  private List<Runnable> waiting = new ArrayList<>();
  private boolean asleep;
  private int heldUp;
  private long restsUntilMs = Long.MIN_VALUE;
  private boolean closed;

  /**
   * @param wake ends the loop's wait, or its next one
   * @param relief starts another thread for the loop
   */
  public LoopTurns(MonotonicClock clock, Runnable wake, Runnable relief) {
    this.clock = clock;
    this.wake = wake;
    this.relief = relief;
  }

  @Override
  public boolean offer(Runnable step) {
    boolean wasAsleep;
    synchronized (this) {
      if (closed || heldUp > 0 || waiting.size() >= MAX_STEPS || clock.millis() < restsUntilMs) {
        return false;
      }
      waiting.add(step);
      wasAsleep = asleep;
      asleep = false;
    }
    if (wasAsleep) {
      wake.run();
    }
    return true;
  }

  /** Whether the loop may wait; it is woken for the next step then. */
  public synchronized boolean maySleep() {
    asleep = waiting.isEmpty();
    return asleep;
  }

  /** The loop waits no longer, so nobody has to wake it. */
  public synchronized void awake() {
    asleep = false;
  }

  /**
   * Does the steps that wait, on the loop's thread. False when that was relieved meanwhile: it is the loop's thread no
   * longer.
   */
  public boolean take() {
    List<Runnable> steps = takeWaiting();
    if (steps.isEmpty()) {
      return true;
    }
    long begunMs = clock.millis();
    if (Cork.turn(steps, this::relieve)) {
      return true;
    }
    back(begunMs);
    return false;
  }

  private synchronized List<Runnable> takeWaiting() {
    if (waiting.isEmpty()) {
      return List.of();
    }
    List<Runnable> steps = waiting;
    waiting = new ArrayList<>();
    return steps;
  }

  private void relieve() {
    synchronized (this) {
      heldUp++;
    }
    giveAway();
    relief.run();
  }

  private synchronized void back(long begunMs) {
    long nowMs = clock.millis();
    heldUp--;
    restsUntilMs = nowMs + Math.min(MAX_REST_MS, REST_FACTOR * (nowMs - begunMs));
  }

  /** The loop has ended. */
  public void close() {
    synchronized (this) {
      closed = true;
    }
    giveAway();
  }

  private void giveAway() {
    takeWaiting().forEach(Cork::elsewhere);
  }
}
