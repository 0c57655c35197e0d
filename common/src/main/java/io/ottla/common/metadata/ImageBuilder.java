package io.ottla.common.metadata;

import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.MetadataRecord.FeatureLevel;
import io.ottla.common.metadata.MetadataRecord.MirrorRecord;
import io.ottla.common.metadata.MetadataRecord.RemoteRecord;
import io.ottla.common.metadata.MetadataRecord.SchemaRecord;
import io.ottla.common.metadata.MetadataRecord.SecurityRecord;
import io.ottla.common.metadata.mirror.MirrorImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueImage;
import io.ottla.common.metadata.registry.RegistryEditor;
import io.ottla.common.metadata.registry.RegistryImage;
import io.ottla.common.metadata.remote.RemoteImage;
import io.ottla.common.metadata.settings.TopicTyping;
import io.ottla.common.security.SecurityImage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;
import org.pcollections.TreePMap;

/** Builds an image from the lines of a snapshot. Inconsistent lines cause an {@link IllegalArgumentException}. */
public final class ImageBuilder {
  private final long index;
  private final long term;
  private TreePMap<Integer, BrokerRegistration> brokers = TreePMap.empty();
  private HashPMap<UUID, TopicImage> topicsById = HashTreePMap.empty();
  private TreePMap<String, UUID> topicIdsByName = TreePMap.empty();
  private TreePMap<ConfigResource, TreePMap<String, String>> configs = TreePMap.empty();
  private long nextProducerId;
  private int level = OldLevels.FIRST;
  private SecurityImage security = SecurityImage.EMPTY;
  private QueueImage queues = QueueImage.EMPTY;
  private RemoteImage remote = RemoteImage.EMPTY;
  private MirrorImage mirrors = MirrorImage.EMPTY;
  private @Nullable OpenTopic open;
  private @Nullable RegistryEditor registry;

  /** The topic whose partitions are being added. */
  private record OpenTopic(UUID id, String name, int count, List<PartitionState> partitions) {}

  public ImageBuilder(long index, long term) {
    this.index = index;
    this.term = term;
  }

  public void add(BrokerRegistration broker) {
    require(!brokers.containsKey(broker.brokerId()), "broker " + broker.brokerId() + " occurs twice");
    require(broker.brokerEpoch() <= index, "broker " + broker.brokerId() + " was registered after the snapshot");
    brokers = brokers.plus(broker.brokerId(), broker);
  }

  public void beginTopic(UUID id, String name, int partitions) {
    closeTopic();
    require(!topicsById.containsKey(id) && !topicIdsByName.containsKey(name), "topic " + name + " occurs twice");
    require(partitions > 0, "topic " + name + " has no partitions");
    open = new OpenTopic(id, name, partitions, new ArrayList<>());
  }

  /** Adds the next partition of the topic most recently passed to {@link #beginTopic}. */
  public void add(int number, PartitionState state) {
    OpenTopic topic = open;
    if (topic == null || number != topic.partitions.size() || number >= topic.count) {
      throw new IllegalArgumentException("partition " + number + " is out of sequence");
    }
    topic.partitions.add(state);
  }

  /** Adds a config, schema, queue, feature level, security, remote or mirror record, in the form of log entries. */
  public void add(MetadataRecord part) {
    switch (part) {
      case ConfigRecord(ConfigResource resource, String key, String value) when value != null ->
          add(resource, key, value);
      case FeatureLevel(String name, int next) when name.equals(MetadataLevel.FEATURE) -> {
        require(level == OldLevels.FIRST, "level " + next + " after level " + level);
        level = MetadataLevel.requireSupported(next);
      }
      case SchemaRecord schema -> addSchema(schema);
      case MetadataRecord.QueueRecord(QueueDefinition queue) -> {
        closeTopic();
        require(topicsById.containsKey(queue.topicId()) && queues.get(queue.name(), queue.topicId()) == null,
            "queue " + queue.name() + " has no topic or occurs twice");
        queues = queues.plus(queue);
      }
      case RemoteRecord change -> {
        closeTopic();
        remote = remote.apply(change, id -> TopicImage.partitionCount(topicsById.get(id)));
      }
      case MirrorRecord change -> {
        closeTopic();
        mirrors = mirrors.apply(change, topicsById::containsKey);
      }
      case SecurityRecord change -> security = SecurityRecords.apply(security, change, index);
      case ConfigRecord _,FeatureLevel _ -> throw new IllegalArgumentException("invalid record " + part);
      default -> throw new MetadataReplayException("a snapshot cannot contain " + part);
    }
  }

