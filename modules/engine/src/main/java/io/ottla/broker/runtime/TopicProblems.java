package io.ottla.broker.runtime;

import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.ottla.broker.log.LogFailedException;
import io.ottla.broker.replica.ReplicaInvariantException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;

/**
 * Tracks the metadata that this broker cannot apply to individual topics, so that a problem affects only its own topic.
 * Each problem is logged once and is shown in the health check until it is resolved. Thread-safe.
 */
final class TopicProblems {
  private static final Logger LOG = LoggerFactory.getLogger(TopicProblems.class);
  private static final String ALL_TOPICS = "(all)";

  private record Problem(String topic, String reason) {}

  private final Map<TopicIdPartition, Problem> replicas = new ConcurrentHashMap<>();

  /**
   * Runs an action for one replica, and records or clears the replica's problem. Log failures and invariant violations
   * are rethrown.
   *
   * @return false if the action failed with any other exception
   */
  boolean tryRun(TopicIdPartition id, String topic, Runnable action) {
    try {
      action.run();
      if (replicas.remove(id) != null) {
        LOG.info("event=metadata_applied_after_all partition={} topic={}", id, topic);
      }
      return true;
    } catch (LogFailedException | ReplicaInvariantException e) {
      throw e;
    } catch (RuntimeException e) {
      Problem problem = new Problem(topic, String.valueOf(e));
      if (!problem.equals(replicas.put(id, problem))) {
        LOG.error("event=metadata_not_applied partition={} topic={} action=\"this replica is stalled; retrying every "
            + "second\"", id, topic, e);
      }
      return false;
    }
  }

  /** Clears the problem of a replica that has been removed. */
  void forget(TopicIdPartition id) {
    replicas.remove(id);
  }

  /** Logs the stored settings of a topic or of the cluster that are invalid and therefore ignored. */
  static void logUnusableConfigs(ConfigResource resource, MetadataImage image) {
    image.unusableConfigs(resource).forEach((name, problem) -> LOG.warn(
        "event=topic_setting_unusable topic={} setting={} action=\"the setting is ignored\" reason=\"{}\"",
        nameOf(resource), name, problem));
  }

  private static String nameOf(ConfigResource resource) {
    return resource.equals(ConfigResource.CLUSTER) ? ALL_TOPICS : resource.name();
  }

  /** Returns the current problems by topic name, given the names of the topics that this broker hosts. */
  SortedMap<String, String> all(Set<String> topics, MetadataImage image) {
    SortedMap<String, String> all = new TreeMap<>();
    add(all, ConfigResource.CLUSTER, image);
    topics.forEach(topic -> add(all, ConfigResource.topic(topic), image));
    replicas.forEach((id, problem) -> all.merge(problem.topic(),
        "partition " + id.partition() + " is stalled: " + problem.reason(), (one, other) -> one + " " + other));
    return all;
  }

  private static void add(Map<String, String> all, ConfigResource resource, MetadataImage image) {
    SortedMap<String, String> unusable = image.unusableConfigs(resource);
    if (!unusable.isEmpty()) {
      all.put(nameOf(resource), String.join(" ", unusable.values()));
    }
  }
}
