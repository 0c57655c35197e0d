package io.ottla.common.metadata;

import io.ottla.common.metadata.mirror.MirrorImage;
import io.ottla.common.metadata.queue.QueueImage;
import io.ottla.common.metadata.queue.QueuesByTopic;
import io.ottla.common.metadata.registry.RegistryImage;
import io.ottla.common.metadata.remote.RemoteImage;
import io.ottla.common.metadata.settings.BrokerConfigs;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.metadata.settings.ConfigKey;
import io.ottla.common.metadata.settings.ConfigValue;
import io.ottla.common.metadata.settings.DegradationConfigs;
import io.ottla.common.metadata.settings.GroupConfigs;
import io.ottla.common.metadata.settings.RemoteConfigs;
import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.common.metadata.settings.TopicSettings;
import io.ottla.common.security.SecurityImage;
import java.util.ArrayList;
import java.util.EnumMap;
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
 * An immutable view of all cluster metadata as of one log entry, safe to share between threads. Images are persistent
 * data structures: successive images share all unchanged parts, so changing one partition among 100,000 takes
 * microseconds. Only {@link MetadataDelta} and {@link ImageBuilder} create new images.
 */
public final class MetadataImage {
  /** The image before the first log entry. */
  public static final MetadataImage EMPTY = new MetadataImage(0, 0, TreePMap.empty(), HashTreePMap.empty(),
      TreePMap.empty(), TreePMap.empty(), 0, OldLevels.FIRST, SecurityImage.EMPTY, QueueImage.EMPTY,
      RegistryImage.EMPTY, RemoteImage.EMPTY, MirrorImage.EMPTY);

  private final long index;
  private final long term;
  private final TreePMap<Integer, BrokerRegistration> brokers;
  private final HashPMap<UUID, TopicImage> topicsById;
  private final TreePMap<String, UUID> topicIdsByName;
  private final TreePMap<ConfigResource, TreePMap<String, String>> configs;
  private final long nextProducerId;
  private final int level;
  private final SecurityImage security;
  private final QueueImage queues;
  private final RegistryImage registry;
  private final RemoteImage remote;
  private final MirrorImage mirrors;
  private final Map<InternalTopic, UUID> internalTopicIds = new EnumMap<>(InternalTopic.class);
  private final int avoidedBroker;
  private final FullDirectories fullDirectories;
  private volatile @Nullable QueuesByTopic queuesByTopic;

  MetadataImage(long index, long term, TreePMap<Integer, BrokerRegistration> brokers,
      HashPMap<UUID, TopicImage> topicsById, TreePMap<String, UUID> topicIdsByName,
      TreePMap<ConfigResource, TreePMap<String, String>> configs, long nextProducerId, int level,
      SecurityImage security, QueueImage queues, RegistryImage registry, RemoteImage remote, MirrorImage mirrors) {
    this.remote = remote;
    this.mirrors = mirrors;
    this.queues = queues;
    this.registry = registry;
    this.index = index;
    this.term = term;
    this.brokers = brokers;
    this.topicsById = topicsById;
    this.topicIdsByName = topicIdsByName;
    this.configs = configs;
    this.nextProducerId = nextProducerId;
    this.level = level;
    this.security = security;
    for (InternalTopic internal : InternalTopic.values()) {
      clusterConfig(internal.idSetting()).ifPresent(id -> internalTopicIds.put(internal, UUID.fromString(id)));
    }
    this.avoidedBroker = Degradation.of(this)
        .filter(_ -> Boolean.parseBoolean(clusterSetting(DegradationConfigs.ENABLE))).map(Degradation::brokerId)
        .orElse(Integer.MIN_VALUE);
    this.fullDirectories = new FullDirectories(this);
  }

  /** Returns the index of the last entry applied to this image, or 0 if there is none. */
  public long index() {
    return index;
  }

  /** Returns the term of the last entry applied to this image, or 0 if there is none. */
  public long term() {
    return term;
  }

  /** Returns the registered brokers by id, including fenced brokers. */
  public TreePMap<Integer, BrokerRegistration> brokers() {
    return brokers;
  }

  public Optional<BrokerRegistration> broker(int brokerId) {
    return Optional.ofNullable(brokers.get(brokerId));
  }

  /** Returns whether a broker is registered, unfenced and not shutting down. */
  public boolean isActive(int brokerId) {
    BrokerRegistration broker = brokers.get(brokerId);
    return broker != null && broker.active();
  }

  /** Returns whether a broker has a {@link Degradation}, and the cluster is set to route around it. */
  public boolean isAvoided(int brokerId) {
    return brokerId == avoidedBroker;
  }

  public FullDirectories fullDirectories() {
    return fullDirectories;
  }

