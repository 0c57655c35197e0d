package io.ottla.common.wire.admin;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * {@code POST /cluster/v1/topics/configs}: settings of a topic are stored or reset, the others stay.
 *
 * @param topic the topic's name
 * @param validateOnly check everything, change nothing
 */
public record AlterTopicConfigsRequest(String topic, List<Change> changes,
    boolean validateOnly) implements AdminRequest<AlterTopicConfigsResponse> {
  /** Copies the list. */
  public AlterTopicConfigsRequest {
    Objects.requireNonNull(topic, "topic is missing");
    changes = List.copyOf(changes);
  }

  /**
   * One change.
   *
   * @param value the new value, null to go back to the default
   */
  public record Change(String name, @Nullable String value) {
    /** A change needs a name. */
    public Change {
      Objects.requireNonNull(name, "name is missing");
    }
  }
}
