package io.ottla.controller.raft;

/**
 * Identity of a controller's disk, and the voters it was formatted with.
 *
 * @param clusterId id of the cluster its disk was formatted for
 * @param self its node and disk
 * @param voters the voters when the disk was formatted: in force until a snapshot or the log says otherwise. Without
 *     {@code self} the disk began as an observer's
 */
public record RaftIdentity(String clusterId, ReplicaKey self, VoterSet voters) {}
