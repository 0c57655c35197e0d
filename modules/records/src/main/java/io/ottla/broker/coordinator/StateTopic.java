package io.ottla.broker.coordinator;

import org.jspecify.annotations.Nullable;

/** The internal topic that stores a feature's state, as one broker sees it. Implementations are thread-safe. */
public interface StateTopic {
  String name();

  /** Returns the partition count, or 0 while the topic does not exist. Never blocks. */
  int partitions();

  /** Returns whether the metadata names this broker as the leader of a partition. Never blocks. */
  boolean isAssigned(int partition);

  /**
   * Returns a new handle that starts at the partition's current end, or null unless the replica and the metadata agree
   * that this broker leads it. A hung disk can block this method.
   */
  @Nullable
  StatePartition lead(int partition);
}
