package io.ottla.broker.records.produce;

/** The acknowledgement that a produce request waits for, as in Kafka's {@code acks} setting. */
public enum Acks {
  /** No acknowledgement. The response contains no offsets. */
  NONE(0),
  /** The leader has appended the records and, in {@code sync} mode, flushed them to disk. */
  LEADER(1),
  /** The high watermark has passed the records. In {@code sync} mode, every in-sync replica has flushed them. */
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
