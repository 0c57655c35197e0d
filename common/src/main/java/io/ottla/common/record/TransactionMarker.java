package io.ottla.common.record;

/**
 * The end of a transaction in one partition, which is stored as a control batch.
 *
 * @param coordinatorEpoch the leader epoch of the coordinator that sent the marker
 * @param serial the number of the transaction among those of its producer id, starting at 1. A producer can run many
 *     transactions in one epoch, so only this number distinguishes a delayed copy of a marker from the next marker.
 */
public record TransactionMarker(long producerId, short producerEpoch, int coordinatorEpoch, long serial,
    boolean commit) {}
