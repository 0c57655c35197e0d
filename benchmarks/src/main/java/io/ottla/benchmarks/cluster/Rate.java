package io.ottla.benchmarks.cluster;

import java.util.Locale;
import java.util.concurrent.Callable;

/** A number of records or operations, with the time and the brokers' CPU time that they took. */
public record Rate(long count, long nanos, long cpuNanos) {
  /** Times a load that returns its count. */
  public static Rate of(Cluster cluster, Callable<Long> load) throws Exception {
    long cpuBefore = cluster.brokerCpuNanos();
    long start = System.nanoTime();
    long count = load.call();
    return new Rate(count, System.nanoTime() - start, cluster.brokerCpuNanos() - cpuBefore);
  }

  /** Repeats a load until the given time has passed, and at least once. Returns the sum. */
  public static Rate repeat(double seconds, Callable<Rate> load) throws Exception {
    long deadline = Wait.deadline(seconds);
    Rate sum = load.call();
    while (System.nanoTime() < deadline) {
      Rate next = load.call();
      sum = new Rate(sum.count + next.count, sum.nanos + next.nanos, sum.cpuNanos + next.cpuNanos);
    }
    return sum;
  }

  /** Fails unless the count is the expected one. */
  public Rate expect(long expected) {
    if (count != expected) {
      throw new BenchmarkFailure(expected + " records were acknowledged, but " + count + " were consumed.");
    }
    return this;
  }

  public double perSecond() {
    return count * 1e9 / nanos;
  }

  public double cpuMicrosEach() {
    return cpuNanos / 1e3 / count;
  }

  @Override
  public String toString() {
    return String.format(Locale.ROOT, "%,.0f/s, %.1f us of the brokers' CPU time each", perSecond(), cpuMicrosEach());
  }
}
