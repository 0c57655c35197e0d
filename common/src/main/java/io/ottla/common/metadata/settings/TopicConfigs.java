package io.ottla.common.metadata.settings;

import io.ottla.common.text.NearestName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Defines all topic settings: their names, defaults, valid values and descriptions. A log can apply every value that
 * this class accepts; {@link TopicSettings} parses the values. The table in docs/reference/settings.md is generated
 * from this class.
 */
public final class TopicConfigs {
  // Names of settings. The catalogue below describes each of them.
  public static final String MIN_INSYNC_REPLICAS = "min.insync.replicas";
  public static final String REPLICA_BALANCE_ENABLE = "replica.balance.enable";
  public static final String RETENTION_MS = "retention.ms";
  public static final String RETENTION_BYTES = "retention.bytes";
  public static final String RETENTION_QUEUE_GRACE_MS = "retention.queue.grace.ms";
  public static final String SEGMENT_BYTES = "segment.bytes";
  public static final String SEGMENT_MS = "segment.ms";
  public static final String SEGMENT_INDEX_BYTES = "segment.index.bytes";
  public static final String MIN_CLEANABLE_DIRTY_RATIO = "min.cleanable.dirty.ratio";
  public static final String DELETE_RETENTION_MS = "delete.retention.ms";
  public static final String FLUSH_MESSAGES = "flush.messages";
  public static final String FLUSH_MS = "flush.ms";
  public static final String IDEMPOTENCY_MAX_KEYS = "idempotency.max.keys";
  public static final String IDEMPOTENCY_WINDOW_MS = "idempotency.window.ms";
  public static final String INDEX_INTERVAL_BYTES = "index.interval.bytes";
  public static final String KEY_FORMAT = "key.format";
  public static final String SEGMENT_JITTER_MS = "segment.jitter.ms";
  public static final String MAX_COMPACTION_LAG_MS = "max.compaction.lag.ms";
  public static final String PREALLOCATE = "preallocate";
  public static final String READ_ONLY = "read.only";
  public static final String MIN_COMPACTION_LAG_MS = "min.compaction.lag.ms";
  public static final String FILE_DELETE_DELAY_MS = "file.delete.delay.ms";
  public static final String CLEANUP_POLICY = "cleanup.policy";
  public static final String MAX_MESSAGE_BYTES = "max.message.bytes";
  public static final String MESSAGE_TIMESTAMP_TYPE = "message.timestamp.type";
  public static final String MESSAGE_TIMESTAMP_AFTER_MAX_MS = "message.timestamp.after.max.ms";
  public static final String MESSAGE_TIMESTAMP_BEFORE_MAX_MS = "message.timestamp.before.max.ms";
  public static final String COMPRESSION_TYPE = "compression.type";
  public static final String UNCLEAN_LEADER_ELECTION_ENABLE = "unclean.leader.election.enable";
  public static final String UNCLEAN_RECOVERY = "unclean.recovery";

  // Values of cleanup.policy, message.timestamp.type and unclean.recovery.
  public static final String DELETE = "delete";
  public static final String COMPACT = "compact";
  public static final String CREATE_TIME = "CreateTime";
  public static final String LOG_APPEND_TIME = "LogAppendTime";
  public static final String UNCLEAN_RECOVERY_NONE = "none";
  public static final String UNCLEAN_RECOVERY_LAST_KNOWN_LEADER = "last-known-leader";

  /** The lowest valid {@code max.message.bytes}: a broker's size estimate for a batch with one empty record. */
  public static final int LEAST_MAX_MESSAGE_BYTES = 164;

  private static final long DAY_MS = 86_400_000L;
  private static final long MAX = Long.MAX_VALUE;
  private static final int MAX_INT = Integer.MAX_VALUE;
  private static final int MAX_LENGTH_FOR_SUGGESTION = 200;
  private static final String MILLIS = "milliseconds";
  private static final String BYTES = "bytes";
  private static final SortedMap<String, ConfigKey> KEYS = catalogue();
  /** Maps aliases to topic-level names. Aliases are Kafka's alternative or former names and the cluster-wide names. */
  private static final Map<String, String> ALIASES = aliases();
  private static final Set<String> COUNTS = Set.of("num.partitions", "partitions", "default.replication.factor",
      "replication.factor");

  private TopicConfigs() {
  }

  /** Returns all setting definitions by topic-level name. */
  public static SortedMap<String, ConfigKey> all() {
    return KEYS;
  }

