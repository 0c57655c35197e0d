package io.ottla.controller.control;

import io.ottla.common.metadata.LeaderRecoveryState;
import io.ottla.common.metadata.PartitionState;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Elects a partition's leader after its ISR or the set of active brokers has changed, like Kafka's
 * {@code PartitionChangeBuilder}. It also maintains the ELR: the replicas outside the ISR that still hold all committed
 * records. All methods are pure functions.
 */
final class LeaderElection {
  private LeaderElection() {
  }

  /**
   * The result of an election in one partition.
   *
   * @param state the new state; it keeps the old epochs, because applying the change increments them
   * @param newLeadership whether the leader epoch must be incremented, for example because the leader changed
   * @param unclean whether this election may lose committed records
   */
  record ElectionResult(PartitionState state, boolean newLeadership, boolean unclean) {}

  /** Returns whether an election could find a leader for a leaderless partition. A cheap pre-check for scans. */
  static boolean mayFindLeader(PartitionState leaderless, ElectionRules rules) {
    return anyActive(leaderless.isr(), rules) || (leaderless.isr().isEmpty()
        && (anyActive(leaderless.elr(), rules) || (rules.allowUnclean() && anyActive(leaderless.replicas(), rules))));
  }

  private static boolean anyActive(List<Integer> brokers, ElectionRules rules) {
    for (int at = 0; at < brokers.size(); at++) {
      if (rules.active().test(brokers.get(at))) {
        return true;
      }
    }
    return false;
  }

  /** Elects a leader, starting from the partition's current ISR. */
  static ElectionResult elect(PartitionState old, ElectionRules rules) {
    return elect(old, old.isr(), Set.of(), rules);
  }

  /**
   * Sets a partition's ISR, updates its ELR, and elects a leader.
   *
   * @param newIsr the new ISR, in any order
   * @param uncleanReplicas the replicas whose logs may lack committed records, which are also removed from the ELR
   */
  static ElectionResult elect(PartitionState old, List<Integer> newIsr, Set<Integer> uncleanReplicas,
      ElectionRules rules) {
    int minIsr = rules.minIsr(old);
    PartitionState changed = withIsr(old, inAssignmentOrder(old, newIsr), uncleanReplicas, minIsr);
    int leader = leaderFromIsr(changed, old.leader(), rules);
    if (leader != PartitionState.NO_LEADER || !changed.isr().isEmpty()) {
      return result(old, withLeader(changed, leader, changed.leaderRecoveryState()), false);
    }
    int eligible = firstActive(changed.elr(), changed, rules);
    if (eligible != PartitionState.NO_LEADER) {
      return result(old, soleMember(changed, eligible, minIsr), false);
    }
    int unclean = awaitsSurvey(changed, rules) ? PartitionState.NO_LEADER : uncleanLeader(changed, rules);
    return unclean == PartitionState.NO_LEADER
        ? result(old, changed, false)
        : result(old, withUncleanLeader(changed, unclean), true);
  }

  /**
   * Sets the ISR and updates the ELR. No record is committed while the ISR is below min ISR, so the replicas that were
   * in the ISR when it fell below that size still hold all committed records.
   */
  private static PartitionState withIsr(PartitionState old, List<Integer> isr, Set<Integer> uncleanReplicas,
      int minIsr) {
    if (isr.size() >= minIsr) {
      return state(old, isr, List.of(), PartitionState.NO_LEADER, PartitionState.NO_LEADER, old.leaderRecoveryState());
    }
    List<Integer> elr = new ArrayList<>(old.replicas().size());
    for (Integer id : old.replicas()) {
      boolean complete = (old.elr().contains(id) || old.isr().contains(id)) && !uncleanReplicas.contains(id);
      if (complete && !isr.contains(id)) {
        elr.add(id);
      }
    }
    int lastKnownLeader = isr.isEmpty() && old.hasLeader() ? old.leader() : old.lastKnownLeader();
    return state(old, isr, elr, lastKnownLeader, PartitionState.NO_LEADER, old.leaderRecoveryState());
  }

