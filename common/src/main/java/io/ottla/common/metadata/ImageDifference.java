package io.ottla.common.metadata;

import io.ottla.common.id.TopicIdPartition;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/** Computes the difference between two images of the same log, in time linear in the number of partitions. */
final class ImageDifference {
  final SortedMap<TopicIdPartition, PartitionState> changedPartitions = new TreeMap<>();
  final SortedMap<UUID, TopicImage> createdTopics = new TreeMap<>();
  final SortedMap<UUID, TopicImage> deletedTopics = new TreeMap<>();
  final SortedSet<Integer> changedBrokers = new TreeSet<>();
  final SortedSet<ConfigResource> changedConfigs = new TreeSet<>();

  private final MetadataImage before;
  private final MetadataImage after;

  ImageDifference(MetadataImage before, MetadataImage after) {
    require(after.index() >= before.index() && after.term() >= before.term(), "an earlier entry");
    require(after.nextProducerId() >= before.nextProducerId(), "a lower next producer id");
    require(after.level() >= before.level(), "a lower metadata level");
    this.before = before;
    this.after = after;
    require(after.registry().nextId() >= before.registry().nextId(), "a lower next schema id");
    compareBrokers();
    compareTopics();
    collectChanged(changedConfigs, before.allConfigs(), after.allConfigs());
  }

  private void compareBrokers() {
    collectChanged(changedBrokers, before.brokers(), after.brokers());
    for (int id : changedBrokers) {
      BrokerRegistration old = before.brokers().get(id);
      BrokerRegistration now = after.brokers().get(id);
      require(old == null || now == null || now.brokerEpoch() >= old.brokerEpoch(), "an earlier epoch of broker " + id);
    }
  }

  @SuppressWarnings("ReferenceEquality") // Successive images share the objects of unchanged topics.
  private void compareTopics() {
    for (TopicImage old : before.topics()) {
      if (after.topic(old.id()).isEmpty()) {
        deletedTopics.put(old.id(), old);
      }
    }
    for (TopicImage topic : after.topics()) {
      TopicImage old = before.topicsById().get(topic.id());
      if (old == null) {
        createdTopics.put(topic.id(), topic);
        comparePartitions(List.of(), topic);
      } else if (old != topic) {
        require(old.name().equals(topic.name()) && old.partitions().size() <= topic.partitions().size(),
            "an earlier state of topic " + old.name());
        comparePartitions(old.partitions(), topic);
        if (!old.schema().equals(topic.schema())) {
          require(old.schema().version() <= topic.schema().version(), "an earlier schema of topic " + old.name());
          changedConfigs.add(ConfigResource.topic(topic.name()));
        }
      }
    }
  }

  private void comparePartitions(List<PartitionState> old, TopicImage topic) {
    for (int number = 0; number < topic.partitions().size(); number++) {
      PartitionState state = topic.partitions().get(number);
      PartitionState was = number < old.size() ? old.get(number) : null;
      if (was == null || !was.equals(state)) {
        require(was == null
            || (state.partitionEpoch() > was.partitionEpoch() && state.leaderEpoch() >= was.leaderEpoch()),
            "an earlier epoch, or a different state for the same epoch, in a partition of topic " + topic.name());
        changedPartitions.put(new TopicIdPartition(topic.id(), number), state);
      }
    }
  }

  private static <K, V> void collectChanged(Set<K> changed, Map<K, V> before, Map<K, V> after) {
    before.forEach((key, value) -> {
      if (!after.containsKey(key)) {
        changed.add(key);
      }
    });
    after.forEach((key, value) -> {
      if (!Objects.equals(before.get(key), value)) {
        changed.add(key);
      }
    });
  }

  /**
   * Throws unless {@code holds}. Epochs and indexes never decrease within one log, so a lower value in the later image
   * means that the two images come from different histories.
   */
  private void require(boolean holds, String violation) {
    if (!holds) {
      throw new MetadataReplayException(after + " does not follow " + before + ": it has " + violation);
    }
  }
}