  public static Optional<ConfigKey> key(String name) {
    return Optional.ofNullable(KEYS.get(name));
  }

  /** Finds a topic setting by the name of its cluster-wide default, such as {@code log.retention.ms}. */
  public static Optional<ConfigKey> keyOfDefault(String clusterName) {
    return KEYS.values().stream().filter(key -> key.clusterName().equals(clusterName) && hasClusterDefault(key))
        .findFirst();
  }

  /** Returns whether the setting can also be set for the whole cluster. */
  public static boolean hasClusterDefault(ConfigKey key) {
    return !TopicTyping.isSetting(key.name()) && !key.name().equals(READ_ONLY) && !key.name().equals(KEY_FORMAT);
  }

  /** Returns the validation error for a setting's name and value, or empty if both are valid. */
  public static Optional<String> problem(String name, String value) {
    ConfigKey key = KEYS.get(name);
    return key == null ? Optional.of(unknown(name)) : key.problem(value);
  }

  /** Finds a setting by its topic-level name, the name of its cluster-wide default, or another Kafka alias. */
  public static Optional<ConfigKey> keyOfAnyName(String name) {
    return key(ALIASES.getOrDefault(name, name));
  }

  /** Returns the error message for an unknown setting name, with a suggestion where possible. */
  public static String unknown(String name) {
    String unknown = "Unknown topic configuration " + ConfigKey.shown(name) + ".";
    String plain = name.strip().toLowerCase(Locale.ROOT).replace('_', '.').replace('-', '.');
    if (COUNTS.contains(plain)) {
      return unknown
          + " The partition count and replication factor are not topic settings: specify them when you create the "
          + "topic, or change them later.";
    }
    if (plain.length() > MAX_LENGTH_FOR_SUGGESTION) {
      return unknown;
    }
    String meant = ALIASES.getOrDefault(plain, plain);
    ConfigKey nearest = Objects.requireNonNull(KEYS.get(NearestName.of(meant, KEYS.keySet())));
    return unknown + " Did you mean " + nearest.name() + ", " + nearest.expected() + "?";
  }

  /** Returns the validation error of the first invalid setting in name order, or empty if all settings are valid. */
  public static Optional<String> problem(Map<String, String> configs) {
    List<String> names = new ArrayList<>(configs.keySet());
    Collections.sort(names);
    return names.stream().flatMap(name -> problem(name, configs.getOrDefault(name, "")).stream()).findFirst();
  }

  /** Returns a valid value in the canonical form in which it is stored. */
  public static String canonical(String name, String value) {
    return key(name).flatMap(key -> key.canonical(value))
        .orElseThrow(() -> new IllegalArgumentException(problem(name, value).orElse(name)));
  }

  /**
   * Returns an error message if a change sets the min ISR to a new value above the replication factor. The value that
   * is already reported is always accepted, so that a client can send back the settings that it has read.
   *
   * @param before the effective settings before the change; for a new topic, the defaults
   * @param settings the effective settings after the change
   * @param given the names of the settings being set; a reset is never rejected
   * @param replicationFactor the largest number of replicas that a partition of the topic has or is about to have
   */
  public static Optional<String> conflict(TopicSettings before, TopicSettings settings, Set<String> given,
      int replicationFactor) {
    return given.contains(MIN_INSYNC_REPLICAS) && settings.minInsyncReplicas() > replicationFactor
        && settings.minInsyncReplicas() != before.minInsyncReplicas()
            ? Optional
                .of(MIN_INSYNC_REPLICAS + "=" + settings.minInsyncReplicas() + " is more than the replication factor "
                    + replicationFactor + "; lower the setting or increase the replication factor.")
            : Optional.empty();
  }

  private static Map<String, String> aliases() {
    Map<String, String> names = new HashMap<>();
    KEYS.values().forEach(key -> names.put(key.clusterName(), key.name()));
    for (String retention : List.of("retention.hours", "retention.minutes", "retention.days", "retention.seconds",
        "retention")) {
      names.put(retention, RETENTION_MS);
      names.put("log." + retention, RETENTION_MS);
    }
    names.put("log.roll.hours", SEGMENT_MS);
    names.put("log.roll.jitter.hours", SEGMENT_JITTER_MS);
    names.put("log.flush.interval.ms", FLUSH_MS);
    names.put("message.timestamp.difference.max.ms", MESSAGE_TIMESTAMP_AFTER_MAX_MS);
    names.put("log.message.timestamp.difference.max.ms", MESSAGE_TIMESTAMP_AFTER_MAX_MS);
    return names;
  }

