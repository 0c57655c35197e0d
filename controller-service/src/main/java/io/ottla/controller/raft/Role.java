package io.ottla.controller.raft;

/** The Raft role of a controller. A controller that does not start Raft because of corrupt data has no role. */
public enum Role {
  /** Replicates the log without voting: a follower that is not in the effective voter set. */
  OBSERVER,
  /** Follows a leader or waits for one. */
  FOLLOWER,
  /** Runs a pre-vote to check whether it could win an election, without changing its term or vote. */
  PRE_CANDIDATE,
  /** Requests votes in a new term. */
  CANDIDATE,
  /** Leads the term, and becomes the active controller once the term's first entry is committed. */
  LEADER
}
