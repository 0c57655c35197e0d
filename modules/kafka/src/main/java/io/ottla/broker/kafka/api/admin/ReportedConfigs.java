package io.ottla.broker.kafka.api.admin;

import static io.ottla.broker.admin.ConfigEntry.Source.DEFAULT_CONFIG;
import static io.ottla.broker.admin.ConfigEntry.Source.STATIC_BROKER_CONFIG;

import io.ottla.broker.admin.ConfigEntry;
import io.ottla.broker.admin.ConfigEntry.Source;
import io.ottla.broker.admin.ConfigEntry.Synonym;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.config.SettingValue;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.mirror.AwaitedQueues;
import io.ottla.common.metadata.settings.BrokerConfigs;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.metadata.settings.ConfigKey;
import io.ottla.common.metadata.settings.GroupConfigs;
import io.ottla.common.metadata.settings.ShareGroupConfigs;
import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.common.metadata.settings.TopicTyping;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;
import org.jspecify.annotations.Nullable;

/**
 * Decides which settings the Kafka protocol reports. It combines the settings in the metadata with this broker's own
 * configuration, and adds the names under which Kafka's tools look for some of them. Immutable.
 */
public final class ReportedConfigs {
  /** The topic defaults that each broker takes from its own configuration, unless the cluster sets them. */
  private static final Set<String> OWN_DEFAULTS = Set.of("log.segment.bytes", "log.index.interval.bytes");
  private static final List<CoarseTime> COARSE_TIMES = List.of(
      new CoarseTime("log.retention.hours", "log.retention.ms", Duration.ofHours(1)),
      new CoarseTime("log.retention.minutes", "log.retention.ms", Duration.ofMinutes(1)),
      new CoarseTime("log.roll.hours", "log.roll.ms", Duration.ofHours(1)),
      new CoarseTime("log.roll.jitter.hours", "log.roll.jitter.ms", Duration.ofHours(1)));
  /** The types that Kafka's clients expect, where they cannot be derived from a topic or node setting. */
  private static final Map<String, ConfigType> TYPES = Map.of(BrokerConfigs.DECOMMISSION, ConfigType.BOOLEAN,
      ClusterConfigs.OFFSETS_TOPIC_REPLICATION_FACTOR, ConfigType.SHORT);

  private final NodeConfig node;
  private final Map<String, SettingValue> own;

  /** @param value null if the setting is unset or sensitive */
  record Reported(String name, @Nullable String value, Source source, boolean readOnly, boolean sensitive,
      ConfigType type, List<Synonym> synonyms, @Nullable String documentation) {}

  /** A Kafka setting that states the value of a setting in milliseconds in a larger unit. */
  private record CoarseTime(String name, String exactName, Duration unit) {
    Reported of(Reported exact) {
      long ms = Long.parseLong(Objects.requireNonNull(exact.value()));
      return derived(name, Integer.toString(Math.clamp(Math.floorDiv(ms, unit.toMillis()), -1, Integer.MAX_VALUE)),
          exact.source() == DEFAULT_CONFIG ? DEFAULT_CONFIG : STATIC_BROKER_CONFIG, ConfigType.INT,
          "The value of `" + exactName + "` in this unit, rounded down.");
    }
  }

  public ReportedConfigs(NodeConfig node) {
    this.node = node;
    this.own = SettingValue.of(node).stream().collect(Collectors.toUnmodifiableMap(SettingValue::name, one -> one));
  }

  /** Returns the settings of a resource, sorted by name, given those that the metadata has for it. */
  List<Reported> of(MetadataImage image, ConfigResource resource, List<ConfigEntry> stored) {
    return switch (resource.type()) {
      case TOPIC -> {
        TopicTyping typing = TopicTyping.of(image.configs(resource));
        yield stored.stream().map(entry -> ofTopic(entry, typing)).toList();
      }
      case CLUSTER -> stored.stream().map(entry -> clusterWide(entry.name(), entry.synonyms())).toList();
      case BROKER -> ofBroker(image, resource, stored);
      case GROUP -> GroupConfigs.all().stream()
          .map(key -> withDefault(key, stored, groupDefault(image, resource, key))).toList();
    };
  }

  /** Returns the number of a topic's queues for a mirror that names it. Other tools would treat it as a setting. */
  static Optional<Reported> onRequest(MetadataImage image, ConfigResource resource, Set<String> names) {
    return resource.type() != ConfigResource.Type.TOPIC || !names.contains(AwaitedQueues.REPORTED) ? Optional.empty()
        : image.topic(resource.name())
            .map(topic -> derived(AwaitedQueues.REPORTED, Integer.toString(AwaitedQueues.neededBy(image, topic)),
                DEFAULT_CONFIG, ConfigType.INT, "The number of queues for which retention and compaction wait."));
  }

  /**
   * Reports the key format as a read-only default. Tools copy or reset a topic's own settings, but a Kafka cluster
   * rejects this one, and a reset leaves it in place. Unless keys are typed, a key version is a default too, because
   * the controller also stores it for topics that have only Kafka's settings.
   */
  private Reported ofTopic(ConfigEntry entry, TopicTyping typing) {
    String name = entry.name();
    boolean fixed = name.equals(TopicConfigs.KEY_FORMAT);
    boolean asDefault =
        fixed || (name.equals(TopicTyping.KEY_VERSION) && typing.keyVersion() != null && !typing.key().isTyped());
    return report(name,
        asDefault ? List.of(new Synonym(name, entry.value(), DEFAULT_CONFIG)) : withOwnDefault(entry.synonyms()), fixed,
        TopicConfigs.key(name));
  }

