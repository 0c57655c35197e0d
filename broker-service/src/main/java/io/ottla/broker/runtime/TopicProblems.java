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
 * Metadata that this broker cannot carry out at single topics: it costs them and no other. Each problem is said once in
 * the log, and in health until it is over. Safe for concurrent use.
 */
final class TopicProblems {
  private static final Logger LOG = LoggerFactory.getLogger(TopicProblems.class);
  private static final String ALL_TOPICS = "(all)";

  private record Problem(String topic, String reason) {}

  private final Map<TopicIdPartition, Problem> replicas = new ConcurrentHashMap<>();

  /**
   * Does something at one replica.
   *
   * @return false if it failed for a reason of its own; a failed log and a broken invariant are for others to deal with
   */
  boolean tried(TopicIdPartition id, String topic, Runnable action) {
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
        LOG.error("event=metadata_not_applied partition={} topic={} action=\"this replica stands still; tried again"
            + " every second\"", id, topic, e);
      }
      return false;
    }
  }

  /** A replica is gone, and its problem with it. */
  void forget(TopicIdPartition id) {
    replicas.remove(id);
  }

  /** Says which settings are stored for a topic, or for all, and passed over. */
  static void tellUnusable(ConfigResource resource, MetadataImage image) {
    image.unusableConfigs(resource).forEach((name, problem) -> LOG.warn(
        "event=topic_setting_unusable topic={} setting={} action=\"it counts as not set\" reason=\"{}\"",
        nameOf(resource), name, problem));
  }

  private static String nameOf(ConfigResource resource) {
    return resource.equals(ConfigResource.CLUSTER) ? ALL_TOPICS : resource.name();
  }

  /**
   * What is wrong now, by topic.
   *
   * @param topics names of those with a replica here
   */
  SortedMap<String, String> all(Set<String> topics, MetadataImage image) {
    SortedMap<String, String> all = new TreeMap<>();
    add(all, ConfigResource.CLUSTER, image);
    topics.forEach(topic -> add(all, ConfigResource.topic(topic), image));
    replicas.forEach((id, problem) -> all.merge(problem.topic(),
        "partition " + id.partition() + " stands still: " + problem.reason(), (one, other) -> one + " " + other));
    return all;
  }

  private static void add(Map<String, String> all, ConfigResource resource, MetadataImage image) {
    SortedMap<String, String> unusable = image.unusableConfigs(resource);
    if (!unusable.isEmpty()) {
      all.put(nameOf(resource), String.join(" ", unusable.values()));
    }
  }
}
