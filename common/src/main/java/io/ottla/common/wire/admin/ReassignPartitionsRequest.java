package io.ottla.common.wire.admin;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The request body of {@code POST /cluster/v1/partitions/reassign}, which starts or cancels reassignments. */
public record ReassignPartitionsRequest(List<Target> targets) implements AdminRequest<ReassignPartitionsResponse> {
  public ReassignPartitionsRequest {
    targets = List.copyOf(targets);
  }

  /**
   * The target assignment of one partition.
   *
   * @param replicas the target replicas, preferred leader first, or null to cancel the reassignment in progress
   */
  public record Target(String topic, int partition, @Nullable List<Integer> replicas) {
    public Target {
      Objects.requireNonNull(topic, "topic is missing");
      replicas = replicas == null ? null : List.copyOf(replicas);
    }
  }
}
