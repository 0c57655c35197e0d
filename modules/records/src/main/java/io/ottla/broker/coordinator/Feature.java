package io.ottla.broker.coordinator;

import io.ottla.common.id.TopicIdPartition;

/**
 * What a feature supplies to its {@link CoordinatorRuntime}. Implementations are thread-safe.
 *
 * @param <C> the coordinator of one partition
 */
public interface Feature<C extends Coordinator> {
  /** Creates a coordinator that has not replayed its partition yet. */
  C create(StatePartition partition);

  /**
   * Returns whether the state that is in memory can grow by this many bytes without endangering the heap. All features
   * share one bound, far above the limits for clients, so the result also changes with the state of other features.
   */
  boolean canKeepLoaded(long moreBytes);

  /** Returns whether the coordinators have work without requests, so that unloaded ones must be loaded in rotation. */
  default boolean rotatesUnloaded() {
    return false;
  }

  /** Reports that this broker leads {@code count} of the topic's {@code partitions} partitions. */
  default void onLeading(int count, int partitions) {
  }

  /** Returns the time between two regular ticks. */
  default long tickMs() {
    return 100;
  }

  /** Returns the start of the names of the log events about a load, such as {@code …_loaded}. */
  default String eventPrefix() {
    return "coordinator";
  }

  /** Returns the value of the field {@code partition} in these log events. */
  default String logName(TopicIdPartition partition) {
    return Integer.toString(partition.partition());
  }
}
