package io.ottla.cluster.kit;

import java.time.Duration;

/**
 * Reports latencies to {@code cluster-tests/latency.sh}, which compares them with their targets. Tests assert no
 * latency, because they must pass on a busy machine.
 */
public final class Latency {
  /** Whether the script runs the test, which then uses more rounds and the settings that the targets apply to. */
  public static final boolean BENCHMARK = Boolean.getBoolean("ottla.benchmark");

  private Latency() {
  }

  /** Prints a sample. The script uses the largest sample of each name. */
  public static void report(String name, long milliseconds) {
    System.out.println("[latency] " + name + " " + milliseconds);
  }

  /** Prints the time since an earlier value of {@link System#nanoTime} as a sample. */
  public static void reportSince(String name, long startNanos) {
    report(name, Duration.ofNanos(System.nanoTime() - startNanos).toMillis());
  }
}
