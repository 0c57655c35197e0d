package io.ottla.cluster.faults;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The clients of one feature in the fault run, and the checker of their guarantees. The run finds every implementation
 * below {@code io.ottla.cluster}, and passes a {@link WorkloadContext} to its constructor.
 */
public interface Workload extends AutoCloseable {
  /** Declares the configuration that a workload needs. */
  @Retention(RetentionPolicy.RUNTIME)
  @interface Requires {
    /** The settings of all nodes, each in the form {@code name=value}. */
    String[] settings() default {};

    /** Whether the brokers need a Kafka listener. */
    boolean kafka() default false;

    /** Whether the brokers need a bucket. Without SeaweedFS, the default run leaves the workload out. */
    boolean bucket() default false;

    /** Whether the brokers need {@link RunOptions#sourcesDir}. */
    boolean mirror() default false;

    /** Whether the workload runs only in a soak run, or if the options name it. */
    boolean soak() default false;
  }

  /** Starts the clients. Every broker knows the topics and ACLs that the constructor has created. */
  void start() throws Exception;

  /** Returns a condition that becomes true when the clients have completed new work. */
  BooleanSupplier progress();

  /** Waits for what must happen after the last fault, while the producers still run. */
  default void awaitRecovery() {
  }

  /** Waits for the consumers to catch up. The cluster has recovered, and the producers have stopped. */
  default void drain() throws Exception {
  }

  /**
   * Throws an {@link AssertionError} if a guarantee was violated. All clients have stopped.
   *
   * @return a summary of the work that was checked
   */
  String check() throws Exception;

  @Override
  default void close() {
  }

  /** Returns a condition that becomes true when the counter has grown by the given amount. */
  static BooleanSupplier growth(LongSupplier counter, long amount) {
    long goal = counter.getAsLong() + amount;
    return () -> counter.getAsLong() >= goal;
  }
}
