package io.ottla.common.wire.admin;

import java.util.Objects;

/** The request body of {@code POST /cluster/v1/topics/delete}. */
public record DeleteTopicRequest(String name) implements AdminRequest<DeleteTopicResponse> {
  public DeleteTopicRequest {
    Objects.requireNonNull(name, "name is missing");
  }
}
