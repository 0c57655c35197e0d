package io.ottla.controller.control;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.time.TimeInterval;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A registered broker shows that it lives.
 *
 * @param brokerId node id
 * @param brokerEpoch epoch of its registration
 * @param appliedMetadataIndex index of the last entry it has applied, not merely received
 * @param wantFence it asks to be or stay fenced
 * @param wantShutdown it asks for a controlled shutdown
 * @param offlineDirectoryIds directories that failed
 * @param lostReplicas replicas whose log cannot be used any more
 * @param locations replicas that are in another directory than the metadata says
 * @param clockMs what its wall clock says, if it says so
 */
public record HeartbeatCommand(int brokerId, long brokerEpoch, long appliedMetadataIndex, boolean wantFence,
    boolean wantShutdown, List<UUID> offlineDirectoryIds, List<Lost> lostReplicas, List<Location> locations,
    @Nullable Long clockMs) {
  /** Copies the lists. */
  public HeartbeatCommand {
    offlineDirectoryIds = List.copyOf(offlineDirectoryIds);
    lostReplicas = List.copyOf(lostReplicas);
    locations = List.copyOf(locations);
  }

  /**
   * A replica without a log.
   *
   * @param leaderEpoch newest leader epoch the broker knew of while the replica had no log; in a later one it may have
   *     one again
   */
  public record Lost(TopicIdPartition id, int leaderEpoch) {}

  /** A replica and the directory it is in. */
  public record Location(TopicIdPartition id, UUID directoryId) {}

  /**
   * The reply.
   *
   * @param fenced whether the broker is fenced
   * @param shouldShutdown whether a controlled shutdown may now end the process
   * @param caughtUp whether the broker has applied its own registration
   * @param clocks what the clocks of most brokers say, null while too few have said it
   */
  public record Acknowledged(boolean fenced, boolean shouldShutdown, boolean caughtUp, @Nullable TimeInterval clocks) {
    /** Before the clocks are compared. */
    public Acknowledged(boolean fenced, boolean shouldShutdown, boolean caughtUp) {
      this(fenced, shouldShutdown, caughtUp, null);
    }

    Acknowledged with(@Nullable TimeInterval compared) {
      return new Acknowledged(fenced, shouldShutdown, caughtUp, compared);
    }
  }
}
