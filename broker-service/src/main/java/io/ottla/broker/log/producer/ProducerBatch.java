package io.ottla.broker.log.producer;

/**
 * The metadata that a log retains for one batch of an idempotent producer.
 *
 * @param timestamp the largest timestamp that any idempotent producer had written to the log, up to and including this
 *     batch
 */
public record ProducerBatch(int firstSequence, int lastSequence, long firstOffset, long lastOffset, long timestamp) {
  ProducerBatch later(long ms) {
    return new ProducerBatch(firstSequence, lastSequence, firstOffset, lastOffset, timestamp + ms);
  }
}
