package io.ottla.common.wire.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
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

  /** How a change combines its value with the current value of a setting that is a comma-separated list. */
  public enum ListOperation {
    APPEND,
    SUBTRACT
  }

  /**
   * A change to one setting. A null value resets the setting to its default.
   *
   * @param operation null to replace the value; any other operation requires metadata level 3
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
