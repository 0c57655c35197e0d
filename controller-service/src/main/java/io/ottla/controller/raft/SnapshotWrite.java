package io.ottla.controller.raft;

import java.util.Set;

/** A snapshot operation that the storage thread executes in order with the log writes. */
public sealed interface SnapshotWrite {
  /** Writes a chunk from the leader without making it durable, and reports {@link RaftInput.SnapshotChunkStored}. */
  record Receive(SnapshotId id, long position, byte[] bytes) implements SnapshotWrite {
    @Override
    public String toString() {
      return "Receive[" + id + "@" + position + "+" + bytes.length + "]";
    }
  }

  /** Verifies a fully received snapshot, makes it durable, and reports {@link RaftInput.SnapshotReceived}. */
  record Complete(SnapshotId id, long totalBytes) implements SnapshotWrite {}

  /**
   * Deletes the snapshots that are neither among the newest nor in use.
   *
   * @param upTo the newest snapshot when the operation was created; a newer one may be in use by the time it runs
   */
  record Prune(SnapshotId upTo, Set<SnapshotId> inUse) implements SnapshotWrite {
    public Prune {
      inUse = Set.copyOf(inUse);
    }
  }
}
