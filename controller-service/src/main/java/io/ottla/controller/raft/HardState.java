package io.ottla.controller.raft;

import org.jspecify.annotations.Nullable;

/**
 * Raft's persistent state, which must be durable before the node sends any message that depends on it.
 *
 * @param term the latest term seen, or 0 before the first term
 * @param votedFor the candidate that received this voter's vote in {@code term}, or null if the voter has not voted
 */
public record HardState(long term, @Nullable ReplicaKey votedFor) {
  /** The state of a newly formatted voter. */
  public static final HardState INITIAL = new HardState(0, null);

  /** Rejects a negative term, and a vote in term 0, which has no election. */
  public HardState {
    if (term < 0 || (term == 0 && votedFor != null)) {
      throw new IllegalArgumentException("invalid hard state: term=" + term + " votedFor=" + votedFor);
    }
  }
}
