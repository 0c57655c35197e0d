package io.ottla.broker.runtime;

import io.ottla.broker.partition.LocalReplica;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.LeaderRecoveryState;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.UncleanElections;

/**
 * Decides whether a starting broker may delete a log whose replica was reassigned while the broker was down. If the
 * metadata does not prove that the log is redundant, the broker keeps it. In particular, an unclean election may have
 * discarded records that only this log still has.
 */
final class ObsoleteLogs {
  private ObsoleteLogs() {
  }

  /**
   * Returns whether a replica that a reassignment removes while this broker runs may have committed records that no
   * available replica has. That happens if an unclean election has ignored the log, or may have to choose it, or if the
   * replica has diverged.
   *
   * @param state the partition without this replica
   */
  static boolean mayBeOnlyCopy(MetadataImage image, LocalReplica replica, PartitionState state) {
    if (replica.log().logEndOffset() == replica.log().logStartOffset()) {
      return false;
    }
    TopicImage topic = image.topic(replica.id().topicId()).orElseThrow();
    int epoch = replica.log().latestEpoch();
    return replica.following().isDiverged() || !state.hasLeader()
        || state.leaderRecoveryState() != LeaderRecoveryState.RECOVERED
        || (epoch < UncleanElections.lastEpoch(image, topic, replica.id().partition())
            && !wasInSyncLast(replica, state));
  }

  /** The removal raises the leader epoch by one. After a snapshot, the replica may have missed further epochs. */
  private static boolean wasInSyncLast(LocalReplica replica, PartitionState state) {
    return replica.isInIsr() && replica.newestLeaderEpoch() >= state.leaderEpoch() - 1;
  }

  /**
   * @param image metadata that includes the registration of this process, and therefore every earlier change
   * @param latestEpoch the latest leader epoch that the log knows; metadata with a lower epoch has lost changes
   */
  static boolean isObsolete(MetadataImage image, int brokerId, TopicIdPartition id, int latestEpoch) {
    if (QuorumRecovery.inProgress(image)) {
      return false;
    }
    PartitionState state = image.partition(id.topicId(), id.partition()).orElse(null);
    return state != null && !state.isReplica(brokerId) && state.hasLeader()
        && state.leaderRecoveryState() == LeaderRecoveryState.RECOVERED
        && state.isr().containsAll(state.original()) && latestEpoch <= state.leaderEpoch()
        && !UncleanElections.happenedAfter(image, image.topic(id.topicId()).orElseThrow(), latestEpoch);
  }
}
