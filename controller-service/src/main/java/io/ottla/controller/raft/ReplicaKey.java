package io.ottla.controller.raft;

import java.util.Comparator;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a replica of the metadata log by its node id and by the random id that its directory received when it was
 * formatted. A wiped disk gets a new directory id, so it cannot be mistaken for the voter that voted and acknowledged
 * entries with the old directory.
 */
public record ReplicaKey(int nodeId, UUID directoryId) implements Comparable<ReplicaKey> {
  private static final Comparator<ReplicaKey> ORDER = Comparator.comparingInt(ReplicaKey::nodeId)
      .thenComparing(ReplicaKey::directoryId);

  public ReplicaKey {
    if (nodeId < 0) {
      throw new IllegalArgumentException("node id " + nodeId + " is negative");
    }
  }

  @Override
  public int compareTo(ReplicaKey other) {
    return ORDER.compare(this, other);
  }

  /** Every tick looks up voters by key, and the generated method is slow without the optimizing JIT compiler. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ReplicaKey that && nodeId == that.nodeId && directoryId.equals(that.directoryId);
  }

  @Override
  public int hashCode() {
    return 31 * nodeId + directoryId.hashCode();
  }

  @Override
  public String toString() {
    return nodeId + "/" + directoryId;
  }
}