  /** Returns the value that applies on this broker if the group does not set the setting. */
  Synonym groupDefault(MetadataImage image, ConfigResource group, ConfigKey key) {
    if (ShareGroupConfigs.defines(key.name())) {
      return new Synonym(key.clusterName(), key.defaultValue(), DEFAULT_CONFIG);
    }
    long sessionMs = image.defaultSessionTimeoutMs();
    String value = Long.toString(key.equals(GroupConfigs.SESSION_TIMEOUT)
        ? sessionMs
        : GroupConfigs.heartbeatIntervalMs(Map.of(), node.groups().heartbeatMs(),
            GroupConfigs.sessionTimeoutMs(image.configs(group), sessionMs)));
    return new Synonym(key.clusterName(), value,
        value.equals(key.defaultValue()) ? DEFAULT_CONFIG : STATIC_BROKER_CONFIG);
  }

  private Reported withDefault(ConfigKey key, List<ConfigEntry> stored, Synonym fallback) {
    Stream<Synonym> set =
        stored.stream().filter(entry -> entry.name().equals(key.name())).flatMap(entry -> entry.synonyms().stream());
    return report(key.name(), Stream.concat(set, Stream.of(fallback)).toList(), false, Optional.of(key));
  }

  /** Returns the value that a new topic's setting has on this broker, given its value according to the metadata. */
  Synonym ofNewTopic(Synonym setting) {
    return TopicConfigs.key(setting.name()).filter(_ -> setting.source() == DEFAULT_CONFIG)
        .flatMap(key -> ownDefault(key.clusterName()))
        .map(value -> new Synonym(setting.name(), value.value(), value.source())).orElse(setting);
  }

  /** Only the broker itself knows its configuration, so clients send this request to the broker that it describes. */
  private List<Reported> ofBroker(MetadataImage image, ConfigResource broker, List<ConfigEntry> stored) {
    String id = broker.name();
    boolean self = id.equals(node.nodeId().toString());
    SortedMap<String, Reported> settings = new TreeMap<>();
    List<Reported> derived = new ArrayList<>();
    if (self) {
      own.values().forEach(setting -> settings.put(setting.name(), report(setting)));
      derived.add(derived("socket.request.max.bytes", Integer.toString(node.http().maxBodyBytes()),
          STATIC_BROKER_CONFIG, ConfigType.INT, "The value of `http.max.body.bytes`."));
    }
    // A cluster-wide value replaces the node's value, which only initializes a new cluster.
    stored.forEach(entry -> settings.put(entry.name(),
        clusterWide(entry.name(), self ? withOwnDefault(entry.synonyms()) : entry.synonyms())));
    // An unset throttle rate is not reported, because a client that sent it back would override the cluster's rate.
    BrokerConfigs.all().stream()
        .filter(key -> key.withoutEffect() != null || image.configs(broker).containsKey(key.name()))
        .forEach(key -> settings.put(key.name(),
            withDefault(key, stored, new Synonym(key.name(), key.defaultValue(), DEFAULT_CONFIG))));
    COARSE_TIMES.forEach(time -> derived.add(time.of(Objects.requireNonNull(settings.get(time.exactName())))));
    derived.add(derived("broker.id", id, STATIC_BROKER_CONFIG, ConfigType.INT, "The value of `node.id`."));
    // Consoles read this setting to decide which features to offer.
    derived.add(derived("inter.broker.protocol.version", "2.8", STATIC_BROKER_CONFIG, ConfigType.STRING,
        "The broker serves at least the request versions of this Kafka version."));
    derived.forEach(setting -> settings.putIfAbsent(setting.name(), setting));
    return List.copyOf(settings.values());
  }

  /** Inserts this broker's default, if it has one, before the built-in default. */
  private List<Synonym> withOwnDefault(List<Synonym> synonyms) {
    return ownDefault(synonyms.getLast().name()).map(value -> {
      List<Synonym> all = new ArrayList<>(synonyms);
      all.add(all.size() - 1, value);
      return all;
    }).orElse(synonyms);
  }

  private Optional<Synonym> ownDefault(String name) {
    return Optional.ofNullable(own.get(name)).filter(setting -> OWN_DEFAULTS.contains(name) && !setting.isDefault())
        .map(SettingValue::value).map(value -> new Synonym(name, value, STATIC_BROKER_CONFIG));
  }

  private Reported clusterWide(String name, List<Synonym> synonyms) {
    return report(name, synonyms, !ClusterConfigs.isDynamic(name), ClusterConfigs.key(name));
  }

  private Reported report(String name, List<Synonym> synonyms, boolean readOnly, Optional<ConfigKey> key) {
    Optional<SettingValue> setting = Optional.ofNullable(own.get(name));
    return new Reported(name, synonyms.getFirst().value(), synonyms.getFirst().source(), readOnly, false,
        type(name, key.map(ConfigKey::type).or(() -> setting.map(SettingValue::type)).orElse(ConfigKey.Type.STRING)),
        synonyms, key.map(ConfigKey::description).or(() -> setting.map(SettingValue::meaning)).orElse(null));
  }

  private static Reported report(SettingValue setting) {
    Source source = setting.isDefault() ? DEFAULT_CONFIG : STATIC_BROKER_CONFIG;
    String value = setting.value();
    return new Reported(setting.name(), value, source, true, setting.isSecret(),
        setting.isSecret() ? ConfigType.PASSWORD : type(setting.name(), setting.type()),
        value == null ? List.of() : List.of(new Synonym(setting.name(), value, source)), setting.meaning());
  }

  private static Reported derived(String name, String value, Source source, ConfigType type, String documentation) {
    return new Reported(name, value, source, true, false, type, List.of(new Synonym(name, value, source)),
        documentation);
  }

  private static ConfigType type(String name, ConfigKey.Type type) {
    return TYPES.getOrDefault(name, ConfigType.valueOf(type.name()));
  }
}
