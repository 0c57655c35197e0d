package io.ottla.broker.stats;

import java.util.Arrays;

/**
 * A ring buffer of counters for consecutive steps of wall-clock time. A slot is cleared when a later step first uses
 * it, so the ring needs no timer. Thread-safe.
 */
final class StepCounters {
  private final long stepMs;
  private final int width;
  /** The number of the step that each slot holds. */
  private final long[] steps;
  private final long[] counts;

  /** @param width the number of counters in a step */
  StepCounters(long stepMs, int slots, int width) {
    this.stepMs = stepMs;
    this.width = width;
    this.steps = new long[slots];
    this.counts = new long[slots * width];
  }

  synchronized void add(long nowMs, int counter, long amount) {
    long step = nowMs / stepMs;
    int slot = Math.floorMod(step, steps.length);
    if (steps[slot] != step) {
      steps[slot] = step;
      Arrays.fill(counts, slot * width, (slot + 1) * width, 0);
    }
    counts[slot * width + counter] += amount;
  }

  /** Returns the counters of the step that contains this time. */
  synchronized long[] at(long timeMs) {
    long step = timeMs / stepMs;
    int slot = Math.floorMod(step, steps.length);
    return steps[slot] == step ? Arrays.copyOfRange(counts, slot * width, (slot + 1) * width) : new long[width];
  }
}
