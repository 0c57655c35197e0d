package io.ottla.broker.admin.monitor;

import io.ottla.common.metadata.PartitionState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The leader and the replicas of a partition according to the metadata. */
public record PartitionSummary(String topic, int partition, @Nullable Integer leader, int leaderEpoch,
    List<Integer> isr,
    List<Integer> replicas) implements ClusterEvent {
  static PartitionSummary of(String topic, int partition, PartitionState state) {
    return new PartitionSummary(topic, partition, state.hasLeader() ? state.leader() : null, state.leaderEpoch(),
        state.isr(), state.replicas());
  }
}
