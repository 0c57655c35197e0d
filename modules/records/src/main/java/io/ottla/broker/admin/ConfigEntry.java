package io.ottla.broker.admin;

import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.QueueKind;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.metadata.settings.ConfigKey;
import io.ottla.common.metadata.settings.ConfigValue;
import io.ottla.common.metadata.settings.KeyFormat;
import io.ottla.common.metadata.settings.RemoteConfigs;
import io.ottla.common.metadata.settings.ShareGroupConfigs;
import io.ottla.common.metadata.settings.TopicConfigs;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An effective setting, as in Kafka's DescribeConfigs. It depends only on the metadata, so all brokers agree on it.
 *
 * @param synonyms the setting's values at each level (topic, broker, cluster, default), in order of precedence
 * @param warning the reason why the value that is set on the topic has no effect, or null
 */
public record ConfigEntry(String name, String value, Source source, boolean isDefault, boolean isReadOnly,
    List<Synonym> synonyms, @Nullable String warning) {

  /** The level at which a value is set, under Kafka's names. */
  public enum Source {
    DYNAMIC_TOPIC_CONFIG,
    DYNAMIC_BROKER_CONFIG,
    /** Set for the whole cluster. */
    DYNAMIC_DEFAULT_BROKER_CONFIG,
    /** Reported by the broker when it registered. */
    STATIC_BROKER_CONFIG,
    DEFAULT_CONFIG,
    /** Reported only over the Kafka protocol. */
    DYNAMIC_GROUP_CONFIG
  }

  /** The value of a setting at one level: topic, broker, cluster or default. */
  public record Synonym(String name, String value, Source source) {}

  static ConfigEntry ofTopic(MetadataImage image, TopicImage topic, ConfigValue value) {
    String name = value.name();
    ConfigKey key = TopicConfigs.key(name).orElseThrow();
    ConfigResource resource = ConfigResource.topic(topic.name());
    String own = image.configs(resource).get(name);
    String unusable = image.unusableConfigs(resource).get(name);
    Source source = switch (value.source()) {
      case TOPIC -> Source.DYNAMIC_TOPIC_CONFIG;
      case CLUSTER -> Source.DYNAMIC_DEFAULT_BROKER_CONFIG;
      case DEFAULT -> Source.DEFAULT_CONFIG;
    };
    return new ConfigEntry(name, value.value(), source, source != Source.DYNAMIC_TOPIC_CONFIG, false,
        override(defaults(image, key), name, own, Source.DYNAMIC_TOPIC_CONFIG),
        unusable != null || own == null ? unusable : key.warning().orElse(null));
  }

  /** Returns the defaults that apply to an existing topic, from the highest precedence to the lowest. */
  private static List<Synonym> defaults(MetadataImage image, ConfigKey key) {
    List<Synonym> all = clusterWide(image, key.clusterName());
    return RemoteConfigs.isInherited(key) ? all : List.of(all.getLast());
  }

  static List<Synonym> ofNewTopic(MetadataImage image, Map<String, String> own) {
    return TopicConfigs.all().values().stream().map(key -> {
      String value = own.get(key.name());
      if (key.name().equals(TopicConfigs.KEY_FORMAT)) {
        String format = value == null ? KeyFormat.ofNewTopic(image.level()).value() : value.strip();
        return new Synonym(key.name(), format, Source.DEFAULT_CONFIG);
      }
      // A cluster default that is not inherited is copied to the new topics that are not compacted.
      Synonym inherited =
          (image.settings(own).compacts() ? defaults(image, key) : clusterWide(image, key.clusterName())).getFirst();
      return value == null
          ? new Synonym(key.name(), inherited.value(), inherited.source())
          : new Synonym(key.name(), key.canonical(value).orElse(value), Source.DYNAMIC_TOPIC_CONFIG);
    }).toList();
  }

  public static List<ConfigEntry> ofCluster(MetadataImage image) {
    return entries(clusterWide(image), name -> !ClusterConfigs.isDynamic(name));
  }

  static List<ConfigEntry> ofBroker(MetadataImage image, BrokerRegistration broker) {
    SortedMap<String, List<Synonym>> configs = clusterWide(image);
    image.configs(ConfigResource.broker(broker.brokerId())).forEach((name, value) -> configs.put(name,
        override(configs.getOrDefault(name, List.of()), name, value, Source.DYNAMIC_BROKER_CONFIG)));
    configs.put("node.id", List.of(new Synonym("node.id", "" + broker.brokerId(), Source.STATIC_BROKER_CONFIG)));
    String rack = broker.rack();
    if (rack != null) {
      configs.put("broker.rack", List.of(new Synonym("broker.rack", rack, Source.STATIC_BROKER_CONFIG)));
    }
    return entries(configs, _ -> true);
  }

  /**
   * Returns only the settings that the group sets, because a default can depend on the broker. If the group has queues,
   * the values of the oldest replace the stored ones, because a request can also change a queue directly.
   *
   * @param visible returns whether the caller may learn the name of a queue's dead-letter topic
   */
  static List<ConfigEntry> ofGroup(MetadataImage image, ConfigResource group, Predicate<String> visible) {
    Map<String, String> stored = image.configs(group);
    Map<String, String> values = new TreeMap<>(stored);
    Optional.ofNullable(image.queues().get(group.name()))
        .filter(queue -> queue.kind() == QueueKind.QUEUE)
        .map(ShareGroupConfigs::valuesOf).ifPresent(actual -> ShareGroupConfigs.OF_QUEUES.forEach(key -> {
          String value = Objects.requireNonNull(actual.get(key.name()));
          if (!value.equals(ShareGroupConfigs.of(stored).value(key))) {
            boolean hidden =
                key.equals(ShareGroupConfigs.DEAD_LETTER_TOPIC) && !value.isEmpty() && !visible.test(value);
            values.put(key.name(), hidden ? "(hidden)" : value);
          }
        }));
    SortedMap<String, List<Synonym>> configs = new TreeMap<>();
    values.forEach((name, value) -> configs.put(name, List.of(new Synonym(name, value, Source.DYNAMIC_GROUP_CONFIG))));
    return entries(configs, _ -> false);
  }

  private static List<ConfigEntry> entries(SortedMap<String, List<Synonym>> configs, Predicate<String> readOnly) {
    return configs.values().stream()
        .filter(synonyms -> !synonyms.getFirst().name().startsWith(ClusterConfigs.HIDDEN_PREFIX)).map(synonyms -> {
          Synonym first = synonyms.getFirst();
          return new ConfigEntry(first.name(), first.value(), first.source(), first.source() == Source.DEFAULT_CONFIG,
              readOnly.test(first.name()), synonyms, null);
        }).toList();
  }

  private static SortedMap<String, List<Synonym>> clusterWide(MetadataImage image) {
    SortedMap<String, List<Synonym>> configs = new TreeMap<>();
    Stream.concat(TopicConfigs.all().values().stream().filter(TopicConfigs::hasClusterDefault),
        ClusterConfigs.all().stream())
        .forEach(key -> configs.put(key.clusterName(), clusterWide(image, key.clusterName())));
    Stream.concat(Stream.of(ClusterConfigs.AUTO_CREATE_TOPICS), image.configs(ConfigResource.CLUSTER).keySet().stream())
        .filter(name -> !ClusterConfigs.REMOVED.contains(name))
        .forEach(name -> configs.put(name, clusterWide(image, name)));
    return configs;
  }

  private static List<Synonym> clusterWide(MetadataImage image, String name) {
    List<Synonym> builtIn = ClusterConfigs.key(name)
        .or(() -> TopicConfigs.key(name).filter(key -> !TopicConfigs.hasClusterDefault(key))).stream()
        .map(key -> new Synonym(name, key.defaultValue(), Source.DEFAULT_CONFIG)).toList();
    return override(builtIn, name, image.configs(ConfigResource.CLUSTER).get(name),
        Source.DYNAMIC_DEFAULT_BROKER_CONFIG);
  }

  private static List<Synonym> override(List<Synonym> lower, String name, @Nullable String value, Source source) {
    return value == null ? lower : Stream.concat(Stream.of(new Synonym(name, value, source)), lower.stream()).toList();
  }
}
