package io.ottla.broker.runtime;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.LeaderRecoveryState;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.QuorumRecovery;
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
   * @param image metadata that includes the registration of this process, and therefore every earlier change
   * @param latestEpoch the latest leader epoch that the log knows; metadata with a lower epoch has lost changes
   */
  static boolean isObsolete(MetadataImage image, int brokerId, TopicIdPartition id, int latestEpoch) {
    if (image.level() < MetadataLevel.RELEASE_0_3 || QuorumRecovery.inProgress(image)) {
      return false;
    }
    PartitionState state = image.partition(id.topicId(), id.partition()).orElse(null);
    return state != null && !state.isReplica(brokerId) && state.hasLeader()
        && state.leaderRecoveryState() == LeaderRecoveryState.RECOVERED
        && state.isr().containsAll(state.original()) && latestEpoch <= state.leaderEpoch()
        && !UncleanElections.happenedAfter(image, image.topic(id.topicId()).orElseThrow(), latestEpoch);
  }
}
