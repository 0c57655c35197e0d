package io.ottla.broker.replica;

import java.util.UUID;

/**
 * The state that a follower reports for one partition in a fetch request.
 *
 * @param requestSeq increases with each request from the follower's process; the leader ignores the progress in older
 *     requests
 * @param incarnation the random id of the follower's log, which changes when the log is re-created
 * @param leaderEpoch the leader epoch that the follower knows
 * @param fetchOffset the follower's log end offset
 * @param lastFetchedEpoch the epoch of the follower's last record, or -1 for a new log
 * @param durableOffset the end offset of the records that the follower has flushed
 * @param logStartOffset the follower's log start offset, which is durable
 */
public record FollowerFetch(int brokerId, long brokerEpoch, long requestSeq, UUID incarnation, int leaderEpoch,
    long fetchOffset, int lastFetchedEpoch, long durableOffset, long logStartOffset) {}
