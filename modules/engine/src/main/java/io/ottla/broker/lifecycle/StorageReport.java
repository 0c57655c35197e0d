package io.ottla.broker.lifecycle;

import io.ottla.common.wire.broker.LostReplica;
import io.ottla.common.wire.broker.ReplicaDirectory;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * The state of this broker's logs, as reported in a heartbeat.
 *
 * @param offlineDirectoryIds the log directories that have failed since start-up
 * @param lostReplicas the replicas whose log is unusable; each is reported until the metadata shows that the controller
 *     has handled it
 * @param replicaDirectories the replicas that are in a different directory than the metadata specifies
 * @param fullDirectories the paths of the full log directories by id
 */
public record StorageReport(List<UUID> offlineDirectoryIds, List<LostReplica> lostReplicas,
    List<ReplicaDirectory> replicaDirectories, Map<UUID, String> fullDirectories) {
  public static final StorageReport NONE = new StorageReport(List.of(), List.of(), List.of(), Map.of());

  public StorageReport {
    offlineDirectoryIds = List.copyOf(offlineDirectoryIds);
    lostReplicas = List.copyOf(lostReplicas);
    replicaDirectories = List.copyOf(replicaDirectories);
    fullDirectories = Map.copyOf(fullDirectories);
  }
}
