package io.ottla.broker.partition;

import io.ottla.broker.log.cleaner.Hold;
import io.ottla.common.id.TopicIdPartition;
import java.util.Collection;
import java.util.function.BooleanSupplier;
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

  /** Returns whether no record may be removed, not even by a size limit or a maximum compaction lag. */
  default boolean holdsEverything() {
    return false;
  }

  /** Returns these holds, extended to {@linkplain #holdsEverything everything} while the condition is true. */
  default RetentionHolds withEverythingWhile(BooleanSupplier condition) {
    RetentionHolds base = this;
    return new RetentionHolds() {
      @Override
      public Function<TopicIdPartition, Hold> query(Collection<TopicIdPartition> partitions) {
        return base.query(partitions);
      }

      @Override
      public boolean holdsEverything() {
        return condition.getAsBoolean() || base.holdsEverything();
      }
    };
  }
}
