package io.ottla.broker.gateway.produce;

/** The acknowledgement that a produce request waits for, as in Kafka's {@code acks} setting. */
public enum Acks {
  /** No acknowledgement. The response contains no offsets. */
  NONE(0),
  /** The leader has appended the records. In {@code sync} mode, they are durable on the leader. */
  LEADER(1),
  /** The high watermark has passed the records. In {@code sync} mode, they are durable on every in-sync replica. */
  ALL(-1);

  private final int wireValue;

  Acks(int wireValue) {
    this.wireValue = wireValue;
  }

  /** Returns the value that is sent between nodes, which is the same as Kafka's. */
  public int wireValue() {
    return wireValue;
  }
}
