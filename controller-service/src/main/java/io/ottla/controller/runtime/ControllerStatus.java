package io.ottla.controller.runtime;

import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.wire.LeaderAddress;
import io.ottla.controller.raft.QuorumReport;
import io.ottla.controller.raft.ReplicaKey;
import java.util.Optional;

/**
 * An immutable, point-in-time view of a controller, at most one tick old.
 *
 * @param quorum the state of the Raft core
 * @param image the committed metadata, applied up to {@link MetadataImage#index}
 * @param active whether this controller is the active controller
 */
public record ControllerStatus(QuorumReport quorum, MetadataImage image, boolean active) {
  /** Returns the address of the current leader, if it is known. */
  public Optional<LeaderAddress> leaderAddress() {
    ReplicaKey leader = quorum.leader();
    return leader == null
        ? Optional.empty()
        : quorum.voters().find(leader)
            .map(voter -> new LeaderAddress(leader.nodeId(), quorum.term(), voter.host(), voter.port()));
  }

  /** Returns the index of the last applied entry. */
  public long appliedIndex() {
    return image.index();
  }
}
