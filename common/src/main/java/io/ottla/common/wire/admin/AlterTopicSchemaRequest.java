package io.ottla.common.wire.admin;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The request body of {@code POST /cluster/v1/topics/schema}.
 *
 * @param document a JSON Schema that the sending broker has compiled, or null to delete the topic's schema
 */
public record AlterTopicSchemaRequest(String topic,
    @Nullable String document) implements AdminRequest<AlterTopicSchemaResponse> {
  public AlterTopicSchemaRequest {
    Objects.requireNonNull(topic, "topic is missing");
  }

  /** Returns the entry for the audit log, which omits the document. */
  @Override
  public String toString() {
    return document == null ? "delete the schema of topic " + topic
        : "set the schema of topic " + topic + " (" + document.length() + " characters)";
  }
}
