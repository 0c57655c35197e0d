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
 * The catalogue of topic settings: names, defaults, what is valid and what it does. Whatever it accepts a log can
 * apply; {@link TopicSettings} reads the values. The table in docs/reference/settings.md is made from it.
 */
public final class TopicConfigs {
  // Names of settings. The catalogue below describes each of them.
  public static final String MIN_INSYNC_REPLICAS = "min.insync.replicas";
  public static final String RETENTION_MS = "retention.ms";
  public static final String RETENTION_BYTES = "retention.bytes";
  public static final String SEGMENT_BYTES = "segment.bytes";
  public static final String SEGMENT_MS = "segment.ms";
  public static final String SEGMENT_INDEX_BYTES = "segment.index.bytes";
  public static final String MIN_CLEANABLE_DIRTY_RATIO = "min.cleanable.dirty.ratio";
  public static final String DELETE_RETENTION_MS = "delete.retention.ms";
  public static final String FLUSH_MESSAGES = "flush.messages";
  public static final String FLUSH_MS = "flush.ms";
  public static final String INDEX_INTERVAL_BYTES = "index.interval.bytes";
  public static final String SEGMENT_JITTER_MS = "segment.jitter.ms";
  public static final String MAX_COMPACTION_LAG_MS = "max.compaction.lag.ms";
  public static final String PREALLOCATE = "preallocate";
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

  /** What the smallest record takes in a batch by the estimate that brokers refuse larger ones by. */
  public static final int LEAST_MAX_MESSAGE_BYTES = 164;

  private static final long DAY_MS = 86_400_000L;
  private static final long MAX = Long.MAX_VALUE;
  private static final int MAX_INT = Integer.MAX_VALUE;
  private static final int LONGEST_SUGGESTED_FOR = 200;
  private static final String MILLIS = "milliseconds";
  private static final String BYTES = "bytes";
  private static final SortedMap<String, ConfigKey> KEYS = catalogue();
  /** What Kafka calls these settings elsewhere, or did; with the catalogue's names for the cluster's defaults. */
  private static final Map<String, String> OTHER_NAMES = otherNames();
  /** Settings that Kafka's topics have, for things that there are none of here. */
  private static final Set<String> WITHOUT_COUNTERPART = Set.of("leader.replication.throttled.replicas",
      "follower.replication.throttled.replicas", "remote.storage.enable", "remote.log.copy.disable",
      "remote.log.delete.on.disable", "local.retention.ms", "local.retention.bytes", "message.format.version",
      "message.downconversion.enable");

  private static final Set<String> COUNTS = Set.of("num.partitions", "partitions", "default.replication.factor",
      "replication.factor");

  private TopicConfigs() {
  }

  /** All known settings by topic-level name. */
  public static SortedMap<String, ConfigKey> all() {
    return KEYS;
  }

  /** The setting of a topic-level name, when it is known. */
  public static Optional<ConfigKey> key(String name) {
    return Optional.ofNullable(KEYS.get(name));
  }

  /** The setting whose cluster-wide default has this name, when there is one. */
  public static Optional<ConfigKey> keyOfDefault(String clusterName) {
    return KEYS.values().stream().filter(key -> key.clusterName().equals(clusterName)).findFirst();
  }

  /** Why a setting is refused, or empty when it is fine. */
  public static Optional<String> problem(String name, String value) {
    ConfigKey key = KEYS.get(name);
    return key == null ? Optional.of(unknown(name)) : key.problem(value);
  }

  /**
   * Finds a setting by its own name, by the name of its cluster-wide default, or by another name that Kafka has for it.
   */
  public static Optional<ConfigKey> keyOfAnyName(String name) {
    return key(OTHER_NAMES.getOrDefault(name, name));
  }

