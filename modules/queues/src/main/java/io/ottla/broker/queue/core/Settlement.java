package io.ottla.broker.queue.core;

/**
 * What a holder does with a leased record.
 *
 * @param millis the delay of a release or the new length of a lease, or {@link #DEFAULT} for the queue's setting
 * @param reason the message for the dead letter, if the record dies
 */
public record Settlement(Action action, long millis, String reason) {
  public static final long DEFAULT = -1;
  public static final Settlement ACK = new Settlement(Action.ACK, DEFAULT, "");
  public static final Settlement RETURN = new Settlement(Action.RETURN, DEFAULT, "");

  public enum Action {
    ACK,
    RELEASE,
    EXTEND,
    REJECT,
    /** Releases a record that was never processed, so the delivery does not count. The default delay is 0. */
    RETURN;

    /** Returns whether the record can be delivered again after a delay. */
    public boolean releases() {
      return this == RELEASE || this == RETURN;
    }
  }

  /** Returns whether the record goes back to the queue, which invalidates its receipt. */
  public boolean releases() {
    return action == Action.RELEASE || action == Action.RETURN;
  }
}
