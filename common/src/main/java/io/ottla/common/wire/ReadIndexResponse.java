package io.ottla.common.wire;

/**
 * {@code GET /raft/v1/read-index}: a node that has applied {@code index} sees everything that was acknowledged before
 * the call.
 *
 * @param term the leader's term
 * @param index the read point
 */
public record ReadIndexResponse(long term, long index) {}