  /** The message for a setting that does not exist. */
  public static String unknown(String name) {
    String unknown = "Unknown topic configuration " + ConfigKey.shown(name) + ".";
    String plain = name.strip().toLowerCase(Locale.ROOT).replace('_', '.').replace('-', '.');
    if (WITHOUT_COUNTERPART.contains(plain)) {
      return unknown + " It is a setting of Kafka for something that does not exist here; leave it out.";
    }
    if (COUNTS.contains(plain)) {
      return unknown
          + " The numbers of a topic's partitions and replicas are no settings: they are given when it is created, or "
          + "changed later.";
    }
    if (plain.length() > LONGEST_SUGGESTED_FOR) {
      return unknown;
    }
    String meant = OTHER_NAMES.getOrDefault(plain, plain);
    ConfigKey nearest = Objects.requireNonNull(KEYS.get(NearestName.of(meant, KEYS.keySet())));
    return unknown + " Did you mean " + nearest.name() + ", " + nearest.expected() + "?";
  }

  /** Why a set of settings is refused, the first problem in name order, or empty when all are fine. */
  public static Optional<String> problem(Map<String, String> configs) {
    List<String> names = new ArrayList<>(configs.keySet());
    Collections.sort(names);
    return names.stream().flatMap(name -> problem(name, configs.getOrDefault(name, "")).stream()).findFirst();
  }

  /** A valid value in its usual spelling, in which it is stored. */
  public static String canonical(String name, String value) {
    return key(name).flatMap(key -> key.canonical(value))
        .orElseThrow(() -> new IllegalArgumentException(problem(name, value).orElse(name)));
  }

  /**
   * Why settings cannot be in force together, or empty when they can.
   *
   * @param settings all that would be in force
   * @param given names of those that are being set; what was so before is not refused
   * @param replicationFactor most replicas that a partition of the topic has, or is about to get
   */
  public static Optional<String> conflict(TopicSettings settings, Set<String> given, int replicationFactor) {
    return given.contains(MIN_INSYNC_REPLICAS) && settings.minInsyncReplicas() > replicationFactor
        ? Optional.of(MIN_INSYNC_REPLICAS + "=" + settings.minInsyncReplicas() + " is more than the replication factor "
            + replicationFactor + "; set at most that, or use more replicas.")
        : Optional.empty();
  }

