package io.ottla.broker.partition;

import io.ottla.broker.log.cleaner.Hold;
import io.ottla.common.id.TopicIdPartition;
import java.util.Collection;
import java.util.function.Function;

/** The port through which retention and compaction learn which records are still needed. Thread-safe. */
@FunctionalInterface
public interface RetentionHolds {
  RetentionHolds NONE = _ -> _ -> Hold.NONE;

  /**
   * Queries the holds of partitions from which records are about to be removed. May block for a few seconds, so the
   * caller must hold no lock.
   *
   * @return a function that does not block. The caller applies it directly before each removal, because it also
   *     reflects the metadata changes since the query
   */
  Function<TopicIdPartition, Hold> query(Collection<TopicIdPartition> partitions);
}
