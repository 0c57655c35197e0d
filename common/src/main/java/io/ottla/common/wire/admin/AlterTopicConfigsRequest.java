package io.ottla.common.wire.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The request body of {@code POST /cluster/v1/topics/configs}. Sets or resets only the listed topic settings.
 *
 * @param capMinIsr whether to accept any {@code min.insync.replicas} above the replication factor, as Kafka does
 */
public record AlterTopicConfigsRequest(String topic, List<Change> changes, boolean validateOnly,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean capMinIsr)
    implements
      AdminRequest<AlterTopicConfigsResponse> {
  public AlterTopicConfigsRequest {
    Objects.requireNonNull(topic, "topic is missing");
    changes = List.copyOf(changes);
  }

  public AlterTopicConfigsRequest(String topic, List<Change> changes, boolean validateOnly) {
    this(topic, changes, validateOnly, false);
  }

  /** Returns the text for the audit log, which omits how the request is validated. */
  @Override
  public String toString() {
    return "AlterTopicConfigsRequest[topic=" + topic + ", changes=" + changes + ", validateOnly=" + validateOnly + "]";
  }

  /** How a change combines its value with the current value of a setting that is a comma-separated list. */
  public enum ListOperation {
    APPEND,
    SUBTRACT
  }

  /**
   * A change to one setting. A null value resets the setting to its default.
   *
   * @param operation null to replace the value
   */
  public record Change(String name, @Nullable String value,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable ListOperation operation) {
    public Change {
      Objects.requireNonNull(name, "name is missing");
    }

    public Change(String name, @Nullable String value) {
      this(name, value, null);
    }

    /** Returns the text for the audit log, which omits an absent operation. */
    @Override
    public String toString() {
      return "Change[name=" + name + ", value=" + value + (operation == null ? "" : ", operation=" + operation) + "]";
    }
  }
}
