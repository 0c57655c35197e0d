package io.ottla.broker.partition;

/**
 * The offsets of a leader's log at one moment.
 *
 * @param localStart the first offset on the local disk
 * @param followerStart the highest local start that a follower has reported to this leader, or 0
 */
public record LeaderOffsets(int leaderEpoch, long localStart, long highWatermark, long lastStableOffset,
    long followerStart) {}
