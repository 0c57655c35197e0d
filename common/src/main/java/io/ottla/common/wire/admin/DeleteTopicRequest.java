package io.ottla.common.wire.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The request body of {@code POST /cluster/v1/topics/delete}.
 *
 * @param topicId the id that the topic must have, or null for any id
 */
public record DeleteTopicRequest(String name,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable UUID topicId) implements AdminRequest<DeleteTopicResponse> {
  public DeleteTopicRequest {
    Objects.requireNonNull(name, "name is missing");
  }

  public DeleteTopicRequest(String name) {
    this(name, null);
  }

  /** Returns the entry for the audit log, which omits an absent id. */
  @Override
  public String toString() {
    return "DeleteTopicRequest[name=" + name + (topicId == null ? "" : ", topicId=" + topicId) + "]";
  }
}
