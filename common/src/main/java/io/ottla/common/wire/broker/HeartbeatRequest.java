package io.ottla.common.wire.broker;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ottla.common.metadata.EntryId;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The request body of {@code POST /cluster/v1/brokers/heartbeat}.
 *
 * @param appliedMetadataIndex the index of the last entry that the broker has applied, not merely received
 * @param wantFence whether the broker wants to stay fenced because it is still starting
 * @param wantShutdown whether the broker requests a controlled shutdown
 * @param offlineDirectoryIds the log directories that have failed
 * @param lostReplicas the replicas whose logs are no longer usable
 * @param replicaDirectories the replicas whose actual log directory differs from the metadata or is not recorded in it
 * @param clockMs the broker's wall-clock time, or null if the broker reports none
 * @param disk the disk usage and log sizes, which only some heartbeats carry
 * @param latency null while the broker is starting
 * @param fullDirectories the paths of the full log directories by id, or null if none is full
 * @param lastEntry the broker's last metadata entry, which the controllers must also have
 */
public record HeartbeatRequest(String clusterId, int brokerId, long brokerEpoch, long appliedMetadataIndex,
    boolean wantFence, boolean wantShutdown, List<UUID> offlineDirectoryIds, List<LostReplica> lostReplicas,
    List<ReplicaDirectory> replicaDirectories, @Nullable Long clockMs,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable DiskReport disk,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable LatencyReport latency,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) @Nullable Map<UUID, String> fullDirectories,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable EntryId lastEntry) {
  /** Creates a heartbeat without reports. */
  public HeartbeatRequest(String clusterId, int brokerId, long brokerEpoch, long appliedMetadataIndex,
      boolean wantFence, boolean wantShutdown, List<UUID> offlineDirectoryIds, List<LostReplica> lostReplicas,
      List<ReplicaDirectory> replicaDirectories, @Nullable Long clockMs) {
    this(clusterId, brokerId, brokerEpoch, appliedMetadataIndex, wantFence, wantShutdown, offlineDirectoryIds,
        lostReplicas, replicaDirectories, clockMs, null, null, null, null);
  }
}
