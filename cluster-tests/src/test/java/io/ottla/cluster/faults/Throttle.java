package io.ottla.cluster.faults;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.function.DoubleSupplier;

/**
 * Lengthens the clients' pauses while the machine's CPUs are saturated. Otherwise a hundred client threads starve each
 * process that starts, and a restart takes minutes on a slow machine. Not thread-safe.
 */
final class Throttle {
  static final double MAX_FACTOR = 5;
  private static final long SAMPLE_NANOS = Duration.ofSeconds(1).toNanos();
  private static final double SATURATED = 0.9;
  private static final double STEP = 1.25;

  private final DoubleSupplier cpuLoad;
  private long sampledAt;
  private double factor = 1;

  /** @param cpuLoad returns the busy share of the CPUs since its previous call, or a negative value if it is unknown */
  Throttle(DoubleSupplier cpuLoad, long nowNanos) {
    this.cpuLoad = cpuLoad;
    sampledAt = nowNanos;
  }

  static Throttle ofThisMachine() {
    return new Throttle(ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class)::getCpuLoad,
        System.nanoTime());
  }

  /** Returns the factor by which a pause that starts now is lengthened. */
  double factor(long nowNanos) {
    if (nowNanos - sampledAt >= SAMPLE_NANOS) {
      sampledAt = nowNanos;
      factor = Math.clamp(cpuLoad.getAsDouble() > SATURATED ? factor * STEP : factor / STEP, 1, MAX_FACTOR);
    }
    return factor;
  }
}
