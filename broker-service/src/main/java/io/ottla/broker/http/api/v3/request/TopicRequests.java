package io.ottla.broker.http.api.v3.request;

import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import io.ottla.broker.http.api.FieldFault;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.wire.AlterTopicConfigsRequest.Change;
import io.ottla.common.wire.CreateTopicRequest;
import io.swagger.v3.oas.annotations.media.Schema;
import jakarta.validation.Valid;
import jakarta.validation.constraints.NotEmpty;
import jakarta.validation.constraints.NotNull;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

// @formatter:off: one component after the other, each with its annotations
/** What topics are made of, and how they change. Whether a value is acceptable is for the controller to say. */
public final class TopicRequests {
  private TopicRequests() {
  }

  /** A new topic. */
  @Schema(name = "CreateTopicRequest")
  public record Create(
      @NotNull(message = "'topic_name' is missing.") @Schema(pattern = "^[a-zA-Z0-9._-]{1,249}$") String topicName,
      @Schema(description = "Null, -1 or absent for the cluster's default.") @Nullable Integer partitionsCount,
      @Schema(description = "Null, -1 or absent for the cluster's default.") @Nullable Integer replicationFactor,
      @Schema(description = "Broker ids by partition number, the preferred leader first, instead of the two counts.")
      @Nullable Map<String, @NotNull(message = FieldFault.NO_BROKERS) List<
          @NotNull(message = FieldFault.NO_BROKER_ID) Integer>> replicasAssignments,
      @Nullable List<
          @NotNull(message = "An element of 'configs' must be an object with 'name' and 'value'.") @Valid Config> configs,
      @Schema(description = "Checks everything and creates nothing.", defaultValue = "false")
      @Nullable Boolean validateOnly) {

    /** What the controller is asked for. */
    public CreateTopicRequest toCommand() {
      SequencedMap<String, String> settings = new LinkedHashMap<>();
      for (Config config : configs == null ? List.<Config>of() : configs) {
        if (config.value == null) {
          throw new OttlaException(ErrorCode.INVALID_CONFIG, "Configuration " + config.name + " has no value.");
        }
        if (settings.put(config.name, config.value) != null) {
          throw new OttlaException(ErrorCode.INVALID_CONFIG, "Configuration " + config.name + " is given twice.");
        }
      }
      return new CreateTopicRequest(topicName, count(partitionsCount), count(replicationFactor),
          assignments(), settings, Boolean.TRUE.equals(validateOnly));
    }

    private static @Nullable Integer count(@Nullable Integer given) {
      return given != null && given == -1 ? null : given;
    }

    private @Nullable Map<Integer, List<Integer>> assignments() {
      if (replicasAssignments == null || replicasAssignments.isEmpty()) {
        return null;
      }
      Map<Integer, List<Integer>> byNumber = new TreeMap<>();
      replicasAssignments.forEach((partition, brokers) -> byNumber.put(number(partition), brokers));
      return byNumber;
    }

    private static int number(String partition) {
      try {
        return Integer.parseInt(partition);
      } catch (NumberFormatException e) {
        throw ErrorCode.MALFORMED_BODY.exception("'" + partition + "' in 'replicas_assignments' is not a partition "
            + "number.");
      }
    }
  }

  /** A setting of a new topic. */
  @Schema(name = "ConfigSetting")
  public record Config(@NotNull(message = "An element of 'configs' has no 'name'.") String name,
      @JsonDeserialize(using = SettingValue.class) @Schema(types = {"string", "number",
          "boolean"}, description = "Kept as text.") @Nullable String value){}

  /** More partitions. */
  @Schema(name = "GrowTopicRequest")
  public record Grow(
      @NotNull(message = "'partitions_count' is missing.")
      @Schema(description = "How many it is to have in all.") Integer partitionsCount) {}

  /** A new value of a setting. */
  @Schema(name = "SetConfigRequest")
  public record SetConfig(
      @NotNull(message = "'value' is missing; DELETE this path to go back to the default.")
      @JsonDeserialize(using = SettingValue.class)
      @Schema(types = {"string", "number", "boolean"}, description = "Kept as text.") String value){}

  /** Several settings at once. */
  @Schema(name = "AlterConfigsRequest")
  public record AlterConfigs(
      @NotEmpty(message = "'data' is missing or empty: there is nothing to change.", payload = Incomplete.class)
      List<@NotNull(message = "An element of 'data' must be an object with 'name' and 'value'.") @Valid ConfigChange> data,
      @Schema(description = "Checks everything and changes nothing.", defaultValue = "false")
      @Nullable Boolean validateOnly) {

    /** What the controller is asked for. */
    public List<Change> toChanges() {
      List<Change> changes = data.stream().map(ConfigChange::toCommand).toList();
      Set<String> names = new HashSet<>();
      for (Change change : changes) {
        if (!names.add(change.name())) {
          throw ErrorCode.MALFORMED_BODY.exception("Config " + change.name() + " is given twice.");
        }
      }
      return changes;
    }
  }

  /** One of several settings. */
  @Schema(name = "ConfigChange")
  public record ConfigChange(@NotNull(message = "An element of 'data' has no 'name'.") String name,
      @JsonDeserialize(using = SettingValue.class) @Schema(types = {
          "string", "number", "boolean", "null"}, description = "Kept as text.") @Nullable String value,
      @Schema(allowableValues = {"SET",
          "DELETE"}, defaultValue = "SET", description = "DELETE goes back to the default.") @Nullable String operation) {

    /** What the controller is asked for. */
    public Change toCommand() {
      return switch (operation == null ? "SET" : operation.toUpperCase(Locale.ROOT)) {
        case "SET" -> {
          if (value == null) {
            throw ErrorCode.MALFORMED_BODY.exception("Config " + name + " has no 'value'.");
          }
          yield new Change(name, value);
        }
        case "DELETE" -> new Change(name, null);
        default -> throw ErrorCode.MALFORMED_BODY.exception("'operation' of config " + name + " must be SET or "
            + "DELETE.");
      };
    }
  }
}
