package io.ottla.common.metadata.settings;

import io.ottla.common.metadata.MetadataRecord;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The names of the cluster-wide settings, which are stored in the metadata log so that every node reads the same value.
 * The first active controller initializes them from its own configuration. {@link TopicConfigs} defines the names of
 * the cluster-wide defaults for topic settings.
 */
public final class ClusterConfigs {
  public static final String MIN_INSYNC_REPLICAS = "min.insync.replicas";
  /** The durability mode, which sets when records are flushed to disk: {@code sync}, {@code interval} or {@code os}. */
  public static final String DURABILITY = "durability";
  /** The replication factor of a topic that is created without specifying one. */
  public static final String DEFAULT_REPLICATION_FACTOR = "default.replication.factor";
  /** The partition count of a topic that is created without specifying one. */
  public static final String NUM_PARTITIONS = "num.partitions";
  /** The highest default partition count. The entry that creates a topic also holds its name and a few settings. */
  public static final int MAX_DEFAULT_PARTITIONS = MetadataRecord.MAX_PER_ENTRY - 10;
  /** Whether a topic is created on first use. It is false if absent. */
  public static final String AUTO_CREATE_TOPICS = "auto.create.topics.enable";
  /** The partition count with which the offsets topic is created. */
  public static final String OFFSETS_TOPIC_NUM_PARTITIONS = "offsets.topic.num.partitions";
  /** The replication factor with which the offsets topic is created. */
  public static final String OFFSETS_TOPIC_REPLICATION_FACTOR = "offsets.topic.replication.factor";
  /** How long a consumer group's offsets in a topic are retained after its last member has stopped consuming it. */
  public static final String OFFSETS_RETENTION_MINUTES = "offsets.retention.minutes";
  /** How long a consumer may be inactive before its partitions are reassigned to other group members. */
  public static final String GROUP_CONSUMER_SESSION_TIMEOUT_MS = "group.consumer.session.timeout.ms";
  /** How long a consumer may be inactive before it is removed. */
  public static final String CONSUMER_INSTANCE_TIMEOUT_MS = "consumer.instance.timeout.ms";
  /** The default of {@link TopicConfigs#RETENTION_QUEUE_GRACE_MS}. */
  public static final String QUEUE_GRACE_MS = "log.retention.queue.grace.ms";
  /** The id of the offsets topic. The controller sets it when it creates that topic; users cannot set it. */
  public static final String OFFSETS_TOPIC_ID = "offsets.topic.id";
  /** The prefix of the cluster and broker settings in which the controller stores state. Clients do not see them. */
  public static final String HIDDEN_PREFIX = "ottla.";

  /** The settings that release 0.4.0 may have stored, and that have no effect. Metadata level 6 deletes them. */
  public static final List<String> REMOVED =
      List.of("share.retention.hold.enable", "unnamed.client.retry.order.enable");

  /** The {@link #DURABILITY} mode in which a record counts as stored only after it is flushed to disk. */
  public static final String DURABILITY_SYNC = "sync";

  /** Whether Kafka consumers may fetch from a follower in their rack (KIP-392). */
  public static final ConfigKey REPLICA_SELECTOR = ConfigKey.choice("replica.selector", "replica.selector", "rack",
      "The replica that serves a Kafka consumer with client.rack: an in-sync replica in its rack, or the leader.",
      "rack", "leader");

  public static final ConfigKey SCHEMA_REGISTRY_MAX_BYTES = ConfigKey.number("schema.registry.max.bytes",
      "schema.registry.max.bytes", 32 * 1024 * 1024, 0, Long.MAX_VALUE, "bytes",
      "The size of the schema registry, which every node holds on its heap. A schema counts as its text plus about "
          + "800 bytes.");

  public static final ConfigKey COUNT_MAP_ENTRIES = ConfigKey.flag("schema.registry.count.map.entries",
      "schema.registry.count.map.entries",
      "Whether the message paths of a .proto file that is registered from now on count the entry types of maps, as "
          + "generated code does.");

  public static final ConfigKey FIRST_MESSAGE_MAX_ID = ConfigKey.number("schema.registry.first.message.max.id",
      "schema.registry.first.message.max.id", 0, 0, Integer.MAX_VALUE, "a schema id",
      "The highest id of a Protobuf version whose own first message is the default for values, instead of the default "
          + "message of the earlier versions.");

