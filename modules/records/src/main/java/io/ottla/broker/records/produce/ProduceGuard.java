package io.ottla.broker.records.produce;

import static io.ottla.common.record.WriteGuard.Session.NO_CHECKSUM;

import io.ottla.common.metadata.MetadataLevel;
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

  /**
   * @param sequence counts the session's requests to one partition
   * @param checksum a hash of everything in the request that determines its records, or zero for none
   */
  public record Session(String id, long epoch, long sequence, int checksum) implements Identity {
    public Session(String id, long epoch, long sequence) {
      this(id, epoch, sequence, NO_CHECKSUM);
    }

    /** Returns this session with the checksum of a fingerprint. Checksums are stored, so this must never change. */
    public Session withFingerprint(long fingerprint) {
      return new Session(id, epoch, sequence, (int) fingerprint == NO_CHECKSUM ? 1 : (int) fingerprint);
    }
  }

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

  /** Returns this guard without the parts that the markers of a metadata level do not store. */
  ProduceGuard atLevel(int level) {
    return level < MetadataLevel.RELEASE_0_5 && identity instanceof Session session
        ? new ProduceGuard(new Session(session.id(), session.epoch(), session.sequence()), condition)
        : this;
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
