package io.ottla.broker.group.core;

import io.ottla.common.id.TopicIdPartition;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The decoded form of a record of the offsets topic. A null value is a tombstone. */
sealed interface GroupEntry {
  String group();

  /** Returns the index of a metadata image that contains all topics to which this entry refers. */
  default long metadataIndex() {
    return 0;
  }

  /** Records when the group's last member left, in milliseconds since the epoch. */
  record Emptied(String group, @Nullable Long atMs) implements GroupEntry {}

  /** The type and the rebalance state of a group that a Kafka client has joined. */
  record OfKafkaGroup(String group, @Nullable KafkaGroupState state) implements GroupEntry {}

  record OfMember(String group, String member, @Nullable MemberState state) implements GroupEntry {
    @Override
    public long metadataIndex() {
      return state == null ? 0 : state.metadataIndex();
    }
  }

  /** The group's offset in one partition. */
  record OfOffset(String group, TopicIdPartition partition, @Nullable CommittedOffset offset) implements GroupEntry {
    @Override
    public long metadataIndex() {
      return offset == null ? 0 : offset.metadataIndex();
    }

    boolean isStart() {
      return offset != null && offset.isStart();
    }
  }

  /** The offset that one producer's open transaction has staged in one partition. */
  record OfPending(String group, long producerId, TopicIdPartition partition, @Nullable PendingOffset pending)
      implements
        GroupEntry {
    @Override
    public long metadataIndex() {
      return pending == null ? 0 : pending.offset().metadataIndex();
    }

    PendingOffset value() {
      return Objects.requireNonNull(pending, "the entry is a tombstone");
    }

    OfPending tombstone() {
      return new OfPending(group, producerId, partition, null);
    }
  }
}
