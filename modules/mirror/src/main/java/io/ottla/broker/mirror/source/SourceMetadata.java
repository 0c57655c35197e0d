package io.ottla.broker.mirror.source;

import io.ottla.common.config.HostAndPort;
import io.ottla.common.metadata.mirror.MirrorTopic;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One reading of a source's metadata. A requested topic that is in neither map does not exist.
 *
 * @param errors the topics whose state is unknown, with the reasons
 */
public record SourceMetadata(String clusterId, List<HostAndPort> brokers, Map<String, Topic> topics,
    Map<String, String> errors) {
  /**
   * @param id null if the source has no topic ids
   * @param leaders the partitions that have a leader, by number
   */
  public record Topic(String name, @Nullable UUID id, int partitions, Map<Integer, Partition> leaders) {
    public Partition requireLeader(int number) {
      Partition partition = leaders.get(number);
      if (partition == null) {
        throw SourceErrors.of("Partition " + name + "-" + number
            + (number < partitions ? " has no leader" : " does not exist") + " in the source.");
      }
      return partition;
    }
  }

  /** @param leaderEpoch -1 if the source reports no reliable epochs */
  public record Partition(String topic, @Nullable UUID topicId, int number, HostAndPort leader, int leaderEpoch) {}

  public Topic require(String name) {
    Topic topic = topics.get(name);
    if (topic == null) {
      throw SourceErrors.of(errors.getOrDefault(name, "Topic " + name + " does not exist in the source."));
    }
    return topic;
  }

  /** Returns the source of a mirror topic, and throws if it is gone or has been re-created. */
  public Topic require(MirrorTopic copy) {
    Topic topic = require(copy.topic());
    if (!copy.isCopyOf(topic.id())) {
      throw SourceErrors.of("Topic " + topic.name() + " has been re-created in the source. Fail its copy over, or "
          + "delete the copy to start a new one.");
    }
    return topic;
  }
}
