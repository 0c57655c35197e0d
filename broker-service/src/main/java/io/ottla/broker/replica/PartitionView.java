package io.ottla.broker.replica;

import java.util.List;

import io.ottla.common.metadata.LeaderRecoveryState;
import io.ottla.common.metadata.PartitionState;

/**
 * The state of a partition according to the committed metadata.
 *
 * @param state the replicas, the ISR, the leader and the epochs
 * @param minIsr the effective minimum number of in-sync replicas
 */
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
