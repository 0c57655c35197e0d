package io.ottla.broker.log.producer;

/**
 * The metadata that a log retains for one batch of an idempotent producer.
 *
 * @param firstSequence the sequence number of the first record
 * @param lastSequence the sequence number of the last record
 * @param firstOffset the offset of the first record
 * @param lastOffset the offset of the last record
 * @param timestamp the producer clock at the append: the largest timestamp that any idempotent producer had written,
 *     including this batch
 */
public record ProducerBatch(int firstSequence, int lastSequence, long firstOffset, long lastOffset, long timestamp) {
  ProducerBatch later(long ms) {
    return new ProducerBatch(firstSequence, lastSequence, firstOffset, lastOffset, timestamp + ms);
  }
}
