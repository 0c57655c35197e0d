package io.ottla.broker.http.api.admin.topics;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.ottla.broker.http.api.JsonErrors;
import io.ottla.broker.http.api.admin.configs.ConfigRequests;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.swagger.v3.oas.annotations.media.Schema;
import jakarta.validation.Valid;
import jakarta.validation.constraints.AssertTrue;
import jakarta.validation.constraints.NotNull;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.annotation.JsonDeserialize;

// @formatter:off: one component after the other, each with its annotations
/** Request bodies for topics. The controller quorum validates the values. */
public final class TopicRequests {
  private static final String CLUSTER_DEFAULT = "Null, -1 or absent for the cluster's default.";
  private static final String ASSIGNMENTS =
      "Broker ids by partition number, the preferred leader first, instead of the two counts.";
  private static final String NULL_CONFIG = "An element of 'configs' must be an object with 'name' and 'value'.";

  private TopicRequests() {
  }

  @Schema(name = "CreateTopicRequest")
  public record Create(
      @NotNull(message = "'topic_name' is missing.") @Schema(pattern = "^[a-zA-Z0-9._-]{1,249}$") String topicName,
      @Schema(description = CLUSTER_DEFAULT) @Nullable Integer partitionsCount,
      @Schema(description = CLUSTER_DEFAULT) @Nullable Integer replicationFactor,
      @Schema(description = ASSIGNMENTS)
      @Nullable Map<String, @NotNull(message = JsonErrors.NO_BROKERS) List<
          @NotNull(message = JsonErrors.NO_BROKER_ID) Integer>> replicasAssignments,
      @Nullable List<@NotNull(message = NULL_CONFIG) @Valid Config> configs,
      @Schema(description = "Only checks the request.", defaultValue = "false") @Nullable Boolean validateOnly) {

    public CreateTopicRequest toCommand() {
      SequencedMap<String, String> settings = new LinkedHashMap<>();
      for (Config config : configs == null ? List.<Config>of() : configs) {
        if (config.value == null) {
          throw new OttlaException(ErrorCode.INVALID_CONFIG, "Configuration " + config.name + " has no value.");
        }
        if (settings.put(config.name, config.value) != null) {
          throw new OttlaException(ErrorCode.INVALID_CONFIG, "Configuration " + config.name + " is specified more "
              + "than once.");
        }
      }
      return new CreateTopicRequest(topicName, count(partitionsCount), count(replicationFactor), assignments(),
          settings, Boolean.TRUE.equals(validateOnly));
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

    private static int number(String key) {
      try {
        return Integer.parseInt(key);
      } catch (NumberFormatException e) {
        throw ErrorCode.MALFORMED_BODY.exception("'" + key + "' in 'replicas_assignments' is not a partition number.");
      }
    }
  }

  @Schema(name = "PutTopicRequest")
  record Put(
      @Schema(description = CLUSTER_DEFAULT) @Nullable Integer partitionsCount,
      @Schema(description = CLUSTER_DEFAULT) @Nullable Integer replicationFactor,
      @Schema(description = ASSIGNMENTS)
      @Nullable Map<String, @NotNull(message = JsonErrors.NO_BROKERS) List<
          @NotNull(message = JsonErrors.NO_BROKER_ID) Integer>> replicasAssignments,
      @Nullable List<@NotNull(message = NULL_CONFIG) @Valid Config> configs) {
    static final Put DEFAULTS = new Put(null, null, null, null);

    CreateTopicRequest toCommand(String topic) {
      return new Create(topic, partitionsCount, replicationFactor, replicasAssignments, configs, false).toCommand();
    }
  }

  @Schema(name = "ConfigSetting")
  public record Config(
      @NotNull(message = "An element of 'configs' has no 'name'.") String name,
      @JsonDeserialize(using = ConfigRequests.SettingValue.class)
      @Schema(types = {"string", "number", "boolean"}, description = "Stored as a string.") @Nullable String value) {}

  @Schema(name = "GrowTopicRequest")
  record Grow(
      @Schema(description = "The new total number of partitions.")
      @Nullable Integer partitionsCount,
      @Schema(description = "The new number of replicas of each partition. Needs `ALTER` on the cluster.")
      @Nullable Integer replicationFactor,
      @Schema(description = "Adds the partitions although an ordered queue of the topic has unsettled records.")
      @Nullable Boolean force) {

    @JsonIgnore
    @AssertTrue(message = "'partitions_count' is missing. Specify it, 'replication_factor', or both.")
    boolean isComplete() {
      return partitionsCount != null || replicationFactor != null;
    }
  }
}
