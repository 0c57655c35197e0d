package io.ottla.cli.backup;

import java.util.OptionalLong;
import java.util.function.Consumer;

/** The records that a restore gives a topic, whether they come from a directory or from a bucket. */
interface RestoredTopic {
  int partitionCount();

  boolean isEmpty();

  /** Returns the first offset of a partition in the cluster's topic. */
  default long start(int partition) {
    return 0;
  }

  /** Returns the offset in the cluster's topic that follows a partition's last restored record. */
  long end(int partition);

  /** Converts an offset of the source cluster to the offset in the cluster's topic, which by default is the same. */
  default long translate(int partition, long offset) {
    return Math.min(offset, end(partition));
  }

  /** Returns by how much the restore has lowered the offset of a partition's first record, or 0 if it has none. */
  default long shift(int partition) {
    return 0;
  }

  /** Returns the oldest timestamp that time-based retention compares with its limit. */
  OptionalLong oldestFirstTimestamp();

  /** Returns an upper bound of the largest partition's size. */
  long largestPartitionBytes();

  /** Reports the position of a group or a queue if it is beyond the end of a topic whose offsets are preserved. */
  default void reportIfLowered(String reader, int partition, long offset, Consumer<String> notices) {
    if (offset > end(partition)) {
      notices.accept("the offset of " + reader + " is lowered from " + offset + " to the restored end, "
          + end(partition));
    }
  }
}
