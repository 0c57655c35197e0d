package io.ottla.broker.group;

import io.ottla.common.id.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/** What a record of the offsets topic says. Null stands for a removal. */
sealed interface GroupEntry {
  String group();

  /** An image that has all topics of which this speaks. */
  default long metadataIndex() {
    return 0;
  }

  /** When the last member went, in milliseconds since 1970. */
  record Emptied(String group, @Nullable Long atMs) implements GroupEntry {}

  record OfMember(String group, String member, @Nullable MemberState state) implements GroupEntry {
    @Override
    public long metadataIndex() {
      return state == null ? 0 : state.metadataIndex();
    }
  }

  /** The group's place in a partition. */
  record OfOffset(String group, TopicIdPartition partition, @Nullable CommittedOffset offset) implements GroupEntry {
    @Override
    public long metadataIndex() {
      return offset == null ? 0 : offset.metadataIndex();
    }
  }
}
