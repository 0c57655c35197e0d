package io.ottla.common.wire.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.queue.QueueOwner;
import io.ottla.common.metadata.settings.ShareGroupConfigs;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest.Change;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The request body of {@code POST /cluster/v1/resources/configs}. Sets or resets only the listed settings of one group
 * or one broker.
 *
 * @param owner the client, if ACLs are enabled and the request sets a group's dead-letter topic
 */
public record AlterResourceConfigsRequest(ConfigResource.Type type, String name, List<Change> changes,
    boolean validateOnly, @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable QueueOwner owner)
    implements
      AdminRequest<AlterTopicConfigsResponse> {
  public AlterResourceConfigsRequest {
    Objects.requireNonNull(type, "type is missing");
    Objects.requireNonNull(name, "name is missing");
    changes = List.copyOf(changes);
  }

  public AlterResourceConfigsRequest(ConfigResource.Type type, String name, List<Change> changes,
      boolean validateOnly) {
    this(type, name, changes, validateOnly, null);
  }

  /** Returns the dead-letter topic that the request gives a group, or null if it sets none. */
  public @Nullable String newDeadLetterTopic() {
    return type != ConfigResource.Type.GROUP ? null
        : changes.stream().filter(change -> change.name().equals(ShareGroupConfigs.DEAD_LETTER_TOPIC.name()))
            .map(change -> Objects.requireNonNullElse(change.value(), "").strip()).filter(topic -> !topic.isEmpty())
            .findFirst().orElse(null);
  }

  /** Returns whether the request sets or resets a group's setting that is also a setting of the group's queues. */
  public boolean changesQueueSettings() {
    return type == ConfigResource.Type.GROUP && changes.stream()
        .anyMatch(change -> ShareGroupConfigs.OF_QUEUES.stream().anyMatch(key -> key.name().equals(change.name())));
  }

  /** Returns the entry for the audit log, which names the client itself. */
  @Override
  public String toString() {
    return "AlterResourceConfigsRequest[type=" + type + ", name=" + name + ", changes=" + changes + ", validateOnly="
        + validateOnly + "]";
  }
}
