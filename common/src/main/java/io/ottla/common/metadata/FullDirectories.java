package io.ottla.common.metadata;

import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The log directories that their brokers have reported as full, stored as hidden cluster settings. Unlike a
 * {@link Degradation}, the state can apply to any number of brokers, and outlasts a broker's process. No guarantee
 * depends on whether it is true. Immutable.
 */
public final class FullDirectories {
  private static final ConfigResource RESOURCE = new ConfigResource(ConfigResource.Type.CLUSTER, "full directories");

  private final Map<Integer, BrokerRegistration> brokers;
  /** The paths by broker and directory id. */
  private final Map<Integer, Map<UUID, String>> paths = new HashMap<>();

  FullDirectories(MetadataImage image) {
    this.brokers = image.brokers();
    image.configs(RESOURCE).forEach((key, path) -> {
      String[] ids = key.split("/");
      paths.computeIfAbsent(Integer.valueOf(ids[0]), _ -> new TreeMap<>()).put(UUID.fromString(ids[1]), path);
    });
  }

  /** Returns the brokers that have a full directory, in ascending order. */
  public List<Integer> brokerIds() {
    return paths.keySet().stream().sorted().toList();
  }

  /** Returns the sorted paths of a broker's full directories. */
  public List<String> pathsOf(int brokerId) {
    return of(brokerId).values().stream().sorted().toList();
  }

  /** Returns whether all directories of a broker are full, so that the broker has no space for a new replica. */
  public boolean includesAllOf(int brokerId) {
    BrokerRegistration broker = paths.containsKey(brokerId) ? brokers.get(brokerId) : null;
    return broker != null && of(brokerId).keySet().containsAll(broker.directoryIds());
  }

  /** Returns whether a broker's replica is in a full directory, or will be created in one. */
  public boolean holds(int brokerId, PartitionState state) {
    if (!paths.containsKey(brokerId) || !state.isReplica(brokerId)) {
      return false;
    }
    UUID directory = state.directories().get(state.replicas().indexOf(brokerId));
    return of(brokerId).containsKey(directory) || includesAllOf(brokerId);
  }

  /** Returns the members whose replicas are not in a full directory. */
  public List<Integer> withSpace(Collection<Integer> members, PartitionState state) {
    return members.stream().filter(member -> !holds(member, state)).toList();
  }

  /**
   * Returns the records that replace a broker's full directories, or no records if they are unchanged.
   *
   * @param full the paths by directory id
   */
  public List<MetadataRecord> recordsOf(int brokerId, Map<UUID, String> full) {
    List<MetadataRecord> records = new ArrayList<>();
    Map<UUID, String> stored = of(brokerId);
    stored.keySet().stream().filter(id -> !full.containsKey(id))
        .forEach(id -> records.add(new ConfigRecord(RESOURCE, brokerId + "/" + id, null)));
    new TreeMap<>(full).forEach((id, path) -> {
      if (!path.equals(stored.get(id))) {
        records.add(new ConfigRecord(RESOURCE, brokerId + "/" + id, path));
      }
    });
    return records;
  }

  private Map<UUID, String> of(int brokerId) {
    return paths.getOrDefault(brokerId, Map.of());
  }
}
