package io.ottla.common.wire.broker;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ottla.common.metadata.FeatureRange;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The request body of {@code POST /cluster/v1/brokers/register}.
 *
 * @param clusterId the cluster that the broker's log directories belong to, or null if they have never been used
 * @param incarnationId a random id generated at each process start; a retry with the same id gets the same broker epoch
 * @param directoryIds the ids of the log directories
 * @param endpoints the advertised listeners
 * @param previousBrokerEpoch the last broker epoch in which these directories were used, or -1 for none
 * @param restartClass whether the broker's logs may have lost acknowledged records in the restart
 * @param durability the broker's durability mode (flush policy), which must equal the cluster's
 * @param features the supported levels by feature name
 * @param topicIds the topics of which the directories hold replicas
 * @param copy the broker's newest copy of the metadata; null if it has none
 */
public record RegisterBrokerRequest(@Nullable String clusterId, int brokerId, UUID incarnationId,
    List<UUID> directoryIds,
    List<EndpointWire> endpoints, @Nullable String rack, long previousBrokerEpoch, RestartClass restartClass,
    String durability, @Nullable Map<String, FeatureRange> features, @Nullable List<UUID> topicIds,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable StoredCopy copy) {
  /** Creates the request of a broker without replicas. */
  public RegisterBrokerRequest(@Nullable String clusterId, int brokerId, UUID incarnationId, List<UUID> directoryIds,
      List<EndpointWire> endpoints, @Nullable String rack, long previousBrokerEpoch, RestartClass restartClass,
      String durability, @Nullable Map<String, FeatureRange> features) {
    this(clusterId, brokerId, incarnationId, directoryIds, endpoints, rack, previousBrokerEpoch, restartClass,
        durability, features, List.of(), null);
  }
}
