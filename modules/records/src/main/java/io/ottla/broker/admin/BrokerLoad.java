package io.ottla.broker.admin;

import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.Degradation;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.TopicShares;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A broker's replica counts and the effects of restarting or removing it, computed only from a metadata image.
 *
 * @param replicas the number of replicas that the broker holds or is about to hold
 * @param degraded why the broker is degraded, or null
 * @param fullLogDirs the paths of the broker's full log directories
 */
public record BrokerLoad(BrokerRegistration broker, boolean decommissioning, int replicas, int leaders, int inSync,
    @Nullable String degraded, List<String> fullLogDirs) {
  /** The maximum number of partitions listed in a decommissioning report or a restart check. */
  public static final int MAX_LISTED = 50;

  /** The progress of a decommissioning, with the first {@link #MAX_LISTED} partitions that need an operator. */
  public record Decommission(BrokerRegistration broker, int replicasLeft, int replicasMoving, List<Blocked> blocked) {}

  /** A partition whose replica cannot be reassigned away from the broker. */
  public record Blocked(String topicName, int partitionId, String reason) {}

  /**
   * A partition that falls below {@code min.insync.replicas} if the broker stops.
   *
   * @param avoidable whether the loss of availability would be smaller if all other replicas were in sync
   * @param inSync the number of in-sync replicas that would remain; 0 leaves the partition without a leader
   */
  public record RestartCost(String topic, int partition, boolean avoidable, int inSync, int minIsr) {}

  static BrokerLoad of(MetadataImage image, BrokerRegistration broker) {
    int replicas = 0;
    int leaders = 0;
    int inSync = 0;
    for (TopicImage topic : image.topics()) {
      TopicShares.Share share = topic.shares().of(broker.brokerId());
      replicas += share.replicas();
      leaders += share.led();
      inSync += share.inSync();
    }
    return new BrokerLoad(broker, image.isDecommissioning(broker.brokerId()), replicas, leaders, inSync,
        Degradation.reasonOf(image, broker.brokerId()), image.fullDirectories().pathsOf(broker.brokerId()));
  }

  static Decommission decommission(MetadataImage image, BrokerRegistration broker) {
    int id = broker.brokerId();
    int left = 0;
    int moving = 0;
    List<Blocked> blocked = new ArrayList<>();
    for (TopicImage topic : image.topics()) {
      for (int number = 0; topic.shares().of(id).replicas() > 0 && number < topic.partitions().size(); number++) {
        PartitionState state = topic.partitions().get(number);
        if (state.isReplica(id)) {
          left++;
          moving += state.removing().contains(id) ? 1 : 0;
          ReassignmentStatus status = ReassignmentStatus.ofLeaving(image, topic, state, id);
          if (status.blocked() && blocked.size() < MAX_LISTED) {
            blocked.add(new Blocked(topic.name(), number, status.text()));
          }
        }
      }
    }
    return new Decommission(broker, left, moving, List.copyOf(blocked));
  }

  /** Lists the partitions that fall below min ISR if the broker stops, {@link RestartCost#avoidable} ones first. */
  static List<RestartCost> restartCosts(MetadataImage image, int brokerId) {
    List<RestartCost> costs = new ArrayList<>();
    for (TopicImage topic : image.topics()) {
      for (int number = 0; topic.shares().of(brokerId).inSync() > 0 && number < topic.partitions().size(); number++) {
        PartitionState state = topic.partitions().get(number);
        int minIsr = image.effectiveMinIsr(topic, state);
        // A degraded or full broker may be unable to write, so a restart must not depend on it.
        int left = (int) image.fullDirectories().withSpace(state.isr(), state).stream()
            .filter(id -> id != brokerId && image.isActive(id) && !image.isAvoided(id)).count();
        if (state.isr().contains(brokerId) && left < minIsr) {
          int atBest = state.countedReplicas() - 1;
          boolean avoidable = atBest >= minIsr || (atBest == 0) != (left == 0);
          costs.add(new RestartCost(topic.name(), number, avoidable, left, minIsr));
        }
      }
    }
    costs.sort(Comparator.comparing(cost -> !cost.avoidable()));
    return costs;
  }
}
