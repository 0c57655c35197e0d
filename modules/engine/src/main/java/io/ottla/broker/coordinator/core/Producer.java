package io.ottla.broker.coordinator.core;

/** A producer id and its epoch. */
public record Producer(long id, short epoch) {}
