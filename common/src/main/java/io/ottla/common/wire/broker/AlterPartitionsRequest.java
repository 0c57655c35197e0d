package io.ottla.common.wire.broker;

import java.util.List;
import java.util.UUID;

/**
 * The request body of {@code POST /cluster/v1/partitions/alter}, with which a partition leader proposes ISR changes.
 */
public record AlterPartitionsRequest(String clusterId, int brokerId, long brokerEpoch, List<Item> partitions) {
  /**
   * The proposed ISR change for one partition.
   *
   * @param leaderEpoch the sender's leader epoch
   * @param partitionEpoch the partition epoch that the proposal is based on
   * @param newIsr the proposed ISR, including the leader
   * @param recovered false while the leader is still RECOVERING
   */
  public record Item(UUID topicId, int partition, int leaderEpoch, int partitionEpoch, List<IsrMember> newIsr,
      boolean recovered) {}

  /** A proposed ISR member, with the broker epoch from its fetch requests. */
  public record IsrMember(int brokerId, long brokerEpoch) {}
}
