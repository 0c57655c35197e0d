package io.ottla.common.metadata;

import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A fence between a topic and the deleted topics that had its name. Kafka clients specify topics by name, so the leader
 * epochs of a name must never repeat: a client then detects that its position is invalid, as after a log truncation,
 * and a group coordinator can reject a commit of that position.
 *
 * <p>A deletion stores the next leader epoch of the name. At {@link #MAX_NAMES} names, the lowest epoch moves to an
 * entry that applies to all names without one. A topic that starts above epoch 0 stores its origin as a setting, in the
 * form {@code firstLeaderEpoch@metadataIndex}. Clients can neither read nor change any of these values.
 *
 * @param firstLeaderEpoch the leader epoch at which the topic's partitions start
 * @param metadataIndex the index of the entry that created the topic, or 0 if the topic has no known predecessor
 */
public record TopicOrigin(int firstLeaderEpoch, long metadataIndex) {
  public static final TopicOrigin NO_PREDECESSOR = new TopicOrigin(0, 0);
  /** The number of deleted topics whose names the metadata keeps. */
  public static final int MAX_NAMES = 100;

  private static final ConfigResource DELETED = new ConfigResource(ConfigResource.Type.CLUSTER, "deleted topics");
  private static final String OTHER_NAMES = "*";
  private static final String SETTING = "ottla.topic.origin";

  public static TopicOrigin of(MetadataImage image, TopicImage topic) {
    String stored = image.configs(ConfigResource.topic(topic.name())).get(SETTING);
    if (stored == null) {
      return NO_PREDECESSOR;
    }
    int at = stored.indexOf('@');
    return new TopicOrigin(Integer.parseInt(stored.substring(0, at)), Long.parseLong(stored.substring(at + 1)));
  }

  /** Returns the leader epoch at which a new topic with this name starts. */
  public static int nextLeaderEpoch(MetadataImage image, String name) {
    Map<String, String> deleted = image.configs(DELETED);
    return Integer.parseInt(deleted.getOrDefault(name, deleted.getOrDefault(OTHER_NAMES, "0")));
  }

  /** Returns the records that must follow a topic's record in the next entry. */
  public static List<ConfigRecord> recordsOfCreation(MetadataImage image, String name) {
    List<ConfigRecord> records = new ArrayList<>();
    int epoch = nextLeaderEpoch(image, name);
    if (epoch > 0) {
      records.add(new ConfigRecord(ConfigResource.topic(name), SETTING, epoch + "@" + (image.index() + 1)));
    }
    if (image.configs(DELETED).containsKey(name)) {
      records.add(new ConfigRecord(DELETED, name, null));
    }
    return records;
  }

  /** Returns the records that raise the next leader epoch of every name, because a lost topic may have used it. */
  public static List<ConfigRecord> recordsOfSkip(MetadataImage image, int margin) {
    return Stream.concat(image.configs(DELETED).keySet().stream(), Stream.of(OTHER_NAMES)).distinct()
        .map(name -> new ConfigRecord(DELETED, name,
            Integer.toString(Math.addExact(nextLeaderEpoch(image, name), margin))))
        .toList();
  }

  /** Returns the records that belong in the entry that deletes a topic. */
  public static List<ConfigRecord> recordsOfDeletion(MetadataImage image, TopicImage topic) {
    List<ConfigRecord> records = new ArrayList<>();
    Map<String, String> deleted = image.configs(DELETED);
    List<String> names = deleted.keySet().stream().filter(name -> !name.equals(OTHER_NAMES)).toList();
    if (names.size() >= MAX_NAMES) {
      String lowest = names.stream()
          .reduce((one, other) -> nextLeaderEpoch(image, other) < nextLeaderEpoch(image, one) ? other : one)
          .orElseThrow();
      records.add(new ConfigRecord(DELETED, lowest, null));
      records.add(new ConfigRecord(DELETED, OTHER_NAMES,
          Integer.toString(Math.max(nextLeaderEpoch(image, lowest), nextLeaderEpoch(image, OTHER_NAMES)))));
    }
    int last = topic.partitions().stream().mapToInt(PartitionState::leaderEpoch).max().orElseThrow();
    records.add(new ConfigRecord(DELETED, topic.name(), Integer.toString(Math.addExact(last, 1))));
    return records;
  }
}
