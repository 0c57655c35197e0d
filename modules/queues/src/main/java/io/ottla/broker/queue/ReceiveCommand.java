package io.ottla.broker.queue;

/**
 * The limits of one request for a queue's records.
 *
 * @param leaseMs the length of the leases, or 0 for the queue's setting
 */
public record ReceiveCommand(int maxRecords, int maxBytes, int leaseMs, int timeoutMs) {}
