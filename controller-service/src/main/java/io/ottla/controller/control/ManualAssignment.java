package io.ottla.controller.control;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.settings.TopicConfigs;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** Validates the replicas that a client has chosen for new partitions. */
final class ManualAssignment {
  private ManualAssignment() {
  }

  /** Validates a new topic's assignment: partitions numbered from 0, equal replica counts, distinct brokers. */
  static void check(MetadataImage image, SortedMap<Integer, List<Integer>> manual) {
    if (manual.isEmpty() || manual.firstKey() != 0 || manual.lastKey() != manual.size() - 1) {
      throw invalid("Partitions must be numbered from 0 without gaps.");
    }
    TopicControl.checkPartitionCount(manual.size());
    int replicationFactor = manual.getOrDefault(0, List.of()).size();
    manual.forEach((number, replicas) -> checkPartition(image, number, replicas, replicationFactor));
  }

  /** Validates the assignment of the partitions that grow a topic from {@code present} to {@code total}. */
  static void checkAdded(MetadataImage image, List<List<Integer>> added, int present, int total,
      int replicationFactor) {
    if (added.size() != total - present) {
      throw invalid("The request adds " + (total - present) + " partitions, but has " + added.size() + " assignments.");
    }
    for (int i = 0; i < added.size(); i++) {
      checkPartition(image, present + i, added.get(i), replicationFactor);
    }
  }

  /** Returns the record that keeps the balancer from undoing a manual assignment, or empty if none is needed. */
  static Optional<ConfigRecord> recordOfExclusion(MetadataImage image, String topic) {
    ConfigResource resource = ConfigResource.topic(topic);
    return "false".equals(image.configs(resource).get(TopicConfigs.REPLICA_BALANCE_ENABLE))
        ? Optional.empty()
        : Optional.of(new ConfigRecord(resource, TopicConfigs.REPLICA_BALANCE_ENABLE, "false"));
  }

  private static void checkPartition(MetadataImage image, int number, List<Integer> replicas, int replicationFactor) {
    if (replicas.isEmpty() || replicas.size() != replicationFactor) {
      throw invalid("All partitions need the same number of replicas, at least one; partition " + number + " has "
          + replicas.size() + ".");
    }
    if (new HashSet<>(replicas).size() != replicas.size()) {
      throw invalid("Partition " + number + " names a broker twice: " + replicas + ".");
    }
    replicas.stream().filter(id -> !image.brokers().containsKey(id)).findFirst().ifPresent(id -> {
      throw invalid("Partition " + number + " names broker " + id + ", which is not registered.");
    });
    replicas.stream().filter(image::isDecommissioning).findFirst().ifPresent(id -> {
      throw invalid("Partition " + number + " names broker " + id + ", which is being decommissioned.");
    });
    if (replicas.stream().noneMatch(image::isActive)) {
      throw invalid("Partition " + number + " would have no active replica: " + replicas + ".");
    }
  }

  private static OttlaException invalid(String message) {
    return new OttlaException(ErrorCode.INVALID_REPLICA_ASSIGNMENT, message);
  }
}
