package io.ottla.common.metadata;

import io.ottla.common.metadata.settings.BrokerConfigs;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.metadata.settings.ConfigKey;
import io.ottla.common.metadata.settings.ConfigValue;
import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.common.metadata.settings.TopicSettings;
import io.ottla.common.security.SecurityImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;
import org.pcollections.TreePMap;

/**
 * The whole metadata after one entry. Immutable and shared freely between threads; successive images share all that did
 * not change, so changing one partition among 100,000 costs microseconds. Only {@link MetadataDelta} and
 * {@link ImageBuilder} make new ones.
 */
public final class MetadataImage {
  /** Nothing yet: before the first entry. */
  public static final MetadataImage EMPTY = new MetadataImage(0, 0, TreePMap.empty(), HashTreePMap.empty(),
      TreePMap.empty(), TreePMap.empty(), 0, MetadataLevel.FIRST, SecurityImage.EMPTY);

  private final long index;
  private final long term;
  private final TreePMap<Integer, BrokerRegistration> brokers;
  private final HashPMap<UUID, TopicImage> topicsById;
  private final TreePMap<String, UUID> topicIdsByName;
  private final TreePMap<ConfigResource, TreePMap<String, String>> configs;
  private final long nextProducerId;
  private final int level;
  private final SecurityImage security;
  private final @Nullable UUID offsetsTopicId;

  MetadataImage(long index, long term, TreePMap<Integer, BrokerRegistration> brokers,
      HashPMap<UUID, TopicImage> topicsById, TreePMap<String, UUID> topicIdsByName,
      TreePMap<ConfigResource, TreePMap<String, String>> configs, long nextProducerId, int level,
      SecurityImage security) {
    this.index = index;
    this.term = term;
    this.brokers = brokers;
    this.topicsById = topicsById;
    this.topicIdsByName = topicIdsByName;
    this.configs = configs;
    this.nextProducerId = nextProducerId;
    this.level = level;
    this.security = security;
    TreePMap<String, String> cluster = configs.get(ConfigResource.CLUSTER);
    String mark = cluster == null ? null : cluster.get(ClusterConfigs.OFFSETS_TOPIC_ID);
    this.offsetsTopicId = mark == null ? null : UUID.fromString(mark);
  }

  /** Index of the last entry in this image, 0 for none. */
  public long index() {
    return index;
  }

  /** Term of the last entry in this image, 0 for none. */
  public long term() {
    return term;
  }

  /** Registered brokers by id, fenced ones included. */
  public TreePMap<Integer, BrokerRegistration> brokers() {
    return brokers;
  }

  /** A registered broker. */
  public Optional<BrokerRegistration> broker(int brokerId) {
    return Optional.ofNullable(brokers.get(brokerId));
  }

  /** Whether a broker is registered, unfenced and not shutting down. */
  public boolean isActive(int brokerId) {
    BrokerRegistration broker = brokers.get(brokerId);
    return broker != null && broker.active();
  }

  /** Whether a broker is being decommissioned: it gets no new replicas, and those it has go elsewhere. */
  public boolean isDecommissioning(int brokerId) {
    return Boolean.parseBoolean(configs(ConfigResource.broker(brokerId)).get(BrokerConfigs.DECOMMISSION));
  }

  /** Topic ids by name, in name order. */
  public TreePMap<String, UUID> topicIdsByName() {
    return topicIdsByName;
  }

  /** The same, but without the names of the topics that somebody is not to see. Linear. */
  public MetadataImage showing(Predicate<String> visible) {
    List<String> hidden = topicIdsByName.keySet().stream().filter(visible.negate()).toList();
    return hidden.isEmpty()
        ? this
        : new MetadataImage(index, term, brokers, topicsById, topicIdsByName.minusAll(hidden), configs, nextProducerId,
            level, security);
  }

  /** Number of topics. */
  public int topicCount() {
    return topicIdsByName.size();
  }

  /** All topics in name order. Linear; for scans. */
  public List<TopicImage> topics() {
    List<TopicImage> topics = new ArrayList<>(topicIdsByName.size());
    for (UUID id : topicIdsByName.values()) {
      topics.add(liveTopic(id));
    }
    return topics;
  }

  /** A topic by id. */
  public Optional<TopicImage> topic(UUID id) {
    return Optional.ofNullable(topicsById.get(id));
  }

  /** A topic by name. */
  public Optional<TopicImage> topic(String name) {
    UUID id = topicIdsByName.get(name);
    return id == null ? Optional.empty() : topic(id);
  }

  /** The internal topic that keeps consumer groups. What makes it that is a mark: its name may be any. */
  public Optional<TopicImage> offsetsTopic() {
    return offsetsTopicId == null ? Optional.empty() : topic(offsetsTopicId);
  }

  /** Whether a topic belongs to the cluster: clients may read it, and neither write to it nor delete it. */
  public boolean isInternal(TopicImage topic) {
    return topic.id().equals(offsetsTopicId);
  }

  /** A partition by topic id and number. */
  public Optional<PartitionState> partition(UUID topicId, int partition) {
    TopicImage topic = topicsById.get(topicId);
    return topic == null ? Optional.empty() : topic.partition(partition);
  }

  /** Visits every partition in the order of topic names and partition numbers. Linear; for scans. */
  public void forEachPartition(PartitionVisitor visitor) {
    for (UUID id : topicIdsByName.values()) {
      TopicImage topic = liveTopic(id);
      List<PartitionState> partitions = topic.partitions();
      for (int number = 0; number < partitions.size(); number++) {
        visitor.visit(topic, number, partitions.get(number));
      }
    }
  }

