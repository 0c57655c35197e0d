package io.ottla.controller.raft;

import org.jspecify.annotations.Nullable;

/**
 * The state that is specific to a node's current Raft role. It is discarded on every role change, so that no state
 * leaks from one role into the next.
 */
public sealed interface RoleState permits FollowerState, PreCandidateState, CandidateState, LeaderState {
  Role role();

  /** Returns the leader of the current term, or null if it is unknown. */
  @Nullable
  ReplicaKey leader();
}
