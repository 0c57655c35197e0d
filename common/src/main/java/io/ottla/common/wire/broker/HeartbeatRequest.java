package io.ottla.common.wire.broker;

import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * {@code POST /cluster/v1/brokers/heartbeat}.
 *
 * @param appliedMetadataIndex index of the last entry the broker has applied, not merely received
 * @param wantFence the broker asks to stay fenced (it is still starting)
 * @param wantShutdown the broker asks for a controlled shutdown
 * @param offlineDirectoryIds directories that failed
 * @param lostReplicas replicas whose log cannot be used any more
 * @param replicaDirectories replicas that are in another directory than the metadata says, or in one it does not know
 *     of
 * @param clockMs what the broker's wall clock says; null from an older one
 */
public record HeartbeatRequest(String clusterId, int brokerId, long brokerEpoch, long appliedMetadataIndex,
    boolean wantFence, boolean wantShutdown, List<UUID> offlineDirectoryIds, List<LostReplica> lostReplicas,
    List<ReplicaDirectory> replicaDirectories, @Nullable Long clockMs) {}
