package io.ottla.broker.partition;

/** A partition number and the position at which to start reading that partition. */
public record ReadPosition(int partition, OffsetSpec from) {}
