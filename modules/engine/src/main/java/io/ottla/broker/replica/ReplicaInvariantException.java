package io.ottla.broker.replica;

/**
 * Thrown when a replication invariant is violated, which indicates a bug. The partition must stop, because continuing
 * could lose acknowledged records.
 */
public final class ReplicaInvariantException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  ReplicaInvariantException(String message) {
    super(message);
  }
}
