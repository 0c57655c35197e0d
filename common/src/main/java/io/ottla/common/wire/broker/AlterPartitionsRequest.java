package io.ottla.common.wire.broker;

import java.util.List;
import java.util.UUID;

/** The request body of {@code POST /cluster/v1/partitions/alter}, in which a partition leader proposes ISR changes. */
public record AlterPartitionsRequest(String clusterId, int brokerId, long brokerEpoch, List<Item> partitions) {
  /**
   * The proposed ISR change for one partition.
   *
   * @param partitionEpoch the partition epoch that the proposal is based on
   * @param newIsr the proposed ISR, including the leader
   * @param recovered false while the leader is still recovering from an unclean election
   */
  public record Item(UUID topicId, int partition, int leaderEpoch, int partitionEpoch, List<IsrMember> newIsr,
      boolean recovered) {}

  /** A proposed ISR member, with the broker epoch from its fetch requests. */
  public record IsrMember(int brokerId, long brokerEpoch) {}
}
