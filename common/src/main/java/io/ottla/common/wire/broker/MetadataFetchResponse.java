package io.ottla.common.wire.broker;

import io.ottla.common.metadata.EntryId;
import io.ottla.common.wire.LeaderAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The response to {@code GET /cluster/v1/metadata?fromIndex=&maxBytes=&maxWaitMs=}. It contains only committed entries,
 * with consecutive indexes. If {@code fromIndex} is below the log start, it contains no entries, and the broker must
 * first fetch a snapshot ({@link MetadataSnapshotCall}).
 *
 * @param logStartIndex the first index that can be fetched
 * @param leader the active controller, if known
 * @param previous the entry before {@code fromIndex}, or null if it is not committed here or a snapshot hides it
 */
public record MetadataFetchResponse(String clusterId, long term, long commitIndex, long logStartIndex,
    @Nullable LeaderAddress leader, List<Entry> entries, @Nullable EntryId previous) {
  /**
   * One committed metadata log entry, which the broker applies atomically.
   *
   * @param records a JSON array of metadata records; empty for Raft control entries
   */
  public record Entry(long index, long term, JsonNode records) {}
}
