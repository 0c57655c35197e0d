package io.ottla.broker.log.producer;

/** The metadata that a log retains for one batch of an idempotent producer. */
public record ProducerBatch(int firstSequence, int lastSequence, long firstOffset, long lastOffset) {
  /** The offset of a batch or marker that is only a fence; see {@link ProducerEntry#forLog}. */
  static final long NO_OFFSET = -1;

  /** Returns whether this is only the sequence before the next expected one, and no batch in the log. */
  public boolean isFence() {
    return firstOffset == NO_OFFSET;
  }
}
