package io.ottla.common.wire.admin;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** {@code POST /cluster/v1/partitions/reassign}: partitions move to other brokers, or stop moving. */
public record ReassignPartitionsRequest(List<Target> targets) implements AdminRequest<ReassignPartitionsResponse> {
  /** Copies the list. */
  public ReassignPartitionsRequest {
    targets = List.copyOf(targets);
  }

  /**
   * What one partition is to become.
   *
   * @param replicas brokers that are to hold it, the preferred leader first; null to cancel what is under way
   */
  public record Target(String topic, int partition, @Nullable List<Integer> replicas) {
    /** Copies the list. */
    public Target {
      Objects.requireNonNull(topic, "topic is missing");
      replicas = replicas == null ? null : List.copyOf(replicas);
    }
  }
}
