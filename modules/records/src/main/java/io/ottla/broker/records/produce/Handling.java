package io.ottla.broker.records.produce;

/** Selects the checks of a produce request that depend on the kind of client. */
public enum Handling {
  /** Like {@link #STANDARD}, but a record that retention may delete immediately fails the whole request. */
  STRICT,
  /** Accepts the records that the Kafka protocol accepts. */
  STANDARD,
  /** Also accepts any number of headers. For copies of records that a cluster has already stored. */
  LENIENT
}
