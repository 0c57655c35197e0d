package io.ottla.common.wire.admin;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The request body of {@code POST /cluster/v1/topics/configs}. Sets or resets only the listed topic settings. */
public record AlterTopicConfigsRequest(String topic, List<Change> changes,
    boolean validateOnly) implements AdminRequest<AlterTopicConfigsResponse> {
  public AlterTopicConfigsRequest {
    Objects.requireNonNull(topic, "topic is missing");
    changes = List.copyOf(changes);
  }

  /** A change to one setting. A null value resets the setting to its default. */
  public record Change(String name, @Nullable String value) {
    public Change {
      Objects.requireNonNull(name, "name is missing");
    }
  }
}
