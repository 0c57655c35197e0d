package io.ottla.broker.gateway.produce;

/** What a produce waits for. */
public enum Acks {
  /** Nothing: the answer carries no offsets. */
  NONE(0),
  /** The leader's append; durable there in {@code sync} mode. */
  LEADER(1),
  /** The high watermark has passed the records: durable on every in-sync replica in {@code sync} mode. */
  ALL(-1);

  private final int wireValue;

  Acks(int wireValue) {
    this.wireValue = wireValue;
  }

  /** The number used between nodes, as in Kafka. */
  public int wireValue() {
    return wireValue;
  }
}
