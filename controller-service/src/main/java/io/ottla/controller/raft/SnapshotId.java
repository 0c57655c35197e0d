package io.ottla.controller.raft;

import java.util.Comparator;

/**
 * Identifies a snapshot by the last log entry that it covers. Committed entries are identical on all nodes, so two
 * snapshots with the same id hold the same state.
 */
public record SnapshotId(long lastIndex, long lastTerm) implements Comparable<SnapshotId> {
  private static final Comparator<SnapshotId> ORDER = Comparator.comparingLong(SnapshotId::lastIndex)
      .thenComparingLong(SnapshotId::lastTerm);

  /** Requires that the snapshot covers at least one entry. */
  public SnapshotId {
    if (lastIndex < 1 || lastTerm < 1) {
      throw new IllegalArgumentException("snapshot " + lastIndex + ":" + lastTerm + ": index and term must be at "
          + "least 1");
    }
  }

  @Override
  public int compareTo(SnapshotId other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return lastIndex + ":" + lastTerm;
  }
}
