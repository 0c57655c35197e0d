package io.ottla.broker.gateway.direct;

/**
 * An idempotent producer for which a partition keeps state.
 *
 * @param lastTimestamp the largest timestamp that any idempotent producer had written up to this producer's last batch
 */
public record ActiveProducer(long id, int epoch, int lastSequence, long lastTimestamp) {}
