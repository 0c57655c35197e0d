package io.ottla.common.wire;

/** The internal listener address of the last known active controller, and the Raft term in which it leads. */
public record LeaderAddress(int nodeId, long term, String host, int port) {}
