package io.ottla.common.metadata;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The immutable registration of a broker in the cluster metadata.
 *
 * @param brokerEpoch the index of the registration's log entry; requests with a different broker epoch are rejected
 * @param incarnationId a random id generated at each process start
 * @param directoryIds the ids of the broker's log directories
 * @param endpoints the broker's advertised listeners
 * @param features the feature levels that the broker supports
 * @param fenced whether the broker is fenced, in which case it can be neither a leader nor an ISR member
 * @param lastActiveEpoch the last broker epoch in which this broker id was unfenced, or -1 if it was never unfenced
 */
public record BrokerRegistration(int brokerId, long brokerEpoch, UUID incarnationId, List<UUID> directoryIds,
    List<Endpoint> endpoints, @Nullable String rack, SortedMap<String, FeatureRange> features, boolean fenced,
    boolean inControlledShutdown, long lastActiveEpoch) {
  /** The {@code lastActiveEpoch} of a broker that has never been unfenced. */
  public static final long NEVER_ACTIVE = -1;

  public BrokerRegistration {
    directoryIds = List.copyOf(directoryIds);
    endpoints = List.copyOf(endpoints);
    features = Collections.unmodifiableSortedMap(new TreeMap<>(features));
  }

  /** Returns whether the broker can be elected leader, which requires that it is unfenced and not shutting down. */
  public boolean active() {
    return !fenced && !inControlledShutdown;
  }

  public Optional<Endpoint> endpoint(String name) {
    for (Endpoint one : endpoints) {
      if (one.name().equals(name)) {
        return Optional.of(one);
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the log directory for a new replica. If the broker has several directories, returns
   * {@link PartitionState#UNASSIGNED_DIRECTORY}, which leaves the choice to the broker.
   */
  public UUID directoryForNewReplica() {
    return directoryIds.size() == 1 ? directoryIds.getFirst() : PartitionState.UNASSIGNED_DIRECTORY;
  }
}
