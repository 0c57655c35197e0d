package io.ottla.controller.control;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.LeaderRecoveryState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The ISR changes that a partition leader proposes, like Kafka's AlterPartition request.
 *
 * @param brokerId the sender's broker id
 * @param brokerEpoch the sender's broker epoch
 * @param proposals at most one proposal per partition
 */
public record AlterPartitionCommand(int brokerId, long brokerEpoch, List<Proposal> proposals) {
  public AlterPartitionCommand {
    proposals = List.copyOf(proposals);
  }

  /**
   * The proposed ISR change for one partition.
   *
   * @param leaderEpoch the sender's leader epoch
   * @param partitionEpoch the partition epoch that the proposal is based on
   * @param newIsr the proposed ISR, including the leader
   * @param leaderRecoveryState RECOVERING until the leader's log is usable
   */
  public record Proposal(TopicIdPartition id, int leaderEpoch, int partitionEpoch, List<Member> newIsr,
      LeaderRecoveryState leaderRecoveryState) {
    public Proposal {
      newIsr = List.copyOf(newIsr);
    }
  }

  /** A proposed ISR member, with the broker epoch from its fetch requests. */
  public record Member(int brokerId, long brokerEpoch) {}

  /**
   * The result of one proposal. The leader adopts the new ISR only when its own image reaches {@code metadataIndex}.
   *
   * @param error the reason for the rejection, or null if the proposal was accepted
   * @param message the error message, or null if the proposal was accepted
   * @param leaderEpoch the leader epoch after the change; the current one if rejected, or -1 for an unknown partition
   * @param partitionEpoch the partition epoch after the change; the current one if rejected, or -1 for an unknown
   *     partition
   * @param metadataIndex the index of the entry that contains the result
   */
  public record ProposalResult(TopicIdPartition id, @Nullable ErrorCode error, @Nullable String message,
      int leaderEpoch,
      int partitionEpoch, long metadataIndex) {}
}
