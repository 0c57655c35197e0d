package io.ottla.controller.raft;

/**
 * Thrown when a Raft invariant is violated, which indicates a bug in this node or a peer, or lost data on disk. The
 * node reports the error and stops immediately.
 */
public final class RaftInvariantException extends IllegalStateException {
  public RaftInvariantException(String message) {
    super(message);
  }
}
