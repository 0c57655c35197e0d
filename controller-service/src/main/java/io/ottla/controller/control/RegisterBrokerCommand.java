package io.ottla.controller.control;

import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.FeatureRange;
import io.ottla.common.wire.broker.RestartClass;
import java.util.List;
import java.util.SortedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The registration request of a broker process.
 *
 * @param clusterId the cluster that the broker's log directories belong to, or null if they have never been used
 * @param incarnationId a random id generated at each process start
 * @param directoryIds the ids of the log directories
 * @param endpoints the advertised listeners
 * @param features the feature levels that the broker supports
 * @param previousBrokerEpoch the last broker epoch in which the directories were used, or -1 for none
 * @param restartClass whether the broker's logs may have lost acknowledged records in the restart
 * @param durability the broker's durability mode (flush policy), which must equal the cluster's
 * @param topicIds the topics of which the directories hold replicas
 */
public record RegisterBrokerCommand(@Nullable String clusterId, int brokerId, UUID incarnationId,
    List<UUID> directoryIds, List<Endpoint> endpoints, @Nullable String rack, SortedMap<String, FeatureRange> features,
    long previousBrokerEpoch, RestartClass restartClass, String durability, List<UUID> topicIds) {
  /** Creates the request of a broker without replicas. */
  public RegisterBrokerCommand(@Nullable String clusterId, int brokerId, UUID incarnationId, List<UUID> directoryIds,
      List<Endpoint> endpoints, @Nullable String rack, SortedMap<String, FeatureRange> features,
      long previousBrokerEpoch, RestartClass restartClass, String durability) {
    this(clusterId, brokerId, incarnationId, directoryIds, endpoints, rack, features, previousBrokerEpoch, restartClass,
        durability, List.of());
  }

  /** The response to a registration. The new broker epoch is the index of the registration's log entry. */
  public record Registered(long brokerEpoch) {}
}
