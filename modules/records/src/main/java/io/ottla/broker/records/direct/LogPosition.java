package io.ottla.broker.records.direct;

/**
 * The result of an offset lookup.
 *
 * @param timestamp the timestamp of the record at the offset, or -1 if the lookup was not by time
 * @param leaderEpoch the leader epoch that the offset belongs to or ends, or -1 if it is unknown
 */
public record LogPosition(long offset, long timestamp, int leaderEpoch) {}
