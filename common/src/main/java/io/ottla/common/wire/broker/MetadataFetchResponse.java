package io.ottla.common.wire.broker;

import com.fasterxml.jackson.databind.JsonNode;
import io.ottla.common.wire.LeaderAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /cluster/v1/metadata?fromIndex=&maxBytes=&maxWaitMs=}: committed entries only, every index present. For an
 * index below the log's start there are none, and the broker needs a snapshot first ({@link MetadataSnapshotCall}).
 *
 * @param logStartIndex first index that can be asked for
 * @param leader the active controller, when known
 */
public record MetadataFetchResponse(String clusterId, long term, long commitIndex, long logStartIndex,
    @Nullable LeaderAddress leader, List<Entry> entries) {
  /**
   * One committed entry; applied as a whole.
   *
   * @param records a JSON array of metadata records; empty for entries that only concern the quorum
   */
  public record Entry(long index, long term, JsonNode records) {}
}