  /** Returns whether a broker is being decommissioned, so it gets no new replicas and its replicas are reassigned. */
  public boolean isDecommissioning(int brokerId) {
    return Boolean.parseBoolean(configs(ConfigResource.broker(brokerId)).get(BrokerConfigs.DECOMMISSION));
  }

  public TreePMap<String, UUID> topicIdsByName() {
    return topicIdsByName;
  }

  /**
   * Returns a view of this image in which the topics whose names do not match {@code visible} cannot be listed or found
   * by name, to hide them from a client. Takes time linear in the number of topics.
   */
  public MetadataImage withVisibleTopics(Predicate<String> visible) {
    List<String> hidden = topicIdsByName.keySet().stream().filter(visible.negate()).toList();
    return hidden.isEmpty()
        ? this
        : new MetadataImage(index, term, brokers, topicsById, topicIdsByName.minusAll(hidden), configs, nextProducerId,
            level, security, queues, registry, remote, mirrors);
  }

  /** Returns this image with the first records of the next entry, for deciding the rest of that entry. */
  public MetadataImage withPending(List<MetadataRecord> records) {
    MetadataImage next = MetadataDelta.apply(this, index + 1, term, records);
    return new MetadataImage(index, term, next.brokers, next.topicsById, next.topicIdsByName, next.configs,
        next.nextProducerId, next.level, next.security, next.queues, next.registry, next.remote, next.mirrors);
  }

  public int topicCount() {
    return topicIdsByName.size();
  }

  /** Returns all topics, sorted by name. Takes linear time and is intended for scans. */
  public List<TopicImage> topics() {
    List<TopicImage> topics = new ArrayList<>(topicIdsByName.size());
    for (UUID id : topicIdsByName.values()) {
      topics.add(liveTopic(id));
    }
    return topics;
  }

  public Optional<TopicImage> topic(UUID id) {
    return Optional.ofNullable(topicsById.get(id));
  }

  public Optional<TopicImage> topic(String name) {
    UUID id = topicIdsByName.get(name);
    return id == null ? Optional.empty() : topic(id);
  }

  /**
   * Returns the internal topic that stores consumer groups. A cluster setting identifies this topic by id, so it can
   * have any name.
   */
  public Optional<TopicImage> offsetsTopic() {
    return topic(InternalTopic.OFFSETS);
  }

  /** Returns an internal topic, unless it has not been created yet. */
  public Optional<TopicImage> topic(InternalTopic internal) {
    UUID id = internalTopicIds.get(internal);
    return id == null ? Optional.empty() : topic(id);
  }

  /** Returns which internal topic this is, or empty for a user topic. */
  public Optional<InternalTopic> internalUse(TopicImage topic) {
    return internalTopicIds.keySet().stream().filter(one -> topic.id().equals(internalTopicIds.get(one))).findFirst();
  }

  /** Returns the queues and subscriptions. */
  public QueueImage queues() {
    return queues;
  }

  /** Returns the index of {@link #queues} by topic, which is built on first use. */
  public QueuesByTopic queuesByTopic() {
    QueuesByTopic known = queuesByTopic;
    if (known == null) {
      known = new QueuesByTopic(queues.values());
      queuesByTopic = known;
    }
    return known;
  }

  /** Returns whether a topic is internal. Clients may read an internal topic, but may not write to it or delete it. */
  public boolean isInternal(TopicImage topic) {
    return internalTopicIds.containsValue(topic.id());
  }

  public Optional<PartitionState> partition(UUID topicId, int partition) {
    TopicImage topic = topicsById.get(topicId);
    return topic == null ? Optional.empty() : topic.partition(partition);
  }

  /** Visits every partition, ordered by topic name and partition number. Takes linear time. */
  public void forEachPartition(PartitionVisitor visitor) {
    for (UUID id : topicIdsByName.values()) {
      TopicImage topic = liveTopic(id);
      List<PartitionState> partitions = topic.partitions();
      for (int number = 0; number < partitions.size(); number++) {
        visitor.visit(topic, number, partitions.get(number));
      }
    }
  }

  /** Returns the settings stored for a resource, by key, or an empty map if there are none. */
  public SortedMap<String, String> configs(ConfigResource resource) {
    TreePMap<String, String> stored = configs.get(resource);
    return stored == null ? TreePMap.empty() : stored;
  }

  /** Returns the sorted ids of the groups that have settings. Takes time linear in the resources with settings. */
  public List<String> groupsWithConfigs() {
    return configs.keySet().stream().filter(resource -> resource.type() == ConfigResource.Type.GROUP)
        .map(ConfigResource::name).toList();
  }

  /** Returns the session timeout of the groups that do not set their own. */
  public long defaultSessionTimeoutMs() {
    ConfigKey key = GroupConfigs.SESSION_TIMEOUT;
    return Long.parseLong(clusterConfig(key.clusterName()).orElse(key.defaultValue()));
  }

