package io.ottla.common.wire.admin;

import io.ottla.common.metadata.FeatureRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The response to an {@link UpdateFeaturesRequest}.
 *
 * @param level the cluster's metadata level after the request
 * @param newest the highest level that all nodes support
 * @param nodes all registered nodes
 * @param metadataIndex the index of the entry that contains the change, or 0 if nothing changed
 */
public record UpdateFeaturesResponse(int level, int newest, List<Node> nodes,
    long metadataIndex) implements AdminResponse {
  /**
   * The metadata levels that one node supports.
   *
   * @param role {@code controller} or {@code broker}
   * @param levels the supported levels, or null if the node did not respond
   */
  public record Node(int id, String role, @Nullable FeatureRange levels) {}
}
