package io.ottla.common.metadata.mirror;

import io.ottla.common.metadata.InternalTopic;
import java.util.List;
import java.util.Set;

/**
 * The definition of a mirror. In its patterns, a trailing {@code *} matches any suffix.
 *
 * @param source the name of the brokers' file with the connection settings
 * @param sourceClusterId the id that the source had when the mirror was created
 */
public record Mirror(String name, String source, String sourceClusterId, List<String> topics,
    List<String> excludeTopics, List<String> groups, List<String> excludeGroups, boolean paused) {
  public static final int MAX_PER_CLUSTER = 10;
  public static final int MAX_PATTERNS = 1_000;
  /** The internal topics of Ottla and Kafka. */
  private static final Set<String> INTERNAL_TOPICS =
      Set.of(InternalTopic.OFFSETS.usualName(), InternalTopic.QUEUES.usualName(),
          InternalTopic.TRANSACTIONS.usualName(), "__share_group_state", "__cluster_metadata", "__remote_log_metadata");

  public Mirror {
    topics = List.copyOf(topics);
    excludeTopics = List.copyOf(excludeTopics);
    groups = List.copyOf(groups);
    excludeGroups = List.copyOf(excludeGroups);
  }

  /** Returns whether a topic holds the state of its own cluster, and so cannot be mirrored. */
  public static boolean isInternal(String topic) {
    return INTERNAL_TOPICS.contains(topic);
  }

  /** Returns whether the patterns match a topic that could be mirrored. */
  public boolean matchesTopic(String topic) {
    return !isInternal(topic) && matches(topics, topic) && !matches(excludeTopics, topic);
  }

  /** Returns whether the mirror copies a topic. A name that starts with {@code __} needs such a pattern. */
  public boolean selectsTopic(String topic) {
    return matchesTopic(topic) && (!topic.startsWith("__")
        || matches(topics.stream().filter(pattern -> pattern.startsWith("__")).toList(), topic));
  }

  public boolean selectsGroup(String group) {
    return matches(groups, group) && !matches(excludeGroups, group);
  }

  public static boolean matches(List<String> patterns, String name) {
    return patterns.stream().anyMatch(
        pattern -> isPrefix(pattern) ? name.regionMatches(0, pattern, 0, pattern.length() - 1) : name.equals(pattern));
  }

  public static boolean isPrefix(String pattern) {
    return pattern.endsWith("*");
  }

  public Mirror withPaused(boolean value) {
    return new Mirror(name, source, sourceClusterId, topics, excludeTopics, groups, excludeGroups, value);
  }

  public Mirror withoutTopics() {
    return new Mirror(name, source, sourceClusterId, List.of(), excludeTopics, groups, excludeGroups, paused);
  }

  public Mirror pinnedTo(String clusterId) {
    return new Mirror(name, source, clusterId, topics, excludeTopics, groups, excludeGroups, paused);
  }
}
