package io.ottla.broker.records.direct;

/**
 * An idempotent producer for which a partition keeps state.
 *
 * @param lastTimestamp the largest timestamp that any idempotent producer had written up to this producer's last batch
 *     or marker
 * @param openOffset the first offset of the producer's open transaction, or -1
 * @param coordinatorEpoch the coordinator epoch of the producer's last transaction marker, or -1
 */
public record ActiveProducer(long id, int epoch, int lastSequence, long lastTimestamp, long openOffset,
    int coordinatorEpoch) {}
