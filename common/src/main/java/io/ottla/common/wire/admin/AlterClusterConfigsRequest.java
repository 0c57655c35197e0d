package io.ottla.common.wire.admin;

import io.ottla.common.wire.admin.AlterTopicConfigsRequest.Change;
import java.util.List;

/**
 * The request body of {@code POST /cluster/v1/configs}. Sets or resets only the listed cluster-wide settings.
 *
 * @param changes the changes; a null value resets a setting to the controllers' start-up configuration
 */
public record AlterClusterConfigsRequest(List<Change> changes,
    boolean validateOnly) implements AdminRequest<AlterTopicConfigsResponse> {
  public AlterClusterConfigsRequest {
    changes = List.copyOf(changes);
  }
}
