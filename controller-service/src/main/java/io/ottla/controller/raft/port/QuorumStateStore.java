package io.ottla.controller.raft.port;

import io.ottla.controller.raft.HardState;
import java.util.Optional;

/**
 * Stores Raft's persistent state, the term and the vote. Only the Raft thread calls it. Failures throw
 * {@link java.io.UncheckedIOException} and are fatal: after a failed {@link #store}, the store rejects further calls.
 */
public interface QuorumStateStore {
  /**
   * Returns the last stored state, or empty if none was ever stored. A corrupt file throws instead of being treated as
   * empty, because a voter that forgets its vote can vote twice.
   */
  Optional<HardState> load();

  /** Replaces the state durably and atomically. A crash during the call leaves either the old state or the new one. */
  void store(HardState state);
}
