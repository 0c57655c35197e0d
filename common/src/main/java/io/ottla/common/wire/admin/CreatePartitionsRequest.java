package io.ottla.common.wire.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The request body of {@code POST /cluster/v1/topics/partitions}, which adds partitions to the named topic.
 *
 * @param partitions the new total number of partitions
 * @param assignments the replicas of each new partition, or null to let the controller place them
 * @param timeMs the sender's time in milliseconds since the epoch, for the topic's history of partition counts, or null
 */
public record CreatePartitionsRequest(String topic, int partitions,
    boolean validateOnly, @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<List<Integer>> assignments,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long timeMs)
    implements
      AdminRequest<CreatePartitionsResponse> {
  public CreatePartitionsRequest {
    Objects.requireNonNull(topic, "topic is missing");
  }

  public CreatePartitionsRequest(String topic, int partitions, boolean validateOnly) {
    this(topic, partitions, validateOnly, null);
  }

  public CreatePartitionsRequest(String topic, int partitions, boolean validateOnly,
      @Nullable List<List<Integer>> assignments) {
    this(topic, partitions, validateOnly, assignments, null);
  }

  public CreatePartitionsRequest at(long nowMs) {
    return new CreatePartitionsRequest(topic, partitions, validateOnly, assignments, nowMs);
  }

  /** Returns the entry for the audit log, which omits absent assignments. */
  @Override
  public String toString() {
    return "CreatePartitionsRequest[topic=" + topic + ", partitions=" + partitions + ", validateOnly=" + validateOnly
        + (assignments == null ? "" : ", assignments=" + assignments) + "]";
  }
}
