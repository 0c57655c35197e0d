package io.ottla.broker.partition;

/**
 * The offsets of a leader's log at one moment.
 *
 * @param localStart the first offset on the local disk
 */
public record LeaderOffsets(int leaderEpoch, long localStart, long highWatermark, long lastStableOffset) {}
