package io.ottla.controller.control;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.LeaderRecoveryState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The ISR changes that a partition leader proposes, at most one per partition, like Kafka's AlterPartition request. The
 * broker id and broker epoch are those of the leader.
 */
public record AlterPartitionCommand(int brokerId, long brokerEpoch, List<Proposal> proposals) {
  public AlterPartitionCommand {
    proposals = List.copyOf(proposals);
  }

  /**
   * The proposed ISR change for one partition.
   *
   * @param partitionEpoch the partition epoch that the proposal is based on
   * @param newIsr the proposed ISR, including the leader
   * @param leaderRecoveryState RECOVERING after an unclean election, until the leader's log is usable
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
   * @param error the reason for the rejection; null if accepted, or NEW_LEADER_ELECTED if accepted with a new leader
   * @param leaderEpoch the leader epoch after the change; the current one if rejected, or -1 for an unknown partition
   * @param partitionEpoch the partition epoch, by the same rules as {@code leaderEpoch}
   * @param metadataIndex the index of the entry that contains the result
   */
  public record ProposalResult(TopicIdPartition id, @Nullable ErrorCode error, @Nullable String message,
      int leaderEpoch,
      int partitionEpoch, long metadataIndex) {}
}
