package io.ottla.controller.control;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.time.TimeInterval;
import io.ottla.common.wire.broker.LatencyReport;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The heartbeat of a registered broker.
 *
 * @param appliedMetadataIndex the index of the last entry that the broker has applied, not merely received
 * @param wantFence whether the broker wants to be fenced or to stay fenced
 * @param wantShutdown whether the broker requests a controlled shutdown
 * @param offlineDirectoryIds the log directories that have failed
 * @param lostReplicas the replicas whose logs are no longer usable
 * @param locations the replicas whose actual log directory differs from the metadata
 * @param clockMs the broker's wall-clock time, or null if the broker did not report it
 * @param latency the broker's measurements, or null
 * @param addressVerified whether this process has responded at its advertised internal address
 * @param fullDirectories the paths of the full log directories by id
 */
public record HeartbeatCommand(int brokerId, long brokerEpoch, long appliedMetadataIndex, boolean wantFence,
    boolean wantShutdown, List<UUID> offlineDirectoryIds, List<Lost> lostReplicas, List<Location> locations,
    @Nullable Long clockMs, @Nullable LatencyReport latency, boolean addressVerified,
    Map<UUID, String> fullDirectories) {
  /** Creates a heartbeat without measurements, from a broker whose address is verified. */
  public HeartbeatCommand(int brokerId, long brokerEpoch, long appliedMetadataIndex, boolean wantFence,
      boolean wantShutdown, List<UUID> offlineDirectoryIds, List<Lost> lostReplicas, List<Location> locations,
      @Nullable Long clockMs) {
    this(brokerId, brokerEpoch, appliedMetadataIndex, wantFence, wantShutdown, offlineDirectoryIds, lostReplicas,
        locations, clockMs, null, true, Map.of());
  }

  public HeartbeatCommand {
    offlineDirectoryIds = List.copyOf(offlineDirectoryIds);
    lostReplicas = List.copyOf(lostReplicas);
    locations = List.copyOf(locations);
    fullDirectories = Map.copyOf(fullDirectories);
  }

  /**
   * A replica whose log has been lost.
   *
   * @param leaderEpoch the latest leader epoch that the broker knew while the log was missing; in a later epoch, the
   *     replica may have a log again
   * @param partitionEpoch the only partition epoch to which the report applies, or null for any
   */
  public record Lost(TopicIdPartition id, int leaderEpoch, @Nullable Integer partitionEpoch) {
    public Lost(TopicIdPartition id, int leaderEpoch) {
      this(id, leaderEpoch, null);
    }
  }

  public record Location(TopicIdPartition id, UUID directoryId) {}

  /**
   * The response to a broker's heartbeat.
   *
   * @param shouldShutdown whether the controlled shutdown is complete, so the broker may exit
   * @param caughtUp whether the broker has applied the metadata log up to its own registration
   * @param clocks the median of the brokers' wall clocks, or null if too few brokers have reported their time
   * @param reportLogs whether a quorum recovery needs a report of the broker's logs
   */
  public record Acknowledged(boolean fenced, boolean shouldShutdown, boolean caughtUp, @Nullable TimeInterval clocks,
      boolean reportLogs) {
    /** Creates a response without {@code clocks} and {@code reportLogs}, which are filled in later. */
    public Acknowledged(boolean fenced, boolean shouldShutdown, boolean caughtUp) {
      this(fenced, shouldShutdown, caughtUp, null, false);
    }

    Acknowledged with(@Nullable TimeInterval compared, boolean report) {
      return new Acknowledged(fenced, shouldShutdown, caughtUp, compared, report);
    }
  }
}
