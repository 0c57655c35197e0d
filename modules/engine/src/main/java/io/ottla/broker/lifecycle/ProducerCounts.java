package io.ottla.broker.lifecycle;

/**
 * Statistics about the idempotent producers that this broker's replicas track.
 *
 * @param remembered the number of producers, counted once for each replica that has them in memory
 * @param duplicateBatches the number of duplicate batches since the process started; each was acknowledged with the
 *     offsets of its original
 * @param evictions the number of times that a replica has moved a producer's state from memory to disk
 * @param delays the number of batches that were rejected because there was no memory for their producer
 */
public record ProducerCounts(long remembered, long duplicateBatches, long evictions, long delays,
    Idempotency idempotency) {

  /**
   * Statistics about the idempotency keys and producer sessions of this broker's replicas.
   *
   * @param oldestKeyAgeMs the age of the oldest key, or 0 if there is none
   * @param replays the batches and lookups for which this broker, as the leader, found an earlier attempt
   * @param evictions the keys and sessions that a size limit removed before they expired
   * @param rejections the batches that this broker, as the leader, rejected because their key or session did not fit
   */
  public record Idempotency(long keys, long sessions, long oldestKeyAgeMs, long replays, long evictions,
      long rejections) {}

  /** The value before the broker has started its replicas. */
  public static final ProducerCounts NONE = new ProducerCounts(0, 0, 0, 0, new Idempotency(0, 0, 0, 0, 0, 0));
}
