package io.ottla.broker.partition;

import io.ottla.broker.replica.port.ReplicaAlarms;

/**
 * Receives what metrics count. Called on the threads that do the work, also under a partition's lock; must be quick and
 * must not throw.
 */
public interface PartitionObserver {
  /** Counts nothing. */
  PartitionObserver NONE = new PartitionObserver() {};

  /** Records were forced. */
  default void forced(String logDir, long nanos) {
  }

  /** A client's records were appended here, by the leader. */
  default void appended(String topic, long records, int bytes) {
  }

  /**
   * A client's batch took so long to get into the log here, and then to get its acks, or word that they do not come.
   */
  default void acknowledged(long appendNanos, long acksNanos) {
  }

  /** Records leave for a client from here, the leader, which took so long to read them. */
  default void read(String topic, int bytes, long nanos) {
  }

  /** A partition led here has another number of in-sync replicas. */
  default void isrChanged(int before, int after) {
  }

  /** Something that must not happen. */
  default void alarm(ReplicaAlarms.Kind kind) {
  }

  /** A partition of the topic is here no longer. */
  default void closed(String topic) {
  }
}