  /** Settings stored for a resource, by key; empty when there are none. */
  public SortedMap<String, String> configs(ConfigResource resource) {
    TreePMap<String, String> stored = configs.get(resource);
    return stored == null ? TreePMap.empty() : stored;
  }

  /** A cluster-wide setting as stored. */
  public Optional<String> clusterConfig(String key) {
    return Optional.ofNullable(configs(ConfigResource.CLUSTER).get(key));
  }

  /**
   * The value in force for a topic's setting, in its usual spelling: topic, then cluster, then default. A stored value
   * that the catalogue does not accept (any more) is passed over, so that it does no harm but to be missing. The key
   * must be in the catalogue.
   */
  public ConfigValue topicConfig(TopicImage topic, String name) {
    return inForce(configs(ConfigResource.topic(topic.name())), keyOf(name));
  }

  /** What the settings in force for a topic mean. */
  public TopicSettings settings(TopicImage topic) {
    return settings(configs(ConfigResource.topic(topic.name())));
  }

  /** What the settings in force would mean for a topic that stored these itself. */
  public TopicSettings settings(Map<String, String> own) {
    return new TopicSettings(name -> inForce(own, keyOf(name)).value());
  }

  /** Settings stored for a topic, or as the cluster's defaults, that are passed over, each with the reason; by name. */
  public SortedMap<String, String> unusableConfigs(ConfigResource resource) {
    TreeMap<String, String> unusable = new TreeMap<>();
    configs(resource).forEach((name, value) -> {
      Optional<ConfigKey> key = resource.type() == ConfigResource.Type.TOPIC
          ? TopicConfigs.key(name)
          : TopicConfigs.keyOfDefault(name);
      key.flatMap(known -> known.problem(value)).ifPresent(problem -> unusable.put(name, problem));
    });
    return unusable;
  }

  /** All settings in force for a topic, in name order. */
  public List<ConfigValue> topicConfigs(TopicImage topic) {
    return TopicConfigs.all().values().stream()
        .map(key -> inForce(configs(ConfigResource.topic(topic.name())), key)).toList();
  }

  /** All settings in force for a topic by name, as plain values; empty for an unknown topic. */
  public SortedMap<String, String> effectiveTopicConfigs(UUID topicId) {
    TreeMap<String, String> values = new TreeMap<>();
    topic(topicId).ifPresent(topic -> topicConfigs(topic).forEach(v -> values.put(v.name(), v.value())));
    return values;
  }

  /**
   * Least in-sync replicas in force for one partition: the configured number, but no more than it has replicas that
   * count.
   */
  public int effectiveMinIsr(TopicImage topic, PartitionState partition) {
    return Math.min(configuredMinIsr(topic), partition.countedReplicas());
  }

  /** As the other form, for the topic's first partition; 1 for an unknown topic. */
  public int effectiveMinIsr(UUID topicId) {
    return topic(topicId).map(topic -> effectiveMinIsr(topic, topic.partitions().getFirst())).orElse(1);
  }

  /** The configured least number of in-sync replicas of a topic, whatever its replica count. */
  public int configuredMinIsr(TopicImage topic) {
    return settings(topic).minInsyncReplicas();
  }

  /** The cluster's {@link MetadataLevel}. */
  public int level() {
    return level;
  }

  /** Users, API keys, access control entries and quotas. */
  public SecurityImage security() {
    return security;
  }

  /** The first producer id that no broker has been given. */
  public long nextProducerId() {
    return nextProducerId;
  }

  /** The durability mode of the cluster: {@code sync} until something else is stored. */
  public String durability() {
    return clusterConfig(ClusterConfigs.DURABILITY).orElse(ClusterConfigs.DURABILITY_SYNC);
  }

  /**
   * Digest of the content, as lower-case hexadecimal SHA-256: equal exactly when the content is equal, however it came
   * about. The index is left out, since entries that concern only the quorum move it without changing anything.
   */
  public String digest() {
    return ImageDigest.of(this);
  }

  /** The stored settings of all resources. */
  public TreePMap<ConfigResource, TreePMap<String, String>> allConfigs() {
    return configs;
  }

  HashPMap<UUID, TopicImage> topicsById() {
    return topicsById;
  }

  @Override
  public String toString() {
    return "MetadataImage[index=" + index + ", term=" + term + ", brokers=" + brokers.size() + ", topics="
        + topicIdsByName.size() + "]";
  }

  private TopicImage liveTopic(UUID id) {
    TopicImage topic = topicsById.get(id);
    if (topic == null) {
      throw new IllegalStateException("topic " + id + " has a name but no state");
    }
    return topic;
  }

  private static ConfigKey keyOf(String name) {
    return TopicConfigs.key(name)
        .orElseThrow(() -> new IllegalArgumentException("unknown topic configuration " + name));
  }

  private ConfigValue inForce(Map<String, String> own, ConfigKey key) {
    return usable(own.get(key.name()), key, ConfigValue.Source.TOPIC)
        .or(() -> usable(configs(ConfigResource.CLUSTER).get(key.clusterName()), key, ConfigValue.Source.CLUSTER))
        .orElseGet(() -> new ConfigValue(key.name(), key.defaultValue(), ConfigValue.Source.DEFAULT));
  }

  private static Optional<ConfigValue> usable(@Nullable String stored, ConfigKey key, ConfigValue.Source source) {
    return stored == null
        ? Optional.empty()
        : key.canonical(stored).map(value -> new ConfigValue(key.name(), value, source));
  }

  /** Receives the partitions of a scan. */
  @FunctionalInterface
  public interface PartitionVisitor {
    /** Called once per partition. */
    void visit(TopicImage topic, int partition, PartitionState state);
  }
}
