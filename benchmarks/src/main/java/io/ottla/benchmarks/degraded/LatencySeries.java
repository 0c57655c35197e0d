package io.ottla.benchmarks.degraded;

import java.util.Arrays;

/** The latencies of records that are sent at a fixed rate, whether or not the earlier ones were acknowledged. */
final class LatencySeries {
  static final int RATE = 60;

  private final long startNanos = System.nanoTime();
  private final double[] latenciesMs;
  private boolean ended;

  LatencySeries(int seconds) {
    latenciesMs = new double[seconds * RATE];
    Arrays.fill(latenciesMs, Double.POSITIVE_INFINITY);
  }

  int records() {
    return latenciesMs.length;
  }

  long dueNanos(int number) {
    return startNanos + number * 1_000_000_000L / RATE;
  }

  synchronized void acknowledged(int number) {
    if (!ended) {
      latenciesMs[number] = (System.nanoTime() - dueNanos(number)) / 1e6;
    }
  }

  /** Ignores later acknowledgements, because the fault is about to be healed. */
  synchronized void end() {
    ended = true;
  }

  /** Returns infinity if more than 5% of the records of these seconds were not acknowledged. */
  synchronized double p95(int fromSecond, int toSecond) {
    double[] sorted = Arrays.stream(latenciesMs, fromSecond * RATE, toSecond * RATE).sorted().toArray();
    return sorted[Math.ceilDiv(sorted.length * 95, 100) - 1];
  }
}
