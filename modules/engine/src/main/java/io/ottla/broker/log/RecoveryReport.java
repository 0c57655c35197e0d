package io.ottla.broker.log;

import io.ottla.common.id.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/**
 * The result of recovering one log.
 *
 * @param recoveryPoint the offset below which all records were flushed before the last shutdown or crash
 * @param logEndOffset the end offset of the log's valid prefix
 * @param bytesScanned the size of the batches whose checksums were verified
 * @param bytesTruncated the size of the torn tail, no part of which was ever acknowledged as durable
 * @param indexesRebuilt the number of indexes that were rebuilt because they were missing or inconsistent
 * @param corruption the reason why acknowledged data may be missing, or null if the log is intact
 */
public record RecoveryReport(TopicIdPartition id, long recoveryPoint, long logEndOffset, long bytesScanned,
    long bytesTruncated, int indexesRebuilt, @Nullable String corruption) {
  /** Returns whether acknowledged data may be missing. If so, the broker must report this when it registers. */
  public boolean isCorrupt() {
    return corruption != null;
  }
}
