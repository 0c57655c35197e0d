package io.ottla.broker.group.core;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A group's offset in one partition, as a client commits or reads it.
 *
 * @param metadata an opaque string from the client; may be empty
 * @param start whether this is a start position (see {@link CommittedOffset#isStart})
 * @param expected if set, the commit applies only if the currently committed offset equals this value; {@link #NONE}
 *     expects no committed offset
 * @param topicId if set, the commit applies only to the topic with this id
 */
public record OffsetCommit(TopicPartition partition, Position position, String metadata, boolean start,
    @Nullable Long expected, @Nullable UUID topicId) {
  /** The expected offset of a partition in which the group has not committed. */
  public static final long NONE = -1;

  public OffsetCommit(TopicPartition partition, Position position, String metadata, boolean start,
      @Nullable Long expected) {
    this(partition, position, metadata, start, expected, null);
  }

  public OffsetCommit(TopicPartition partition, Position position, String metadata, boolean start) {
    this(partition, position, metadata, start, null);
  }

  public OffsetCommit(TopicPartition partition, Position position, String metadata) {
    this(partition, position, metadata, false);
  }

  /** Returns a copy that applies only to the topic with this id. */
  public OffsetCommit inTopic(UUID id) {
    return new OffsetCommit(partition, position, metadata, start, expected, id);
  }

  /** Checks the expected offset of a conditional commit. A retry of a commit that was already applied also passes. */
  void requireExpected(@Nullable CommittedOffset stored) {
    if (offsetOf(stored) != position.offset()) {
      requireExactlyExpected(stored);
    }
  }

  private static long offsetOf(@Nullable CommittedOffset stored) {
    return stored == null || stored.isStart() ? NONE : stored.position().offset();
  }

  /** Checks the expected offset of a transaction, which must fail if another one has committed the same offset. */
  void requireExactlyExpected(@Nullable CommittedOffset stored) {
    long current = offsetOf(stored);
    if (expected != null && current != expected) {
      throw new OttlaException(ErrorCode.ILLEGAL_GROUP_STATE, "The committed offset of partition " + partition + " is "
          + current + ", but the commit expected " + expected + ". Nothing was committed. "
          + "Read the committed offsets before you retry.");
    }
  }
}
