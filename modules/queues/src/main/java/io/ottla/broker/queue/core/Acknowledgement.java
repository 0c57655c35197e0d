package io.ottla.broker.queue.core;

/** A share consumer's action on the offsets from {@code first} to {@code last}, both inclusive. */
public record Acknowledgement(long first, long last, ShareAction action) {}
