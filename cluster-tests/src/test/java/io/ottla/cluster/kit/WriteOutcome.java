package io.ottla.cluster.kit;

/** The outcome of one attempt to produce one record, as the client observed it. */
public sealed interface WriteOutcome {
  /** The record was written at exactly this partition and offset. */
  record Acknowledged(int partition, long offset) implements WriteOutcome {}

  /** The record was not acknowledged. */
  sealed interface Unacknowledged extends WriteOutcome {
    /** Returns the error message from the server or the network. */
    String why();
  }

  /** The attempt had no effect, so the client may retry it. */
  record Refused(String why) implements Unacknowledged {}

  /** The attempt may have taken effect, or may take effect later, so the client never retries it. */
  record Unknown(String why) implements Unacknowledged {}
}
