package io.ottla.common.wire.admin;

import io.ottla.common.wire.admin.UpdateFeaturesResponse.Node;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * {@code POST /cluster/v1/features}: the cluster's metadata get a higher level, or tell their level.
 *
 * @param level the level to raise to, or null to change nothing
 * @param validateOnly check everything, change nothing
 * @param controllers what the controllers support, filled in by the active one
 */
public record UpdateFeaturesRequest(@Nullable Integer level, boolean validateOnly,
    @Nullable List<Node> controllers) implements AdminRequest<UpdateFeaturesResponse> {
  /** The same, knowing the controllers. */
  public UpdateFeaturesRequest with(List<Node> known) {
    return new UpdateFeaturesRequest(level, validateOnly, known);
  }
}
