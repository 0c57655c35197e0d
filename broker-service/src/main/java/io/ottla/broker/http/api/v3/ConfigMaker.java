package io.ottla.broker.http.api.v3;

import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.metadata.settings.ConfigKey;
import io.ottla.common.metadata.settings.ConfigValue;
import io.ottla.common.metadata.settings.TopicConfigs;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;

/**
 * Turns settings into resources. Those of the cluster and of brokers are what the metadata say, so that every broker
 * gives the same answer for any; they are changed where a node's own settings are.
 */
final class ConfigMaker {
  private static final String BROKER_RACK = "broker.rack";

  private final Resources at;
  private final MetadataImage image;

  ConfigMaker(Resources at, MetadataImage image) {
    this.at = at;
    this.image = image;
  }

  TopicConfigResource topic(TopicImage topic, ConfigValue value) {
    String name = value.name();
    ConfigKey key = TopicConfigs.key(name).orElseThrow();
    List<ConfigSynonym> synonyms = new ArrayList<>();
    add(synonyms, name, image.configs(ConfigResource.topic(topic.name())).get(name), ConfigSource.DYNAMIC_TOPIC_CONFIG);
    synonyms.addAll(clusterWide(key.clusterName()));
    return new TopicConfigResource("KafkaTopicConfig",
        at.metadata(ResourceMaker.topicPath(topic.name()) + "/configs/" + name,
            "/topic=" + topic.name() + "/config=" + name),
        at.clusterId(), topic.name(), name, value.value(), value.source() != ConfigValue.Source.TOPIC, false, false,
        source(value.source()), synonyms, warning(topic, key));
  }

  private @Nullable String warning(TopicImage topic, ConfigKey key) {
    ConfigResource resource = ConfigResource.topic(topic.name());
    String unusable = image.unusableConfigs(resource).get(key.name());
    return unusable != null || !image.configs(resource).containsKey(key.name()) ? unusable : key.warning().orElse(null);
  }

  /** For the answer to a request that sets these: a {@code Warning} for each that has no effect. */
  static HttpHeaders warnings(Collection<String> names) {
    HttpHeaders headers = new HttpHeaders();
    names.stream().flatMap(name -> TopicConfigs.key(name).stream()).flatMap(key -> key.warning().stream())
        .forEach(text -> headers.add(HttpHeaders.WARNING, "299 - \"" + text + '"'));
    return headers;
  }

  private static ConfigSource source(ConfigValue.Source source) {
    return switch (source) {
      case TOPIC -> ConfigSource.DYNAMIC_TOPIC_CONFIG;
      case CLUSTER -> ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG;
      case DEFAULT -> ConfigSource.DEFAULT_CONFIG;
    };
  }

  /** What is the same on all brokers, by name. */
  List<ClusterConfigResource> ofCluster() {
    return clusterWide().values().stream().map(synonyms -> {
      ConfigSynonym inForce = synonyms.getFirst();
      String name = inForce.name();
      return new ClusterConfigResource("KafkaClusterConfig", at.metadata("/broker-configs/" + name, "/config=" + name),
          at.clusterId(), "BROKER", name, inForce.value(), inForce.source() == ConfigSource.DEFAULT_CONFIG,
          !ClusterConfigs.isDynamic(name), false, inForce.source(), synonyms);
    }).toList();
  }

  /** What is in force for a broker, by name. */
  List<BrokerConfigResource> of(BrokerRegistration broker) {
    SortedMap<String, List<ConfigSynonym>> configs = clusterWide();
    int id = broker.brokerId();
    image.configs(ConfigResource.broker(id)).forEach((name, value) -> configs.merge(name,
        List.of(new ConfigSynonym(name, value, ConfigSource.DYNAMIC_BROKER_CONFIG)), ConfigMaker::join));
    configs.put("node.id", List.of(new ConfigSynonym("node.id", "" + id, ConfigSource.STATIC_BROKER_CONFIG)));
    String rack = broker.rack();
    if (rack != null) {
      configs.put(BROKER_RACK, List.of(new ConfigSynonym(BROKER_RACK, rack, ConfigSource.STATIC_BROKER_CONFIG)));
    }
    return configs.values().stream().map(synonyms -> {
      ConfigSynonym inForce = synonyms.getFirst();
      String name = inForce.name();
      return new BrokerConfigResource("KafkaBrokerConfig",
          at.metadata("/brokers/" + id + "/configs/" + name, "/broker=" + id + "/config=" + name), at.clusterId(), id,
          name, inForce.value(), inForce.source() == ConfigSource.DEFAULT_CONFIG, true, false, inForce.source(),
          synonyms);
    }).toList();
  }

  private static List<ConfigSynonym> join(List<ConfigSynonym> weaker, List<ConfigSynonym> stronger) {
    List<ConfigSynonym> all = new ArrayList<>(stronger);
    all.addAll(weaker);
    return all;
  }

  private SortedMap<String, List<ConfigSynonym>> clusterWide() {
    SortedMap<String, List<ConfigSynonym>> configs = new TreeMap<>();
    TopicConfigs.all().values().forEach(key -> configs.put(key.clusterName(), clusterWide(key.clusterName())));
    image.configs(ConfigResource.CLUSTER).keySet().forEach(name -> configs.put(name, clusterWide(name)));
    return configs;
  }

  /** Where the value of a cluster-wide setting could come from, the strongest first. */
  private List<ConfigSynonym> clusterWide(String name) {
    List<ConfigSynonym> synonyms = new ArrayList<>();
    add(synonyms, name, image.configs(ConfigResource.CLUSTER).get(name), ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);
    TopicConfigs.all().values().stream().filter(key -> key.clusterName().equals(name)).findFirst()
        .ifPresent(key -> add(synonyms, name, key.defaultValue(), ConfigSource.DEFAULT_CONFIG));
    return synonyms;
  }

  private static void add(List<ConfigSynonym> synonyms, String name, @Nullable String value, ConfigSource source) {
    if (value != null) {
      synonyms.add(new ConfigSynonym(name, value, source));
    }
  }
}
