package io.ottla.broker.lifecycle;

/** The lifecycle state of a broker. States advance in declaration order, except that RUNNING can return to FENCED. */
public enum BrokerState {
  /** The broker is recovering its logs and has not contacted the controllers yet. */
  RECOVERING,
  /** The logs are recovered, and the broker is registering with the active controller. */
  REGISTERING,
  /** The broker is registered, but may not lead a partition or belong to an ISR. */
  FENCED,
  /** The broker is registered and unfenced. */
  RUNNING,
  STOPPING,
  /** The storage has failed or an invariant was violated, and the process is about to exit. */
  FAILED
}
