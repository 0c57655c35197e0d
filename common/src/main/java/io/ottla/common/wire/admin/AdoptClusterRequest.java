package io.ottla.common.wire.admin;

import java.util.Objects;

/**
 * The request body of {@code POST /cluster/v1/remote/adopt}, which confirms that the source of a restore is gone, so
 * that retention and deletion apply to its objects.
 */
public record AdoptClusterRequest(String clusterId) implements RemoteRequest<AlterTopicConfigsResponse> {
  public AdoptClusterRequest {
    Objects.requireNonNull(clusterId, "clusterId is missing");
  }
}
