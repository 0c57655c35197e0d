package io.ottla.controller.raft;

/**
 * The identity of a controller's directory, and the cluster and voters that it was formatted for.
 *
 * @param voters the voter set at the time of formatting, which applies until a snapshot or a log entry replaces it. If
 *     it does not include {@code self}, the controller started as an observer
 */
public record RaftIdentity(String clusterId, ReplicaKey self, VoterSet voters) {}