  public static final ConfigKey DELETE_TOPIC_ENABLE = ConfigKey.flag("delete.topic.enable", "delete.topic.enable", true,
      "Whether topics can be deleted. The setting also applies to super users.");

  /** Rejects a number of seconds, which would remove every consumer from its group. */
  private static final int MIN_TIMEOUT_MS = 1_000;

  /** The dynamic settings on which the guarantees for producers and consumer groups depend. */
  private static final Set<String> GUARANTEES = Set.of(MIN_INSYNC_REPLICAS, OFFSETS_RETENTION_MINUTES,
      GROUP_CONSUMER_SESSION_TIMEOUT_MS, CONSUMER_INSTANCE_TIMEOUT_MS);

  /** The dynamic settings that have a built-in default and exist only for the whole cluster. */
  private static final List<ConfigKey> KEYS = Stream.concat(BalanceConfigs.KEYS.stream(), Stream.of(REPLICA_SELECTOR,
      ThrottleConfigs.RATE, SCHEMA_REGISTRY_MAX_BYTES, COUNT_MAP_ENTRIES, FIRST_MESSAGE_MAX_ID,
      DegradationConfigs.ENABLE, DegradationConfigs.LATENCY_MS, DELETE_TOPIC_ENABLE,
      ConfigKey.flag(AUTO_CREATE_TOPICS, AUTO_CREATE_TOPICS, "Whether a topic is created on first use.")))
      .toList();

  private ClusterConfigs() {
  }

  /** Returns the definitions of the cluster-only settings. */
  public static List<ConfigKey> all() {
    return KEYS;
  }

  /** Returns whether a setting can be changed while the cluster is running. */
  public static boolean isDynamic(String name) {
    return name.equals(NUM_PARTITIONS) || name.equals(DEFAULT_REPLICATION_FACTOR) || key(name).isPresent()
        || GUARANTEES.contains(name);
  }

  /**
   * Returns whether only a request that names a dynamic setting changes it. A restore and Kafka's AlterConfigs, which
   * replace all other settings, must not weaken the cluster's guarantees as a side effect.
   */
  public static boolean changesOnlyByName(String name) {
    return GUARANTEES.contains(name) || name.equals(DELETE_TOPIC_ENABLE.name())
        || name.startsWith(LogLevels.PREFIX);
  }

  /** Returns the names of the dynamic settings, unless they {@link #changesOnlyByName}. */
  public static Set<String> dynamicNames() {
    return Stream.concat(Stream.of(NUM_PARTITIONS, DEFAULT_REPLICATION_FACTOR),
        Stream.concat(KEYS.stream(), TopicConfigs.all().values().stream()).map(ConfigKey::clusterName))
        .filter(name -> isDynamic(name) && !changesOnlyByName(name))
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Returns a valid value of a dynamic setting in the canonical form in which it is stored. */
  public static String canonical(String name, String value) {
    return syntax(name).flatMap(key -> key.canonical(value)).orElse(value);
  }

  /** Finds a cluster-only setting, or the topic setting whose cluster-wide default has this name. */
  public static Optional<ConfigKey> key(String name) {
    return KEYS.stream().filter(key -> key.name().equals(name)).findFirst().or(() -> TopicConfigs.keyOfDefault(name))
        .or(() -> LogLevels.key(name));
  }

  /** Returns the validation error for the value of a dynamic setting, or empty if the value is valid. */
  public static Optional<String> problem(String name, String value) {
    int max = name.equals(NUM_PARTITIONS) ? MAX_DEFAULT_PARTITIONS : 99_999;
    return syntax(name).map(key -> key.problem(value).map(problem -> name + ": " + problem))
        .orElseGet(() -> value.matches("[1-9][0-9]{0,4}") && Integer.parseInt(value) <= max
            ? Optional.empty()
            : Optional.of("Configuration " + name + " must be a whole number from 1 to " + max + "."));
  }

  /** The settings of consumer groups have no {@link #key}, because the cluster always stores their values. */
  private static Optional<ConfigKey> syntax(String name) {
    return key(name).or(() -> Optional.of(name).filter(GUARANTEES::contains)
        .map(_ -> ConfigKey.count(name, name.endsWith(".ms") ? MIN_TIMEOUT_MS : 1)));
  }
}
