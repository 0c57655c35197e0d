package io.ottla.broker.admin;

import io.ottla.common.config.NodeConfig;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.metadata.settings.ConfigKey;
import io.ottla.common.metadata.settings.ConfigValue;
import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.common.security.AclOperation;
import io.ottla.common.wire.admin.AlterClusterConfigsRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest.Change;
import java.util.AbstractList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Operations on the settings of topics, of single brokers and of the cluster. Lists are sorted by name. */
public final class ConfigAdmin {
  private final AuthorizedAdmin cluster;

  public ConfigAdmin(AuthorizedAdmin cluster) {
    this.cluster = cluster;
  }

  public List<ConfigEntry> ofTopic(String topic) {
    cluster.requireOnTopic(AclOperation.DESCRIBE_CONFIGS, topic);
    TopicImage found = cluster.topic(topic);
    MetadataImage image = cluster.image();
    return image.topicConfigs(found).stream().map(value -> ConfigEntry.ofTopic(image, found, value)).toList();
  }

  /** Returns the effective settings of a topic that is created with these valid settings. */
  public List<ConfigEntry.Synonym> ofNewTopic(String topic, Map<String, String> settings) {
    return cluster.allows(AclOperation.DESCRIBE_CONFIGS, topic)
        ? ConfigEntry.ofNewTopic(cluster.image(), settings)
        : List.of();
  }

  /**
   * Returns the settings of the selected topics on which the caller has DESCRIBE_CONFIGS, each with the topic's name.
   * The list creates its elements lazily, because the settings of thousands of topics would not fit in the heap.
   */
  public List<Map.Entry<String, ConfigEntry>> ofTopics(Predicate<String> selected) {
    List<TopicImage> topics = cluster.visibleImage().topics().stream()
        .filter(topic -> selected.test(topic.name()) && cluster.allows(AclOperation.DESCRIBE_CONFIGS, topic.name()))
        .toList();
    MetadataImage image = cluster.image();
    List<String> names = List.copyOf(TopicConfigs.all().keySet());
    return new AbstractList<>() {
      @Override
      public Map.Entry<String, ConfigEntry> get(int index) {
        TopicImage topic = topics.get(index / names.size());
        ConfigValue value = image.topicConfig(topic, names.get(index % names.size()));
        return Map.entry(topic.name(), ConfigEntry.ofTopic(image, topic, value));
      }

      @Override
      public int size() {
        return topics.size() * names.size();
      }
    };
  }

  /** Returns the effective values of a topic's settings, or none if the caller lacks DESCRIBE_CONFIGS. */
  public SortedMap<String, String> valuesIfAllowed(TopicImage topic) {
    return cluster.allows(AclOperation.DESCRIBE_CONFIGS, topic.name())
        ? cluster.image().effectiveTopicConfigs(topic.id())
        : new TreeMap<>();
  }

  public List<ConfigEntry> ofCluster() {
    cluster.requireOnCluster(AclOperation.DESCRIBE_CONFIGS);
    return ConfigEntry.ofCluster(cluster.image());
  }

  public record ConsumerTimeouts(int sessionMs, int instanceMs) {}

  /** Returns the cluster's timeouts, or the node's until the cluster has stored them. Needs no ACL. */
  public ConsumerTimeouts consumerTimeouts(NodeConfig.GroupDefaults node) {
    return new ConsumerTimeouts(number(ClusterConfigs.GROUP_CONSUMER_SESSION_TIMEOUT_MS, node.sessionMs()),
        number(ClusterConfigs.CONSUMER_INSTANCE_TIMEOUT_MS, node.instanceMs()));
  }

  private int number(String name, int unset) {
    return cluster.image().clusterConfig(name).map(Integer::parseInt).orElse(unset);
  }

  public List<ConfigEntry> ofBroker(int id) {
    cluster.requireOnCluster(AclOperation.DESCRIBE_CONFIGS);
    return ConfigEntry.ofBroker(cluster.image(), new BrokerAdmin(cluster).describe(id));
  }

  public SortedMap<Integer, List<ConfigEntry>> ofBrokers() {
    cluster.requireOnCluster(AclOperation.DESCRIBE_CONFIGS);
    MetadataImage image = cluster.image();
    SortedMap<Integer, List<ConfigEntry>> configs = new TreeMap<>();
    image.brokers().forEach((id, broker) -> configs.put(id, ConfigEntry.ofBroker(image, broker)));
    return configs;
  }

  /** Returns the setting with this name, or throws NOT_FOUND. */
  public static ConfigEntry find(List<ConfigEntry> configs, String name) {
    return configs.stream().filter(config -> config.name().equals(name)).findFirst().orElseThrow(() -> unknown(name));
  }

  private static OttlaException unknown(String name) {
    if (ClusterConfigs.REMOVED.contains(name)) {
      return ErrorCode.NOT_FOUND.exception("Config " + name + " was removed in release 0.5.0, and has no effect.");
    }
    return ErrorCode.NOT_FOUND.exception("Config " + name + " cannot be found."
        + (name.equals("replica.selector.class") ? " Set the cluster setting replica.selector to rack or leader."
            : ""));
  }

  /** Sets a topic setting, or resets it if {@code value} is null. Returns a warning if the setting has no effect. */
  public List<String> alterTopic(String topic, String name, @Nullable String value) {
    cluster.topic(topic);
    return alterTopic(topic, List.of(new Change(name, value)), false);
  }

  /** Changes a topic's settings atomically. Returns a warning for each setting that is stored but has no effect. */
  public List<String> alterTopic(String topic, List<Change> changes, boolean validateOnly) {
    for (Change change : changes) {
      if (TopicConfigs.key(change.name()).isEmpty()) {
        throw unknown(change.name());
      }
    }
    cluster.topic(topic);
    cluster.administer(new AlterTopicConfigsRequest(topic, changes, validateOnly));
    return warnings(changes.stream().filter(change -> change.value() != null).map(Change::name));
  }

  /** Returns an explanation for each of these topic settings that is stored but has no effect. */
  public static List<String> warnings(Stream<String> names) {
    return names.flatMap(name -> TopicConfigs.key(name).flatMap(ConfigKey::warning).stream()).toList();
  }

  /** Applies the changes to the cluster-wide settings atomically. */
  public void alterCluster(List<Change> changes, boolean validateOnly) {
    cluster.requireOnCluster(AclOperation.ALTER_CONFIGS);
    List<ConfigEntry> known = ConfigEntry.ofCluster(cluster.image());
    changes.stream().map(Change::name).filter(name -> !ClusterConfigs.isDynamic(name))
        .forEach(name -> find(known, name));
    cluster.administer(new AlterClusterConfigsRequest(changes, validateOnly));
  }

  /** Always throws, because the REST API cannot change the settings of a single broker. */
  public void alterBroker(int id, List<String> names) {
    cluster.requireOnCluster(AclOperation.ALTER_CONFIGS);
    List<ConfigEntry> known = ConfigEntry.ofBroker(cluster.image(), new BrokerAdmin(cluster).describe(id));
    names.forEach(name -> find(known, name));
    throw ErrorCode.INVALID_CONFIG.exception("The settings of a single broker cannot be changed at runtime. Restart "
        + "the broker with the new values, or change the cluster-wide setting (broker-configs). Only Kafka's tools "
        + "can change a broker's own throttle rates.");
  }
}
