package io.ottla.broker.group.core;

/**
 * A consumer's position in a partition.
 *
 * @param offset the offset of the next record to read
 * @param leaderEpoch the leader epoch of the last record read, or -1 if it is unknown
 */
public record Position(long offset, int leaderEpoch) {}
