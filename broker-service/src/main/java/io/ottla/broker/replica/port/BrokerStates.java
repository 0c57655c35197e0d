package io.ottla.broker.replica.port;

/** Provides the broker registrations from the latest applied metadata. */
public interface BrokerStates {
  /** The epoch of a broker that is not registered. */
  long UNKNOWN_EPOCH = -1;

  /** Returns the epoch of a broker's current registration, or {@link #UNKNOWN_EPOCH}. */
  long brokerEpoch(int brokerId);

  /** Returns whether a broker is registered, unfenced and not shutting down. */
  boolean active(int brokerId);
}
