package io.ottla.broker.transaction;

import io.ottla.broker.group.core.OffsetCommit;
import java.util.List;
import java.util.UUID;

/**
 * A consistent cut through the topics and the group offsets. A committed transaction either has all its markers below
 * the high watermarks and its offsets in the groups, or neither.
 */
public record BackupPoint(List<Topic> topics, List<Group> groups) {
  /** @param partitions sorted by number */
  public record Topic(String name, UUID id, List<LogEnd> partitions) {}

  /** @param open the transactions that have records below the high watermark, but are not part of the cut */
  public record LogEnd(int partition, long highWatermark, List<OpenTransaction> open) {}

  /** The transaction consists of all records of its producer from the first offset to the high watermark. */
  public record OpenTransaction(long producerId, long firstOffset) {}

  /** @param offsets the commits and start positions */
  public record Group(String name, List<OffsetCommit> offsets) {}
}
