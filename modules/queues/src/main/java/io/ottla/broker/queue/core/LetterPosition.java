package io.ottla.broker.queue.core;

/** The position of a dead letter in the dead-letter topic. */
public record LetterPosition(int partition, long offset) {}
