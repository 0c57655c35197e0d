package io.ottla.broker.http.api.v3;

import io.ottla.common.metadata.FeatureRange;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.wire.UpdateFeaturesResponse;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A feature whose level the nodes agree on. */
public record FeatureResource(String kind, Metadata metadata, String clusterId, String name, int level,
    @Schema(
        description = "The highest level that all nodes support; 0 when some controller does not answer.") int newestLevel,
    List<Node> nodes) {
  /** What a node supports. */
  @Schema(name = "FeatureNode")
  public record Node(int nodeId, @Schema(allowableValues = {"controller", "broker"}) String role,
      @Schema(description = "Null when it does not answer.") @Nullable Integer minLevel,
      @Schema(description = "Null when it does not answer.") @Nullable Integer maxLevel){}

  static FeatureResource of(Resources at, UpdateFeaturesResponse found) {
    List<Node> nodes = found.nodes().stream().map(node -> {
      FeatureRange levels = node.levels();
      return levels == null
          ? new Node(node.id(), node.role(), null, null)
          : new Node(node.id(), node.role(), levels.min(), levels.max());
    }).toList();
    return new FeatureResource("KafkaFeature", at.metadata("/features", "/feature=" + MetadataLevel.FEATURE),
        at.clusterId(), MetadataLevel.FEATURE, found.level(), found.newest(), nodes);
  }
}
