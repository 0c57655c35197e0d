package io.ottla.common.wire.admin;

import io.ottla.common.wire.admin.AlterTopicConfigsRequest.Change;
import java.util.List;

/**
 * {@code POST /cluster/v1/configs}: settings of the whole cluster are stored or reset, the others stay.
 *
 * @param changes a null value goes back to what the controllers were started with
 * @param validateOnly check everything, change nothing
 */
public record AlterClusterConfigsRequest(List<Change> changes,
    boolean validateOnly) implements AdminRequest<AlterTopicConfigsResponse> {
  /** Copies the list. */
  public AlterClusterConfigsRequest {
    changes = List.copyOf(changes);
  }
}
