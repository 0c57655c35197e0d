package io.ottla.broker.log;

/**
 * The result of an offset lookup by timestamp.
 *
 * @param timestamp the record's timestamp, which is at or after the requested timestamp
 * @param leaderEpoch the epoch of the leader that appended the record
 */
public record OffsetAtTimestamp(long offset, long timestamp, int leaderEpoch) {}
