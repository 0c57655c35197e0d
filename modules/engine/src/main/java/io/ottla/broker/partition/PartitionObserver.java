package io.ottla.broker.partition;

import io.ottla.broker.replica.port.ReplicaAlarms;

/**
 * Receives partition events for metrics. The methods run on the threads that do the work, possibly under a partition's
 * lock, so they must be fast and must not throw.
 */
public interface PartitionObserver {
  PartitionObserver NONE = new PartitionObserver() {};

  default void flushed(String logDir, long nanos) {
  }

  /** Called after the leader has appended a client's records. */
  default void appended(String topic, long records, int bytes) {
  }

  /** Called after a coordinator has appended its state to an internal topic. */
  default void stateAppended(String topic, long records, int bytes) {
  }

  /**
   * Called when a client's batch completes, with the time taken by the local append and the time from then until the
   * batch was acknowledged or failed.
   */
  default void acknowledged(long appendNanos, long acksNanos) {
  }

  /** Called after a replica has read records for a client, with the duration of the read. */
  default void read(String topic, int bytes, long nanos) {
  }

  /** Called in addition to {@link #read} if the replica is a follower. */
  default void readFromFollower(int bytes) {
  }

  /** Called when the leader sends a consumer to a follower. */
  default void redirected() {
  }

  /** Called when the ISR size of a partition that this broker leads has changed. */
  default void isrChanged(int before, int after) {
  }

  /** Called when a replica detects an anomaly that cannot occur in correct operation. */
  default void alarm(ReplicaAlarms.Kind kind) {
  }

  /** Called when a replica of the topic is closed on this broker. */
  default void closed(String topic) {
  }
}
