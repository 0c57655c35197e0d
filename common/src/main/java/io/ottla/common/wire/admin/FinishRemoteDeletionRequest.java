package io.ottla.common.wire.admin;

import java.util.Objects;
import java.util.UUID;

/**
 * The request body of {@code POST /cluster/v1/remote/deleted}, which reports that the objects of a pending deletion are
 * gone. It changes nothing if a later generation of the topic now awaits deletion.
 */
public record FinishRemoteDeletionRequest(UUID topicId, long generation)
    implements
      RemoteRequest<AlterTopicConfigsResponse> {
  public FinishRemoteDeletionRequest {
    Objects.requireNonNull(topicId, "topicId is missing");
  }
}
