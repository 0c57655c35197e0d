package io.ottla.broker.replica.port;

import io.ottla.common.metadata.PartitionState;

/** Provides the state of other brokers: their registrations in the latest applied metadata, and their connections. */
public interface BrokerStates {
  /** The epoch of a broker that is not registered. */
  long UNKNOWN_EPOCH = -1;

  /** Returns the epoch of a broker's current registration, or {@link #UNKNOWN_EPOCH}. */
  long brokerEpoch(int brokerId);

  /** Returns whether a broker is registered, unfenced and not shutting down. */
  boolean active(int brokerId);

  /** Returns whether the cluster routes around a broker because it is degraded. */
  default boolean isAvoided(int brokerId) {
    return false;
  }

  /** Returns whether a broker's replica of a partition is in a full log directory. */
  default boolean isFull(int brokerId, PartitionState state) {
    return false;
  }

  /** Returns whether a follower's fetch requests currently reach this broker, and do not decline consumers. */
  default boolean isFetching(int followerId) {
    return true;
  }

  /** Returns whether a leader currently responds to this broker's fetch requests. */
  default boolean isResponding(int leaderId) {
    return true;
  }
}
