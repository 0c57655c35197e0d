package io.ottla.common.wire;

/**
 * The address of the last known active controller.
 *
 * @param term the Raft term in which the controller is the leader
 * @param host the host of its internal listener
 * @param port the port of its internal listener
 */
public record LeaderAddress(int nodeId, long term, String host, int port) {}
