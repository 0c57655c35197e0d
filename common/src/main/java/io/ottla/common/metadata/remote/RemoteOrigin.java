package io.ottla.common.metadata.remote;

import java.util.Objects;
import java.util.UUID;

/** A topic from which a topic was restored. The manifests of the restored topic may name its objects. */
public record RemoteOrigin(String clusterId, UUID topicId) {
  public RemoteOrigin {
    Objects.requireNonNull(clusterId, "clusterId is missing");
    Objects.requireNonNull(topicId, "topicId is missing");
  }
}
