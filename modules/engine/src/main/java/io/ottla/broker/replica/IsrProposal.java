package io.ottla.broker.replica;

import java.util.List;

/**
 * An ISR change that a leader proposes to the controller, as in Kafka's AlterPartition request.
 *
 * @param partitionEpoch the partition epoch on which the proposal is based
 * @param newIsr the proposed members, with the leader first
 * @param recovered false while the leader is still recovering from an unclean election
 */
public record IsrProposal(int leaderEpoch, int partitionEpoch, List<Member> newIsr, boolean recovered) {
  /** A proposed ISR member, with the broker epoch from its fetch requests. */
  public record Member(int brokerId, long brokerEpoch) {}

  List<Integer> memberIds() {
    return newIsr.stream().map(Member::brokerId).toList();
  }
}
