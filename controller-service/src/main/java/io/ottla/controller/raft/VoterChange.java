package io.ottla.controller.raft;

/** A change that adds or removes one voter. To replace a disk, add the new directory and then remove the old one. */
public sealed interface VoterChange {
  /** Promotes an observer that replicates from the leader to a voter. */
  record Add(Voter voter) implements VoterChange {}

  /** Removes a voter, which may continue as an observer. */
  record Remove(ReplicaKey key) implements VoterChange {}
}
