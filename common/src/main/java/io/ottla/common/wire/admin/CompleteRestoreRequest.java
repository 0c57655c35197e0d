package io.ottla.common.wire.admin;

import java.util.Objects;

/**
 * The request body of {@code POST /cluster/v1/remote/restored}, which records that the restore of a whole cluster has
 * run to its end, so that a repeated restore does not undo later deletions.
 */
public record CompleteRestoreRequest(String clusterId) implements RemoteRequest<AlterTopicConfigsResponse> {
  public CompleteRestoreRequest {
    Objects.requireNonNull(clusterId, "clusterId is missing");
  }
}
