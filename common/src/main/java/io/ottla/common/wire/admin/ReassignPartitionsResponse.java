package io.ottla.common.wire.admin;

import io.ottla.common.error.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The response to a {@link ReassignPartitionsRequest}.
 *
 * @param answers the result for each partition, in request order
 * @param metadataIndex the index of the entry with the accepted changes, or an earlier index if no change was needed
 */
public record ReassignPartitionsResponse(List<PartitionResult> answers, long metadataIndex) implements AdminResponse {
  /** The result for one partition. {@code error} is null if the change was accepted. */
  public record PartitionResult(String topic, int partition, @Nullable ErrorCode error, @Nullable String message) {}
}
