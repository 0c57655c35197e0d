package io.ottla.broker.runtime;

import io.ottla.common.metadata.MetadataImage;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The port through which a broker searches the bucket for tiering that a quorum recovery has lost. */
@FunctionalInterface
public interface BucketCheck {
  /**
   * Returns the value of {@link io.ottla.common.wire.broker.ReportLogsRequest#uploadedTopics}, or null if the bucket
   * has failed. Blocks.
   */
  @Nullable
  Map<UUID, Long> uploadedTopics(String clusterId, MetadataImage image);
}
