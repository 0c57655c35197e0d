package io.ottla.controller.control;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.wire.admin.AlterTopicConfigsResponse;
import io.ottla.common.wire.admin.RaiseReplicationFactorRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Adds the replicas that a topic did not get because its default replication factor was capped at the number of
 * brokers, or that an operator has requested.
 *
 * <p>Clients can create topics, including the internal ones, while the brokers of a new cluster are still
 * starting. The wanted factor is stored as a topic setting that clients can neither read nor change, so this class is
 * stateless and a new active controller resumes where the previous one stopped.
 */
final class MissingReplicas {
  private static final String SETTING = "ottla.wanted.replication.factor";
  /** Follows a factor that an operator has requested, which the cluster's default does not limit. */
  private static final String REQUESTED = " requested";

  private MissingReplicas() {
  }

  /** Returns the record that belongs in the entry which creates a topic, if the topic gets too few replicas. */
  static Optional<ConfigRecord> recordOfCreation(MetadataImage image, String topic, int wanted, int actual) {
    return actual < wanted
        ? Optional.of(new ConfigRecord(ConfigResource.topic(topic), SETTING, Integer.toString(wanted)))
        : Optional.empty();
  }

  /** Returns the record that stops this task for a topic, or empty if the topic lacks no replicas. */
  static Optional<ConfigRecord> recordOfEnd(MetadataImage image, String topic) {
    return wanted(image, topic) == 0 ? Optional.empty()
        : Optional.of(new ConfigRecord(ConfigResource.topic(topic), SETTING, null));
  }

  private static int wanted(MetadataImage image, String topic) {
    return Integer.parseInt(stored(image, topic).replace(REQUESTED, ""));
  }

  private static String stored(MetadataImage image, String topic) {
    return image.configs(ConfigResource.topic(topic)).getOrDefault(SETTING, "0");
  }

  /** Stores a higher factor for a topic, provided that all its replicas can be placed now. */
  static Decision<AlterTopicConfigsResponse> raise(MetadataImage image, RaiseReplicationFactorRequest request,
      DiskBudget budget) {
    TopicImage topic = TopicControl.require(image, request.topic());
    int factor = request.replicationFactor();
    int present = topic.partitions().getFirst().target().size();
    if (factor < present) {
      throw ErrorCode.INVALID_REPLICATION_FACTOR.exception("Topic '" + topic.name() + "' has replication factor "
          + present + ", which can only be raised. To remove replicas, reassign the partitions.");
    }
    if (factor > usableBrokers(image)) {
      throw ErrorCode.INVALID_REPLICATION_FACTOR.exception(
          "Replication factor: " + factor + " larger than available brokers: " + usableBrokers(image) + ".");
    }
    Replacements placement = Replacements.forValidation(image, budget);
    List<List<Integer>> added = new ArrayList<>();
    for (int number = 0; number < topic.partitions().size(); number++) {
      int size = topic.partitions().get(number).target().size();
      if (size < factor) {
        added.add(placement.extend(topic, number, factor).orElseThrow().subList(size, factor));
      }
    }
    budget.requireNoShortage(ErrorCode.INVALID_REPLICATION_FACTOR);
    if (!image.isInternal(topic)) {
      new ReplicaCounts(image).add(added, ErrorCode.INVALID_REPLICATION_FACTOR);
    }
    return Decision.accept(List.of(new ConfigRecord(ConfigResource.topic(topic.name()), SETTING, factor + REQUESTED)),
        new AlterTopicConfigsResponse(image.index() + 1), image.index());
  }

  private static long usableBrokers(MetadataImage image) {
    return image.brokers().values().stream()
        .filter(broker -> broker.active() && ReplicaPlacer.mayTakeReplicas(image, broker)).count();
  }

  /** Returns the factor to grow to. An operator who lowers the cluster's default suspends the growth beyond it. */
  private static int factor(MetadataImage image, TopicImage topic) {
    int wanted = wanted(image, topic.name());
    return image.isInternal(topic) || stored(image, topic.name()).endsWith(REQUESTED) ? wanted
        : Math.min(wanted,
            image.clusterConfig(ClusterConfigs.DEFAULT_REPLICATION_FACTOR).map(Integer::parseInt).orElse(wanted));
  }

  static List<TopicImage> topics(MetadataImage image) {
    return image.topics().stream().filter(topic -> isShort(image, topic)).toList();
  }

  static boolean isShort(MetadataImage image, TopicImage topic) {
    return wanted(image, topic.name()) > 0;
  }

  /**
   * Returns the records of the next step. A topic grows only when all its replicas can be placed, so that a cluster
   * which stays below the factor while it replaces a broker can still decommission the old one.
   */
  static List<MetadataRecord> next(MetadataImage image, List<TopicImage> topics, BoundedEntry entry,
      DiskBudget budget) {
    long brokers = usableBrokers(image);
    List<TopicImage> due = topics.stream().filter(topic -> factor(image, topic) <= brokers).toList();
    if (due.isEmpty()) {
      return List.of();
    }
    int slots = Decommissioning.availableSlots(image);
    Replacements placement = Replacements.withinBudget(image, budget);
    ReplicaCounts counts = new ReplicaCounts(image);
    for (TopicImage topic : due) {
      int wanted = wanted(image, topic.name());
      int factor = factor(image, topic);
      if (topic.partitions().stream().allMatch(state -> state.target().size() >= wanted)) {
        recordOfEnd(image, topic.name()).ifPresent(entry::offer);
      }
      for (int number = 0; number < topic.partitions().size() && entry.records().size() < slots; number++) {
        PartitionState state = topic.partitions().get(number);
        // Without a leader, a new replica stays empty, and an unclean election could choose it.
        if (state.target().size() < factor && !state.reassigning() && state.hasLeader()) {
          List<Integer> target = placement.extend(topic, number, factor).orElse(null);
          if (target == null) {
            continue; // the partition waits for disk space
          }
          if (!image.isInternal(topic) && !fits(counts, target.subList(state.target().size(), factor))) {
            break;
          }
          ReassignPartitions.start(image, topic, number, state, target).ifPresent(entry::offer);
        }
      }
    }
    return entry.records();
  }

  private static boolean fits(ReplicaCounts counts, List<Integer> added) {
    try {
      counts.add(List.of(added), ErrorCode.INVALID_REPLICA_ASSIGNMENT);
      return true;
    } catch (OttlaException e) {
      return false;
    }
  }
}
