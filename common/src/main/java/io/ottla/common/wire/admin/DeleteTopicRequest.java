package io.ottla.common.wire.admin;

import java.util.Objects;

/** {@code POST /cluster/v1/topics/delete}. */
public record DeleteTopicRequest(String name) implements AdminRequest<DeleteTopicResponse> {
  /** A topic is always named. */
  public DeleteTopicRequest {
    Objects.requireNonNull(name, "name is missing");
  }
}
