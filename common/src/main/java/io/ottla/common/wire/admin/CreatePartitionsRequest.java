package io.ottla.common.wire.admin;

import java.util.Objects;

/**
 * The request body of {@code POST /cluster/v1/topics/partitions}, which adds partitions to the named topic.
 *
 * @param partitions the new total number of partitions
 */
public record CreatePartitionsRequest(String topic, int partitions,
    boolean validateOnly) implements AdminRequest<CreatePartitionsResponse> {
  public CreatePartitionsRequest {
    Objects.requireNonNull(topic, "topic is missing");
  }
}
