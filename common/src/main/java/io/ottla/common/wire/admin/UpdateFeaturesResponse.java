package io.ottla.common.wire.admin;

import io.ottla.common.metadata.FeatureRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * @param level the level in force afterwards
 * @param newest the highest level that all nodes support
 * @param nodes every registered node
 * @param metadataIndex index of the entry with the change, 0 when nothing was changed
 */
public record UpdateFeaturesResponse(int level, int newest, List<Node> nodes,
    long metadataIndex) implements AdminResponse {
  /**
   * What a node supports.
   *
   * @param role {@code controller} or {@code broker}
   * @param levels its levels, or null when it does not answer
   */
  public record Node(int id, String role, @Nullable FeatureRange levels) {}
}
