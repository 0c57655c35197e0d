package io.ottla.broker.transaction;

/** A producer id and its epoch. */
public record Producer(long id, short epoch) {}
