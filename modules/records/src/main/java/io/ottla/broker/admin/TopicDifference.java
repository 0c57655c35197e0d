package io.ottla.broker.admin;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.common.wire.admin.CreateTopicRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Compares an existing topic with a request to create it. Only the specified fields are compared. */
final class TopicDifference {
  private TopicDifference() {
  }

  /**
   * Returns the first difference, as a phrase that describes the topic.
   *
   * @param settings the topic's effective settings
   */
  static Optional<String> first(CreateTopicRequest request, TopicImage topic, Map<String, String> settings) {
    Map<Integer, List<Integer>> replicas = new HashMap<>();
    topic.partitions().forEach(partition -> replicas.put(replicas.size(), partition.target()));
    int factor = topic.partitions().getFirst().target().size();
    if (request.partitions() != null && request.partitions() != replicas.size()) {
      return Optional.of("with partitions_count " + replicas.size());
    }
    if (request.replicationFactor() != null && request.replicationFactor() != factor) {
      return Optional.of("with replication_factor " + factor);
    }
    if (request.assignments() != null && !request.assignments().equals(replicas)) {
      return Optional.of("with other replicas_assignments");
    }
    for (Map.Entry<String, String> wanted : new TreeMap<>(request.configs()).entrySet()) {
      String name = wanted.getKey();
      TopicConfigs.problem(name, wanted.getValue()).ifPresent(problem -> {
        throw ErrorCode.INVALID_CONFIG.exception(problem);
      });
      if (!TopicConfigs.canonical(name, wanted.getValue()).equals(settings.get(name))) {
        return Optional.of(settings.containsKey(name) ? "with " + name + "=" + settings.get(name) : "without " + name);
      }
    }
    return Optional.empty();
  }
}
