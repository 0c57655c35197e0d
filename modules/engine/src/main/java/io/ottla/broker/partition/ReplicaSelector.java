package io.ottla.broker.partition;

import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.settings.ClusterConfigs;
import java.util.HashSet;
import java.util.Set;

/**
 * The rack-aware replica selection of KIP-392 for one fetch. Unlike in Kafka, a follower serves only the consumers in
 * its own rack, so other consumers always find the new leader after an election.
 *
 * @param local the roles in which this broker may serve the consumer
 * @param nearby the other brokers to which a leader may send the consumer
 */
public record ReplicaSelector(ReplicaChoice local, Set<Integer> nearby) {
  public static final ReplicaSelector LEADER = new ReplicaSelector(ReplicaChoice.LEADER, Set.of());

  /**
   * Returns the selection on one broker.
   *
   * @param rack the consumer's {@code client.rack}, or an empty string
   * @param listener the listener through which the consumer reaches the brokers
   */
  public static ReplicaSelector of(MetadataImage image, int brokerId, String rack, String listener) {
    if (rack.isEmpty() || !image.clusterSetting(ClusterConfigs.REPLICA_SELECTOR).equals("rack")) {
      return LEADER;
    }
    Set<Integer> nearby = new HashSet<>();
    for (BrokerRegistration broker : image.brokers().values()) {
      if (!rack.equals(broker.rack()) || image.isAvoided(broker.brokerId())) {
        continue;
      }
      if (broker.brokerId() == brokerId) {
        return new ReplicaSelector(ReplicaChoice.NEAREST, Set.of());
      }
      if (broker.active() && broker.endpoint(listener).isPresent()) {
        nearby.add(broker.brokerId());
      }
    }
    return new ReplicaSelector(ReplicaChoice.LEADER, nearby);
  }

  /** Returns whether a leader may have sent a consumer to this broker, even if the selector has changed since. */
  public static boolean mayHaveRedirectedTo(MetadataImage image, int brokerId, String rack) {
    return !rack.isEmpty() && image.broker(brokerId).filter(broker -> rack.equals(broker.rack())).isPresent();
  }
}
