package io.ottla.broker.replica;

/** The acknowledgement state of an appended batch. */
public enum AckState {
  /** The batch is not acknowledged yet, but still can be. */
  WAITING,
  /** The batch is acknowledged at the requested acks level. */
  DONE,
  /** The committed ISR fell below the minimum size after the append. The outcome is unknown. */
  BELOW_MIN_ISR,
  /** The leader epoch in which the batch was appended has ended. The outcome is unknown. */
  LEADERSHIP_LOST
}
