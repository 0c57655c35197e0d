package io.ottla.broker.replica;

import java.util.List;

import io.ottla.common.metadata.LeaderRecoveryState;
import io.ottla.common.metadata.PartitionState;

/** A partition's state in the committed metadata, with its effective minimum number of in-sync replicas. */
public record PartitionView(PartitionState state, int minIsr) {
  int leader() {
    return state.leader();
  }

  int leaderEpoch() {
    return state.leaderEpoch();
  }

  int partitionEpoch() {
    return state.partitionEpoch();
  }

  List<Integer> isr() {
    return state.isr();
  }

  boolean recovering() {
    return state.leaderRecoveryState() == LeaderRecoveryState.RECOVERING;
  }

  boolean isReplica(int brokerId) {
    return state.isReplica(brokerId);
  }
}