  private static SortedMap<String, ConfigKey> catalogue() {
    TreeMap<String, ConfigKey> keys = new TreeMap<>();
    List.of(
        ConfigKey.choices(CLEANUP_POLICY, "log.cleanup.policy", DELETE,
            "`delete` removes old segments according to `retention.ms` and `retention.bytes`. `compact` retains the "
                + "latest record for each key.",
            DELETE, COMPACT),
        ConfigKey.choice(COMPRESSION_TYPE, "compression.type", "producer",
            "The compression of stored record batches. `producer` keeps the producer's compression. `none` and "
                + "`uncompressed` are equivalent.",
            "producer", "uncompressed", "none", "gzip", "snappy", "lz4", "zstd"),
        ConfigKey.number(DELETE_RETENTION_MS, "log.cleaner.delete.retention.ms", DAY_MS, 0, MAX, MILLIS,
            "The minimum time for which a compacted topic retains a tombstone (a key without a value), or a "
                + "transaction marker whose records are gone."),
        ConfigKey.number(FILE_DELETE_DELAY_MS, "log.segment.delete.delay.ms", 60_000, 0, MAX, MILLIS,
            "How long the files of deleted segments remain on disk, so that reads in progress can finish."),
        ConfigKey.number(FLUSH_MESSAGES, "log.flush.interval.messages", MAX, 1, MAX, "records",
            "With `durability=interval` or `os`, the number of unflushed records that triggers a flush (fsync). With "
                + "`sync`, records are always flushed before they are acknowledged."),
        ConfigKey.number(FLUSH_MS, "log.flush.scheduler.interval.ms", MAX, 0, MAX, MILLIS,
            "With `durability=interval` or `os`, the maximum time before records are flushed (fsync), checked once "
                + "per second. With `sync`, records are always flushed before they are acknowledged."),
        ConfigKey.number(IDEMPOTENCY_MAX_KEYS, IDEMPOTENCY_MAX_KEYS, 100_000, 1, MAX_INT, "keys",
            "The maximum number of idempotency keys that a partition stores. Beyond it, the partition evicts the "
                + "oldest key of the user with the most keys. The default does not apply to keys within "
                + "`idempotency.min.window.ms`."),
        ConfigKey.number(IDEMPOTENCY_WINDOW_MS, IDEMPOTENCY_WINDOW_MS, DAY_MS, 1, MAX, MILLIS,
            "How long after a request with an `Idempotency-Key` a retry is recognized."),
        ConfigKey.number(INDEX_INTERVAL_BYTES, "log.index.interval.bytes", 4096, 0, MAX_INT, BYTES,
            "The number of log bytes between two entries of the offset index."),
        ConfigKey.choice(KEY_FORMAT, KEY_FORMAT, KeyFormat.JSON.value(),
            "How a key that is a JSON string is stored: `text` without quotes, `json` with them. From metadata "
                + "level 6, a new topic gets `text` unless it is created with `json`. The value cannot be changed.",
            KeyFormat.TEXT.value(), KeyFormat.JSON.value()),
        ConfigKey.number(MAX_COMPACTION_LAG_MS, "log.cleaner.max.compaction.lag.ms", MAX, 1, MAX, MILLIS,
            "The maximum time that a record remains uncompacted. When a record reaches this age, the log is compacted "
                + "regardless of its dirty ratio."),
        ConfigKey.number(MAX_MESSAGE_BYTES, "message.max.bytes", 1_048_588, LEAST_MAX_MESSAGE_BYTES, MAX_INT,
            "bytes; a record without key and value takes " + LEAST_MAX_MESSAGE_BYTES, "The maximum size of a record "
                + "batch."),
        ConfigKey.number(MESSAGE_TIMESTAMP_AFTER_MAX_MS, "log.message.timestamp.after.max.ms", 3_600_000, 0, MAX,
            MILLIS, "The maximum time by which a record's timestamp may be ahead of the broker's clock."),
        ConfigKey.number(MESSAGE_TIMESTAMP_BEFORE_MAX_MS, "log.message.timestamp.before.max.ms", MAX, 0, MAX, MILLIS,
            "The maximum time by which a record's timestamp may be behind the broker's clock."),
        ConfigKey.choice(MESSAGE_TIMESTAMP_TYPE, "log.message.timestamp.type", CREATE_TIME,
            "Whether a record's timestamp is set by the producer or is the time at which the leader appends it.",
            CREATE_TIME, LOG_APPEND_TIME),
        ConfigKey.ratio(MIN_CLEANABLE_DIRTY_RATIO, "log.cleaner.min.cleanable.ratio", "0.5",
            "The dirty ratio that triggers compaction: the fraction of the cleanable log that is not yet compacted."),
        ConfigKey.number(MIN_COMPACTION_LAG_MS, "log.cleaner.min.compaction.lag.ms", 0, 0, MAX, MILLIS,
            "The minimum age of a record before it can be compacted. Takes precedence over `max.compaction.lag.ms`."),
        ConfigKey.number(MIN_INSYNC_REPLICAS, ClusterConfigs.MIN_INSYNC_REPLICAS, 2, 1, MAX_INT,
            "replicas", "The minimum number of in-sync replicas that an `acks=all` write requires. It is capped at "
                + "the partition's number of replicas."),
        ConfigKey.flag(PREALLOCATE, "log.preallocate", "Whether a new segment file is preallocated at its full size.")
            .withoutEffect("files grow as records are written"),
        ConfigKey.flag(READ_ONLY, READ_ONLY,
            "Whether the leaders reject all writes of clients. Open transactions can still end."),
        ConfigKey.flag(REPLICA_BALANCE_ENABLE, REPLICA_BALANCE_ENABLE, true,
            "Whether the controller may move the topic's replicas to balance load or racks. Lost replicas are replaced "
                + "regardless. A manual assignment sets `false`."),
        ConfigKey.number(RETENTION_BYTES, "log.retention.bytes", -1, -1, MAX, "bytes; -1 for no limit",
            "The size limit of a partition. The oldest segment is deleted if the remaining segments total at least "
                + "this size."),
        ConfigKey.number(RETENTION_MS, "log.retention.ms", 7 * DAY_MS, -1, MAX, "milliseconds; -1 for no limit",
            "The retention time. A segment is deleted when all of its records are older than this."),
        ConfigKey.number(RETENTION_QUEUE_GRACE_MS, ClusterConfigs.QUEUE_GRACE_MS, 7 * DAY_MS, 0, MAX, MILLIS,
            "How much longer `retention.ms` and compaction keep a record that a queue or subscription has not "
                + "settled."),
        ConfigKey.number(SEGMENT_BYTES, "log.segment.bytes", 1 << 30, 1024, MAX_INT, BYTES,
            "The segment size at which the log rolls to a new segment. A larger batch gets its own segment."),
        ConfigKey.number(SEGMENT_INDEX_BYTES, "log.index.size.max.bytes", 10_485_760, 4, MAX_INT, BYTES,
            "The index size at which the log rolls to a new segment."),
        ConfigKey.number(SEGMENT_JITTER_MS, "log.roll.jitter.ms", 0, 0, MAX, MILLIS,
            "The maximum jitter subtracted from `segment.ms`. The jitter differs from segment to segment."),
        ConfigKey.number(SEGMENT_MS, "log.roll.ms", 7 * DAY_MS, 1, MAX, MILLIS,
            "The maximum time that a segment spans before the log rolls to a new segment."),
        ConfigKey.flag(UNCLEAN_LEADER_ELECTION_ENABLE, UNCLEAN_LEADER_ELECTION_ENABLE,
            "Whether a replica that may lack acknowledged records can be elected leader as a last resort."),
        ConfigKey.choice(UNCLEAN_RECOVERY, UNCLEAN_RECOVERY, "",
            "Whether the last known leader can be elected when no replica is known to hold all committed records. An "
                + "empty value means `none` with `durability=sync`, and `last-known-leader` otherwise.",
            "", UNCLEAN_RECOVERY_NONE, UNCLEAN_RECOVERY_LAST_KNOWN_LEADER))
        .forEach(key -> keys.put(key.name(), key));
    TopicTyping.definitions().forEach(key -> keys.put(key.name(), key));
    RemoteConfigs.all().forEach(key -> keys.put(key.name(), key));
    CompatibilityConfigs.all().forEach(key -> keys.put(key.name(), key));
    return Collections.unmodifiableSortedMap(keys);
  }
}