  private void add(ConfigResource resource, String key, String value) {
    TreePMap<String, String> values = configs.get(resource);
    TreePMap<String, String> all = values == null ? TreePMap.empty() : values;
    require(!all.containsKey(key), "setting " + key + " of " + resource + " occurs twice");
    configs = configs.plus(resource, all.plus(key, value));
  }

  private void addSchema(SchemaRecord schema) {
    closeTopic();
    TopicImage topic = topicsById.get(schema.topicId());
    if (topic == null || topic.schema().version() > 0 || schema.schemaVersion() <= 0) {
      throw new IllegalArgumentException("invalid or repeated schema of topic " + schema.topicId());
    }
    topicsById =
        topicsById.plus(topic.id(), topic.withSchema(new TopicSchema(schema.schemaVersion(), schema.document())));
  }

  public void producerIds(long next) {
    require(next > 0 && nextProducerId == 0, "next producer id " + next + " is not positive or is already set "
        + "to " + nextProducerId);
    nextProducerId = next;
  }

  /** Starts the schema registry, and returns the editor to which the caller adds its schemas and subjects. */
  public RegistryEditor beginRegistry(long revision) {
    require(registry == null && revision > 0 && revision <= index, "the registry is repeated or has a wrong revision");
    registry = new RegistryEditor(RegistryImage.EMPTY, revision);
    return registry;
  }

  /** Returns the editor of {@link #beginRegistry}. */
  public RegistryEditor registry() {
    if (registry == null) {
      throw new IllegalArgumentException("a schema or a subject precedes the registry");
    }
    return registry;
  }

  /** Returns the id of the log directory at the given index in the broker's directory list. */
  public UUID directory(int brokerId, int number) {
    BrokerRegistration broker = brokers.get(brokerId);
    if (broker == null || number < 0 || number >= broker.directoryIds().size()) {
      throw new IllegalArgumentException("broker " + brokerId + " has no directory " + number);
    }
    return broker.directoryIds().get(number);
  }

  private void closeTopic() {
    OpenTopic topic = open;
    if (topic != null) {
      require(topic.partitions.size() == topic.count,
          "topic " + topic.name + " has " + topic.partitions.size() + " of " + topic.count + " partitions");
      topicsById = topicsById.plus(topic.id, TopicImage.of(topic.id, topic.name, topic.partitions));
      topicIdsByName = topicIdsByName.plus(topic.name, topic.id);
      open = null;
    }
  }

  private void deriveTyping(ConfigResource resource, Map<String, String> own) {
    UUID id = resource.type() == ConfigResource.Type.TOPIC ? topicIdsByName.get(resource.name()) : null;
    TopicImage topic = id == null ? null : topicsById.get(id);
    if (topic != null && own.keySet().stream().anyMatch(TopicTyping::isSetting)) {
      topicsById = topicsById.plus(topic.id(), topic.withTyping(TopicTyping.of(own)));
    }
  }

  /**
   * Builds the image and verifies its digest.
   *
   * @throws IOException if the image's digest differs from {@code digest}
   * @throws MetadataReplayException if the image violates an invariant
   */
  public MetadataImage build(String digest) throws IOException {
    closeTopic();
    configs.forEach(this::deriveTyping);
    MetadataImage image = new MetadataImage(index, term, brokers, topicsById, topicIdsByName, configs,
        nextProducerId, level, security, queues, registry == null ? RegistryImage.EMPTY : registry.build(), remote,
        mirrors);
    String actual = image.digest();
    if (!actual.equals(digest)) {
      throw new IOException("snapshot " + index + ":" + term + " has digest " + actual + ", but its stored digest "
          + "is " + digest);
    }
    EntryInvariants.checkAll(image);
    return image;
  }

  private static void require(boolean holds, String violation) {
    if (!holds) {
      throw new IllegalArgumentException(violation);
    }
  }
}
