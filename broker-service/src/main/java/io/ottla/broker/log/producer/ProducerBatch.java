package io.ottla.broker.log.producer;

/** The metadata that a log retains for one batch of an idempotent producer. */
public record ProducerBatch(int firstSequence, int lastSequence, long firstOffset, long lastOffset) {}
