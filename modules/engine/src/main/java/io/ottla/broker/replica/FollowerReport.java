package io.ottla.broker.replica;

/**
 * The progress that a follower reports for the pushes of one partition. See {@link FollowerFetch} for the fields.
 *
 * @param fetchSeq the {@code requestSeq} of the fetch that started the pushes
 */
public record FollowerReport(int brokerId, long brokerEpoch, long fetchSeq, long durableOffset, long logStartOffset) {}
