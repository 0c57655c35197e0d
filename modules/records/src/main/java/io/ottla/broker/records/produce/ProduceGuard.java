package io.ottla.broker.records.produce;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The client's protection against duplicate or conflicting writes. A guarded request is always acknowledged by all
 * in-sync replicas. With a session or a condition, all records must specify the same partition.
 *
 * @param identity identifies the retries of the request, or null if it has only a condition
 * @param condition the condition of the write, or null if it has only an identity
 */
public record ProduceGuard(@Nullable Identity identity, @Nullable Condition condition) {
  public ProduceGuard {
    if (identity == null && condition == null) {
      throw new IllegalArgumentException("a guard needs an identity or a condition");
    }
  }

  /** Identifies a request among the requests of one user to one topic. */
  public sealed interface Identity {}

  /** @param fingerprint a hash of everything in the request that determines its records */
  public record IdempotencyKey(String key, long fingerprint) implements Identity {}

  /** @param sequence counts the session's requests to one partition */
  public record Session(String id, long epoch, long sequence) implements Identity {}

  /**
   * A compare-and-set condition on the end of a partition.
   *
   * @param offset the offset that the first record must get
   * @param topicId the id that the topic must have, or null for any
   * @param partition the partition that the offset belongs to
   */
  public record Condition(long offset, @Nullable UUID topicId, int partition) {
    /** Returns whether the condition is about this partition. Otherwise, it cannot be met. */
    boolean names(UUID actualTopicId, int actualPartition) {
      return partition == actualPartition && (topicId == null || topicId.equals(actualTopicId));
    }
  }

  /** Returns whether the request is written as one batch, completely or not at all. */
  boolean isAtomic() {
    return condition != null || identity instanceof Session;
  }

  /** Returns whether the request can succeed on a topic that does not exist yet. */
  public boolean allowsNewTopic() {
    return condition == null || (condition.offset() == 0 && condition.topicId() == null);
  }
}
