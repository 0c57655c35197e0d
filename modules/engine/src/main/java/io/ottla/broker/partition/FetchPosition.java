package io.ottla.broker.partition;

/**
 * The position from which a consumer fetches one partition.
 *
 * @param maxBytes the size limit for this partition
 * @param leaderEpoch the leader epoch in the consumer's metadata, or -1
 * @param lastFetchedEpoch the leader epoch of the record before {@code offset}, or -1
 * @param isolation the same for all partitions of a fetch
 */
public record FetchPosition(String topic, int partition, long offset, int maxBytes, int leaderEpoch,
    int lastFetchedEpoch, Isolation isolation) {}
