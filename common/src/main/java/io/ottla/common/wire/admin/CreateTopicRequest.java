package io.ottla.common.wire.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The request body of {@code POST /cluster/v1/topics}, which creates a topic.
 *
 * @param partitions the partition count; null to use the default, or if assignments are given
 * @param replicationFactor null to use the default, or if assignments are given
 * @param assignments the broker ids for each partition number, as an alternative to the two counts
 * @param topicId an id chosen by the sender to make retries safe after a lost response; null lets the controller choose
 * @param chosenAtIndex a metadata log index that had been reached before the sender chose {@code topicId}, so no entry
 *     up to this index contains that id
 * @param capMinIsr whether to accept any {@code min.insync.replicas} above the replication factor, as Kafka does
 */
public record CreateTopicRequest(String name, @Nullable Integer partitions, @Nullable Integer replicationFactor,
    @Nullable Map<Integer, List<Integer>> assignments, Map<String, String> configs, boolean validateOnly,
    @Nullable UUID topicId, long chosenAtIndex,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean capMinIsr) implements AdminRequest<CreateTopicResponse> {
  public CreateTopicRequest {
    Objects.requireNonNull(name, "name is missing");
    configs = configs == null ? Map.of() : configs;
  }

  public CreateTopicRequest(String name, @Nullable Integer partitions, @Nullable Integer replicationFactor,
      @Nullable Map<Integer, List<Integer>> assignments, Map<String, String> configs, boolean validateOnly) {
    this(name, partitions, replicationFactor, assignments, configs, validateOnly, null, 0, false);
  }

  /** Returns a copy of this request with a topic id chosen by the sender. */
  public CreateTopicRequest withId(UUID id, long atIndex) {
    return new CreateTopicRequest(name, partitions, replicationFactor, assignments, configs, validateOnly, id, atIndex,
        capMinIsr);
  }

  /** Returns the text for the audit log, which omits how the request is validated. */
  @Override
  public String toString() {
    return "CreateTopicRequest[name=" + name + ", partitions=" + partitions + ", replicationFactor=" + replicationFactor
        + ", assignments=" + assignments + ", configs=" + configs + ", validateOnly=" + validateOnly + ", topicId="
        + topicId + ", chosenAtIndex=" + chosenAtIndex + "]";
  }
}
