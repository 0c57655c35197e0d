package io.ottla.common.wire.admin;

import java.util.Objects;

/** The request body of {@code POST /cluster/v1/topics/replicas}. */
public record RaiseReplicationFactorRequest(String topic, int replicationFactor)
    implements
      AdminRequest<AlterTopicConfigsResponse> {
  public RaiseReplicationFactorRequest {
    Objects.requireNonNull(topic, "topic is missing");
  }
}