  private static Map<String, String> otherNames() {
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
            "`delete`: old segments go by `retention.ms` and `retention.bytes`. `compact`: of each key the newest "
                + "record stays.",
            DELETE, COMPACT),
        ConfigKey.choice(COMPRESSION_TYPE, "compression.type", "producer",
            "How record batches are stored; `producer` as they come, `none` and `uncompressed` mean the same.",
            "producer", "uncompressed", "none", "gzip", "snappy", "lz4", "zstd"),
        ConfigKey.number(DELETE_RETENTION_MS, "log.cleaner.delete.retention.ms", DAY_MS, 0, MAX, MILLIS,
            "How long a compacted topic keeps a tombstone (a key without a value) for readers."),
        ConfigKey.number(FILE_DELETE_DELAY_MS, "log.segment.delete.delay.ms", 60_000, 0, MAX, MILLIS,
            "How long the files of removed segments stay on the disk for reads that are under way."),
        ConfigKey.number(FLUSH_MESSAGES, "log.flush.interval.messages", MAX, 1, MAX, "records",
            "With `durability=interval` or `os`: records are forced to disk when there are so many new ones. With "
                + "`sync` they always are before an ack."),
        ConfigKey.number(FLUSH_MS, "log.flush.scheduler.interval.ms", MAX, 0, MAX, MILLIS,
            "With `durability=interval` or `os`: records are forced to disk at the latest after this time, looked at "
                + "once a second. With `sync` they always are before an ack."),
        ConfigKey.number(INDEX_INTERVAL_BYTES, "log.index.interval.bytes", 4096, 0, MAX_INT, BYTES,
            "Bytes of records between two entries of the offset index."),
        ConfigKey.number(MAX_COMPACTION_LAG_MS, "log.cleaner.max.compaction.lag.ms", MAX, 1, MAX, MILLIS,
            "A compacted topic is cleaned at the latest when a record that was never cleaned is this old, however "
                + "little there is to clean."),
        ConfigKey.number(MAX_MESSAGE_BYTES, "message.max.bytes", 1_048_588, LEAST_MAX_MESSAGE_BYTES, MAX_INT,
            "bytes; a record without key and value takes " + LEAST_MAX_MESSAGE_BYTES, "Largest record batch."),
        ConfigKey.number(MESSAGE_TIMESTAMP_AFTER_MAX_MS, "log.message.timestamp.after.max.ms", 3_600_000, 0, MAX,
            MILLIS, "How far a record's timestamp may lie in the future."),
        ConfigKey.number(MESSAGE_TIMESTAMP_BEFORE_MAX_MS, "log.message.timestamp.before.max.ms", MAX, 0, MAX, MILLIS,
            "How far a record's timestamp may lie in the past."),
        ConfigKey.choice(MESSAGE_TIMESTAMP_TYPE, "log.message.timestamp.type", CREATE_TIME,
            "Whether records keep their producer's timestamp or get the time at which the leader appends them.",
            CREATE_TIME, LOG_APPEND_TIME),
        ConfigKey.ratio(MIN_CLEANABLE_DIRTY_RATIO, "log.cleaner.min.cleanable.ratio", "0.5",
            "A compacted topic is cleaned when this part of what can be cleaned is new."),
        ConfigKey.number(MIN_COMPACTION_LAG_MS, "log.cleaner.min.compaction.lag.ms", 0, 0, MAX, MILLIS,
            "Records younger than this are not compacted, whatever `max.compaction.lag.ms` says."),
        ConfigKey.number(MIN_INSYNC_REPLICAS, ClusterConfigs.MIN_INSYNC_REPLICAS, 2, 1, MAX_INT,
            "replicas", "In-sync replicas that an `acks=all` write needs. At most the replication factor."),
        ConfigKey.flag(PREALLOCATE, "log.preallocate", "Whether the file of a segment gets its whole size at once.")
            .withoutEffect("files grow as records are written"),
        ConfigKey.number(RETENTION_BYTES, "log.retention.bytes", -1, -1, MAX, "bytes; -1 for no limit",
            "Old segments are removed while a partition has at least this much without them."),
        ConfigKey.number(RETENTION_MS, "log.retention.ms", 7 * DAY_MS, -1, MAX, "milliseconds; -1 for no limit",
            "Segments are removed when all of their records are older than this."),
        ConfigKey.number(SEGMENT_BYTES, "log.segment.bytes", 1 << 30, 1024, MAX_INT, BYTES,
            "Size at which a segment is closed and the next begun; a larger batch gets one of its own."),
        ConfigKey.number(SEGMENT_INDEX_BYTES, "log.index.size.max.bytes", 10_485_760, 4, MAX_INT, BYTES,
            "Size of an index at which a segment is closed and the next begun."),
        ConfigKey.number(SEGMENT_JITTER_MS, "log.roll.jitter.ms", 0, 0, MAX, MILLIS,
            "Segments are closed up to this much earlier than `segment.ms` says, each by another part of it."),
        ConfigKey.number(SEGMENT_MS, "log.roll.ms", 7 * DAY_MS, 1, MAX, MILLIS,
            "A segment is closed and the next begun before it spans more time than this."),
        ConfigKey.flag(UNCLEAN_LEADER_ELECTION_ENABLE, UNCLEAN_LEADER_ELECTION_ENABLE,
            "Whether a replica that may lack acknowledged records may lead when no other can."),
        ConfigKey.choice(UNCLEAN_RECOVERY, UNCLEAN_RECOVERY, "",
            "Whether the last known leader may lead when no safe replica is left; when empty not with "
                + "`durability=sync`, else yes.",
            "", UNCLEAN_RECOVERY_NONE, UNCLEAN_RECOVERY_LAST_KNOWN_LEADER))
        .forEach(key -> keys.put(key.name(), key));
    return Collections.unmodifiableSortedMap(keys);
  }
}
