package io.ottla.common.wire.admin;

import io.ottla.common.wire.admin.UpdateFeaturesResponse.Node;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The request body of {@code POST /cluster/v1/features}, which raises or queries the cluster's metadata level (the
 * equivalent of Kafka's {@code metadata.version}).
 *
 * @param level the new level, or null to only query the current level
 * @param controllers the levels that each controller supports; filled in by the active controller
 */
public record UpdateFeaturesRequest(@Nullable Integer level, boolean validateOnly,
    @Nullable List<Node> controllers) implements AdminRequest<UpdateFeaturesResponse> {
  /** Returns a copy of this request with the controllers' supported levels filled in. */
  public UpdateFeaturesRequest with(List<Node> known) {
    return new UpdateFeaturesRequest(level, validateOnly, known);
  }
}
