package io.ottla.broker.transaction.core;

/** A producer id and its epoch. */
public record Producer(long id, short epoch) {}