  /** Chooses a leader from the ISR. A leader that is shutting down stays leader if no other member can take over. */
  private static int leaderFromIsr(PartitionState partition, int oldLeader, ElectionRules rules) {
    boolean oldLeaderInSync = oldLeader != PartitionState.NO_LEADER && partition.isr().contains(oldLeader);
    if (oldLeaderInSync && rules.active().test(oldLeader) && !rules.avoided().degraded().test(oldLeader)) {
      return oldLeader;
    }
    int first = firstActive(partition.isr(), partition, rules);
    if (first != PartitionState.NO_LEADER) {
      return first;
    }
    return oldLeaderInSync && rules.unfenced().test(oldLeader) ? oldLeader : PartitionState.NO_LEADER;
  }

  /** Returns whether an unclean election is allowed, but must first compare the logs of several replicas. */
  static boolean awaitsSurvey(PartitionState partition, ElectionRules rules) {
    return rules.comparesLogs() && partition.isr().isEmpty() && partition.replicas().size() > 1
        && !anyActive(partition.elr(), rules) && uncleanLeader(partition, rules) != PartitionState.NO_LEADER;
  }

  private static int uncleanLeader(PartitionState partition, ElectionRules rules) {
    if (partition.awaitsReports()) {
      return PartitionState.NO_LEADER; // only RecoveryElection knows which log is the best
    }
    int last = partition.lastKnownLeader();
    boolean lastMayLead = rules.lastKnownLeaderMayLead() && partition.elr().isEmpty()
        && last != PartitionState.NO_LEADER && partition.isReplica(last) && rules.active().test(last);
    if (lastMayLead) {
      return last;
    }
    return rules.anyReplicaMayLead()
        ? firstActive(partition.replicas(), partition, rules)
        : PartitionState.NO_LEADER;
  }

  private static int firstActive(List<Integer> candidates, PartitionState partition, ElectionRules rules) {
    int best = PartitionState.NO_LEADER;
    int bestRank = Integer.MAX_VALUE;
    for (int replica : partition.replicas()) {
      if (candidates.contains(replica) && rules.active().test(replica)) {
        int rank = rules.avoided().rank(replica, partition);
        if (rank < bestRank) {
          best = replica;
          bestRank = rank;
        }
      }
    }
    return best;
  }

  /** Makes a replica from the ELR the leader and only ISR member, and updates the ELR for that ISR change. */
  private static PartitionState soleMember(PartitionState partition, int leader, int minIsr) {
    PartitionState alone = withIsr(partition, List.of(leader), Set.of(), minIsr);
    return withLeader(alone, leader, alone.leaderRecoveryState());
  }

  private static PartitionState withUncleanLeader(PartitionState partition, int leader) {
    return state(partition, List.of(leader), List.of(), PartitionState.NO_LEADER, leader,
        LeaderRecoveryState.RECOVERING);
  }

  private static ElectionResult result(PartitionState old, PartitionState state, boolean unclean) {
    return new ElectionResult(state, unclean || old.leader() != state.leader(), unclean);
  }

  private static PartitionState withLeader(PartitionState partition, int leader, LeaderRecoveryState recovery) {
    return state(partition, partition.isr(), partition.elr(), partition.lastKnownLeader(), leader, recovery);
  }

  private static List<Integer> inAssignmentOrder(PartitionState partition, List<Integer> isr) {
    List<Integer> ordered = new ArrayList<>(isr.size());
    for (Integer id : partition.replicas()) {
      if (isr.contains(id)) {
        ordered.add(id);
      }
    }
    return ordered;
  }

  private static PartitionState state(PartitionState old, List<Integer> isr, List<Integer> elr, int lastKnownLeader,
      int leader, LeaderRecoveryState recovery) {
    return new PartitionState(old.replicas(), isr, elr, lastKnownLeader, old.adding(), old.removing(), leader, recovery,
        old.leaderEpoch(), old.partitionEpoch(), old.directories());
  }
}
