package io.ottla.common.metadata;

import io.ottla.common.id.TopicIdPartition;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Checks the invariants that must hold after every metadata log entry. Every node runs these checks in production: on
 * the partitions, brokers and topics that an entry changes, and on the whole image after loading a snapshot.
 * {@link PartitionState} itself checks the invariants that involve only one partition's state.
 */
final class EntryInvariants {
  private final MetadataImage image;

  private EntryInvariants(MetadataImage image) {
    this.image = image;
  }

  /** Checks the partitions, brokers and topics that an entry has changed. */
  static void check(MetadataImage before, MetadataImage image, EntryApplication entry) {
    new EntryInvariants(image).checkEntry(before, entry);
  }

  static void checkAll(MetadataImage image) {
    EntryInvariants invariants = new EntryInvariants(image);
    image.forEachPartition(invariants::checkPartition);
    image.topics().forEach(EntryInvariants::checkCreated);
    for (ConfigResource resource : image.allConfigs().keySet()) {
      if (resource.type() == ConfigResource.Type.TOPIC && image.topic(resource.name()).isEmpty()) {
        throw new MetadataReplayException("settings exist for unknown topic " + resource.name());
      }
    }
  }

  private void checkEntry(MetadataImage before, EntryApplication entry) {
    @Nullable
    TopicImage topic = null;
    for (Map.Entry<TopicIdPartition, PartitionState> changed : entry.changedPartitions.entrySet()) {
      UUID id = changed.getKey().topicId();
      if (topic == null || !topic.id().equals(id)) {
        topic = image.topic(id).orElseThrow();
      }
      checkPartition(topic, changed.getKey().partition(), changed.getValue());
    }
    for (UUID id : entry.createdTopics) {
      image.topic(id).ifPresent(EntryInvariants::checkCreated);
    }
    checkBrokersThatLeftService(before, entry);
    checkMinIsrChanges(entry);
  }

  private void checkPartition(TopicImage topic, int number, PartitionState state) {
    for (int member : state.isr()) {
      if (!isUnfenced(image, member)) {
        throw violation("fenced or unknown broker " + member + " in the ISR of", topic, number, state);
      }
    }
    checkElr(topic, number, state);
  }

  private void checkElr(TopicImage topic, int number, PartitionState state) {
    if (!state.elr().isEmpty() && state.isr().size() >= image.effectiveMinIsr(topic, state)) {
      throw violation("non-empty ELR although the ISR meets min ISR in", topic, number, state);
    }
  }

  private static void checkCreated(TopicImage topic) {
    if (topic.partitions().isEmpty()) {
      throw new MetadataReplayException("topic " + topic.name() + " has no partitions");
    }
  }

  /**
   * Checks that no broker that the entry fenced, re-registered or unregistered remains in an ISR, including the ISRs of
   * partitions that the entry did not change.
   */
  private void checkBrokersThatLeftService(MetadataImage before, EntryApplication entry) {
    Set<Integer> left = new TreeSet<>();
    for (int id : entry.changedBrokers) {
      if (isUnfenced(before, id) && !isUnfenced(image, id)) {
        left.add(id);
      }
    }
    if (!left.isEmpty()) {
      for (TopicImage topic : image.topics()) {
        left.stream().filter(id -> topic.shares().of(id).inSync() > 0).forEach(id -> checkNotInIsr(topic, id));
      }
    }
  }

  private static void checkNotInIsr(TopicImage topic, int brokerId) {
    for (int number = 0; number < topic.partitions().size(); number++) {
      PartitionState state = topic.partitions().get(number);
      if (state.isr().contains(brokerId)) {
        throw violation("broker " + brokerId + " was fenced or unregistered but is still in the ISR of", topic, number,
            state);
      }
    }
  }

  /** Checks that an entry that lowers min ISR also clears the ELR of each partition whose ISR now meets min ISR. */
  private void checkMinIsrChanges(EntryApplication entry) {
    if (entry.changedConfigs.contains(ConfigResource.CLUSTER)) {
      image.forEachPartition(this::checkElr);
      return;
    }
    for (ConfigResource resource : entry.changedConfigs) {
      if (resource.type() == ConfigResource.Type.TOPIC) {
        image.topic(resource.name()).ifPresent(topic -> {
          for (int number = 0; number < topic.partitions().size(); number++) {
            checkElr(topic, number, topic.partitions().get(number));
          }
        });
      }
    }
  }

  private static boolean isUnfenced(MetadataImage image, int brokerId) {
    BrokerRegistration broker = image.brokers().get(brokerId);
    return broker != null && !broker.fenced();
  }

  private static MetadataReplayException violation(String what, TopicImage topic, int number, PartitionState state) {
    return new MetadataReplayException(what + " " + topic.name() + "-" + number + ": " + state);
  }
}
