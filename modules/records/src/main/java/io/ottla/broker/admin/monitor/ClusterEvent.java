package io.ottla.broker.admin.monitor;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ottla.common.metadata.Degradation;
import io.ottla.common.metadata.MetadataImage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A change in the cluster. An event has the whole new state of its subject, so it may be applied more than once. */
public sealed interface ClusterEvent permits ClusterEvent.TopicChanged, PartitionSummary, ClusterEvent.BrokerChanged,
    ClusterEvent.KeysRemapped, ClusterEvent.QuorumChanged, ClusterEvent.Reset {
  /** A topic was created or deleted, or its settings or its schema have changed. */
  record TopicChanged(String name, boolean deleted) implements ClusterEvent {}

  /** The topic of an ordered queue or subscription has got more partitions, so a key's records can be reordered. */
  record KeysRemapped(String topic, String queue) implements ClusterEvent {}

  record BrokerChanged(int brokerId, ServiceState state,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String degradedReason) implements ClusterEvent {
    static BrokerChanged of(MetadataImage image, int brokerId) {
      return new BrokerChanged(brokerId, ServiceState.of(image, brokerId), Degradation.reasonOf(image, brokerId));
    }
  }

  /**
   * The term, the leader or the set of responding controllers has changed.
   *
   * @param term null if no running controller responds
   * @param unreachable the node ids of the controllers that do not respond
   */
  record QuorumChanged(@Nullable Long term, @Nullable Integer leaderId,
      List<Integer> unreachable) implements ClusterEvent {}

  /** Events were skipped, so the client must load its data again. */
  record Reset() implements ClusterEvent {}
}
