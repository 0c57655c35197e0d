package io.ottla.common.wire.broker;

/**
 * A block of producer ids that belongs exclusively to the requesting broker. The controller responds only after the
 * allocation is committed.
 */
public record AllocateProducerIdsResponse(long firstProducerId, int count) {}
