package io.ottla.broker.lifecycle;

/**
 * Statistics about the idempotent producers that this broker's replicas track.
 *
 * @param remembered the number of producers, counted once for each replica that tracks them
 * @param duplicateBatches the number of duplicate batches since the process started; each was acknowledged with the
 *     offsets of its original
 */
public record ProducerCounts(long remembered, long duplicateBatches) {
  /** The value before the broker has started its replicas. */
  public static final ProducerCounts NONE = new ProducerCounts(0, 0);
}
