package io.ottla.common.wire.admin;

import java.util.Objects;

/**
 * {@code POST /cluster/v1/topics/partitions}: a topic gets more partitions.
 *
 * @param topic the topic's name
 * @param partitions how many it is to have in all
 * @param validateOnly check everything, change nothing
 */
public record CreatePartitionsRequest(String topic, int partitions,
    boolean validateOnly) implements AdminRequest<CreatePartitionsResponse> {
  /** A topic is always named. */
  public CreatePartitionsRequest {
    Objects.requireNonNull(topic, "topic is missing");
  }
}
