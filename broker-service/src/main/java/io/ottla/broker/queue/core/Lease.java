package io.ottla.broker.queue.core;

/**
 * Identifies one delivery of a record.
 *
 * @param generation the queue's generation at the time of the delivery
 * @param holder a positive random number that is used for only one receive request
 */
public record Lease(int generation, int partition, long offset, long holder) {}