  /** Returns the effective value of a cluster-only setting. */
  public String clusterSetting(ConfigKey key) {
    return clusterConfig(key.name()).flatMap(key::canonical).orElse(key.defaultValue());
  }

  public Optional<String> clusterConfig(String key) {
    return Optional.ofNullable(configs(ConfigResource.CLUSTER).get(key));
  }

  /**
   * Returns the effective value of a topic setting in canonical form. The topic's own value takes precedence over the
   * cluster-wide default, which takes precedence over the built-in default. A stored value that is invalid in this
   * version is treated as unset. The setting must be defined in {@link TopicConfigs}.
   */
  public ConfigValue topicConfig(TopicImage topic, String name) {
    return effectiveValue(configs(ConfigResource.topic(topic.name())), keyOf(name));
  }

  public TopicSettings settings(TopicImage topic) {
    return settings(configs(ConfigResource.topic(topic.name())));
  }

  /** Returns the parsed effective settings that a topic would have with the given topic-level overrides. */
  public TopicSettings settings(Map<String, String> own) {
    return new TopicSettings(name -> effectiveValue(own, keyOf(name)).value());
  }

  /** Returns the stored topic settings or cluster-wide defaults that are ignored as invalid, each with the reason. */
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

  /** Returns the effective values of all settings, sorted by name. */
  public List<ConfigValue> topicConfigs(TopicImage topic) {
    return TopicConfigs.all().values().stream()
        .map(key -> effectiveValue(configs(ConfigResource.topic(topic.name())), key)).toList();
  }

  /** Returns the effective values of a topic's settings by name, or an empty map if the topic is unknown. */
  public SortedMap<String, String> effectiveTopicConfigs(UUID topicId) {
    TreeMap<String, String> values = new TreeMap<>();
    topic(topicId).ifPresent(topic -> topicConfigs(topic).forEach(v -> values.put(v.name(), v.value())));
    return values;
  }

  /**
   * Returns a partition's effective min ISR: the configured value, capped at {@link PartitionState#countedReplicas}.
   */
  public int effectiveMinIsr(TopicImage topic, PartitionState partition) {
    return Math.min(configuredMinIsr(topic), partition.countedReplicas());
  }

  /** Returns the effective min ISR of the topic's first partition, or 1 if the topic is unknown. */
  public int effectiveMinIsr(UUID topicId) {
    return topic(topicId).map(topic -> effectiveMinIsr(topic, topic.partitions().getFirst())).orElse(1);
  }

  /** Returns a topic's {@code min.insync.replicas}, without capping it at the number of replicas. */
  public int configuredMinIsr(TopicImage topic) {
    return settings(topic).minInsyncReplicas();
  }

  /** Returns the cluster's {@link MetadataLevel}, the equivalent of Kafka's {@code metadata.version}. */
  public int level() {
    return level;
  }

  /** Returns the users, API keys, ACLs and quotas. */
  public SecurityImage security() {
    return security;
  }

  /** Returns the schemas, subjects and settings of the schema registry. */
  public RegistryImage registry() {
    return registry;
  }

  /** Returns the committed state of the bucket. */
  public RemoteImage remote() {
    return remote;
  }

  public MirrorImage mirrors() {
    return mirrors;
  }

  /** Returns the first producer id that has not been allocated to a broker. */
  public long nextProducerId() {
    return nextProducerId;
  }

  /** Returns the cluster's durability mode. The default, {@code sync}, flushes records before acknowledging them. */
  public String durability() {
    return clusterConfig(ClusterConfigs.DURABILITY).orElse(ClusterConfigs.DURABILITY_SYNC);
  }

  /**
   * Returns the SHA-256 digest of the content in lower-case hexadecimal. Two images have the same digest if and only if
   * they have the same content, regardless of their history. The digest excludes the log index, because Raft control
   * entries advance the index without changing the metadata.
   */
  public String digest() {
    return ImageDigest.of(this);
  }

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

  private ConfigValue effectiveValue(Map<String, String> own, ConfigKey key) {
    return usable(own.get(key.name()), key, ConfigValue.Source.TOPIC)
        .or(() -> usable(RemoteConfigs.isInherited(key) ? configs(ConfigResource.CLUSTER).get(key.clusterName()) : null,
            key, ConfigValue.Source.CLUSTER))
        .orElseGet(() -> new ConfigValue(key.name(), key.defaultValue(), ConfigValue.Source.DEFAULT));
  }

  private static Optional<ConfigValue> usable(@Nullable String stored, ConfigKey key, ConfigValue.Source source) {
    return stored == null
        ? Optional.empty()
        : key.canonical(stored).map(value -> new ConfigValue(key.name(), value, source));
  }

  @FunctionalInterface
  public interface PartitionVisitor {
    void visit(TopicImage topic, int partition, PartitionState state);
  }
}
