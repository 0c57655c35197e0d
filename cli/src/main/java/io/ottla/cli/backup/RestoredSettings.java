package io.ottla.cli.backup;

import io.ottla.cli.client.Maintenance.Changes;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/**
 * Decides the settings of one restored topic. While the records are loaded, no setting may reject, rewrite or delete a
 * record. Afterwards the topic gets the values that were effective in the source cluster, whatever the defaults of the
 * target cluster are.
 */
final class RestoredSettings {
  static final String MIN_INSYNC_REPLICAS = "min.insync.replicas";
  /** A backup has the source's value of this default, unless the source cluster does not have the setting. */
  static final String QUEUE_GRACE = "log.retention.queue.grace.ms";
  private static final String RETENTION_MS = "retention.ms";
  private static final String RETENTION_BYTES = "retention.bytes";
  private static final String CLEANUP_POLICY = "cleanup.policy";
  private static final String LOCAL_RETENTION_MS = "local.retention.ms";
  private static final String MIN_COMPACTION_LAG = "min.compaction.lag.ms";
  private static final String MAX_COMPACTION_LAG = "max.compaction.lag.ms";
  /** The temporary settings of a topic whose records are produced from a directory. */
  static final Map<String, String> WHILE_LOADING = Map.of(CLEANUP_POLICY, "delete", RETENTION_MS, "-1",
      RETENTION_BYTES, "-1", "max.message.bytes", Integer.toString(Integer.MAX_VALUE), "message.timestamp.type",
      "CreateTime", "message.timestamp.before.max.ms", Long.toString(Long.MAX_VALUE), "message.timestamp.after.max.ms",
      Long.toString(Long.MAX_VALUE));
  /** These settings make a topic typed. Older records need not pass the validation, so it starts after the load. */
  static final List<String> VALIDATING = List.of("key.schema.validation", "value.schema.validation",
      "confluent.key.schema.validation", "confluent.value.schema.validation");
  /** This setting makes the leaders reject all writes, including those of the restore. */
  private static final String READ_ONLY = "read.only";
  private static final List<String> DELETING = List.of(CLEANUP_POLICY, RETENTION_MS, RETENTION_BYTES,
      LOCAL_RETENTION_MS, MIN_COMPACTION_LAG, MAX_COMPACTION_LAG);
  /**
   * The {@code retention.ms} of a topic that waits for its queues. It is over 300 years, and lets a later run
   * distinguish such a topic from one whose retention an operator has disabled.
   */
  static final String PAUSED_MS = "9999999999999";
  /** The minimum time for which a restored topic keeps records that are already older than its retention limit. */
  private static final long GRACE_MS = Duration.ofDays(1).toMillis();

  private final String topic;
  private final int replicationFactor;
  private final Map<String, String> temporary;
  private final Consumer<String> notices;
  private final Consumer<String> warnings;
  /** The final topic-level settings of the restored topic. */
  private final Map<String, String> own;
  /** The source cluster's default for each topic setting. */
  private final Map<String, String> inherited = new TreeMap<>();

  /**
   * @param stored the topic-level settings in the backup
   * @param temporary the settings that the topic has until its restore is complete
   * @param warnings receives the retention limits that are raised
   * @param notices receives all other adjustments
   */
  RestoredSettings(String topic, Map<String, String> stored, Map<String, String> temporary, int replicationFactor,
      Consumer<String> warnings, Consumer<String> notices) {
    this.temporary = new TreeMap<>(temporary);
    if ("true".equals(stored.get(BucketSettings.COPIED))) { // only a compacted topic can have a copy
      this.temporary.putIfAbsent(BucketSettings.COPIED,
          "" + temporary.getOrDefault(CLEANUP_POLICY, "").contains("compact"));
    }
    if ("-1".equals(stored.get(LOCAL_RETENTION_MS))) { // it must not exceed the retention.ms of a pause
      this.temporary.put(LOCAL_RETENTION_MS, "-2");
    }
    this.warnings = warnings;
    this.topic = topic;
    this.replicationFactor = replicationFactor;
    this.notices = notices;
    this.own = new TreeMap<>(stored);
    String minInsync = own.get(MIN_INSYNC_REPLICAS);
    if (minInsync != null && Integer.parseInt(minInsync) > replicationFactor) {
      own.put(MIN_INSYNC_REPLICAS, Integer.toString(replicationFactor));
      report(
          MIN_INSYNC_REPLICAS + " is lowered from " + minInsync + " to the replication factor, " + replicationFactor);
    }
  }

  /**
   * Returns the temporary settings of a topic that is restored from a bucket. Its cleanup policy decides how the bucket
   * stores it, so the policy is final from the start, and a long lag disables compaction.
   */
  static Map<String, String> fromBucket(JsonNode topic, Map<String, String> sourceDefaults) {
    String policy = topic.path("configs").path(CLEANUP_POLICY)
        .asString(sourceDefaults.getOrDefault("log.cleanup.policy", "delete"));
    Map<String, String> settings = new TreeMap<>(Map.of(CLEANUP_POLICY, policy, RETENTION_MS, PAUSED_MS,
        RETENTION_BYTES, "-1", MIN_COMPACTION_LAG, PAUSED_MS, MAX_COMPACTION_LAG, Long.toString(Long.MAX_VALUE)));
    if (BucketTopic.isCopy(topic)) {
      settings.put(BucketSettings.COPIED, "true");
    }
    return settings;
  }

  /**
   * Returns the settings to create the topic with.
   *
   * @param paused whether retention and compaction stay disabled until the topic's queues exist
   */
  Map<String, String> atCreation(boolean paused) {
    Map<String, String> settings = new TreeMap<>(own);
    VALIDATING.forEach(settings::remove);
    settings.replace(READ_ONLY, "false"); // The records are not yet loaded.
    settings.putAll(temporary);
    if (paused) {
      settings.put(RETENTION_MS, PAUSED_MS);
    }
    return settings;
  }

  /** Returns whether a topic with these effective settings waits for its queues. */
  static boolean isPaused(JsonNode described) {
    return has(described, RETENTION_MS, PAUSED_MS);
  }

  private static boolean has(JsonNode described, String name, String value) {
    return described.valueStream()
        .anyMatch(one -> one.path("name").asString().equals(name) && one.path("value").asString().equals(value));
  }

  /**
   * Preserves inherited values: if the target cluster's default differs from the source cluster's, the source value
   * becomes a topic-level setting.
   *
   * @param sourceDefaults the cluster-wide settings in the backup
   * @param described the new topic's settings with their synonyms, which are ordered from the topic's value to the
   *     built-in default
   * @return the settings to apply before the records are loaded
   */
  Map<String, String> keepInheritedValues(Map<String, String> sourceDefaults, JsonNode described) {
    Map<String, String> beforeLoading = new TreeMap<>();
    for (JsonNode setting : described) {
      String name = setting.path("name").asString();
      List<JsonNode> defaults = setting.path("synonyms").valueStream()
          .filter(synonym -> !synonym.path("source").asString().equals("DYNAMIC_TOPIC_CONFIG")).toList();
      // The default of remote.storage.enable is copied to new topics, so no existing topic inherits it.
      // BucketSettings has decided whether the topic keeps an inherited copy.
      if (own.containsKey(name) || defaults.isEmpty() || name.equals(BucketSettings.TIERED)
          || (name.equals(BucketSettings.COPIED) && !temporary.containsKey(name))) {
        continue;
      }
      String target = defaults.getFirst().path("value").asString();
      JsonNode builtIn = defaults.getLast();
      String clusterName = builtIn.path("name").asString();
      String source = name.equals(MIN_INSYNC_REPLICAS)
          ? stricterMinInsync(sourceDefaults.getOrDefault(name, target), target)
          : sourceDefaults.getOrDefault(clusterName,
              clusterName.equals(QUEUE_GRACE) ? target : builtIn.path("value").asString());
      inherited.put(name, source);
      if (!source.equals(target)) {
        own.put(name, source);
        report(name + "=" + source + " becomes a topic setting, because this cluster's default is " + target);
        if (!temporary.containsKey(name)) {
          beforeLoading.put(name, source);
        }
      }
    }
    // The target's default has tiered the topic because of its temporary cleanup policy. The topic is still empty.
    if (has(described, BucketSettings.TIERED, "true") && effective(CLEANUP_POLICY, "").contains("compact")) {
      temporary.put(BucketSettings.DELETE_ON_DISABLE, "true");
      beforeLoading.putAll(Map.of(BucketSettings.TIERED, "false", BucketSettings.DELETE_ON_DISABLE, "true"));
    }
    return beforeLoading;
  }

  /**
   * Returns the higher of the two min ISR values, with the source value capped at the replication factor. A topic from
   * a small cluster must not weaken the durability that the target cluster provides by default.
   */
  private String stricterMinInsync(String source, String target) {
    int wanted = Math.min(Integer.parseInt(source), replicationFactor);
    return wanted > Integer.parseInt(target) ? Integer.toString(wanted) : target;
  }

  /** Raises the topic's retention limits if they would delete restored records immediately. */
  void keepRecords(OptionalLong oldestFirstTimestamp, long largestPartitionBytes, long nowMs) {
    if (!effective(CLEANUP_POLICY, "delete").contains("delete")) {
      return;
    }
    long retentionMs = Long.parseLong(effective(RETENTION_MS, "-1"));
    long ageMs = nowMs - oldestFirstTimestamp.orElse(nowMs);
    if (retentionMs >= 0 && oldestFirstTimestamp.isPresent() && ageMs >= retentionMs) {
      raise(RETENTION_MS, retentionMs, ageMs + Math.max(retentionMs, GRACE_MS), "has records that are older");
    }
    long retentionBytes = Long.parseLong(effective(RETENTION_BYTES, "-1"));
    if (retentionBytes >= 0 && largestPartitionBytes > retentionBytes) {
      raise(RETENTION_BYTES, retentionBytes, largestPartitionBytes, "has a partition that may be larger");
    }
  }

  private String effective(String name, String unknown) {
    return own.getOrDefault(name, inherited.getOrDefault(name, unknown));
  }

  private void raise(String name, long from, long to, String reason) {
    own.put(name, Long.toString(to));
    warnings.accept("warning: topic " + topic + ": " + name + " is raised from " + from + " to " + to
        + ", because the backup " + reason + "; to apply the original limit and delete those records, run"
        + " `ottla topics alter " + topic + " --config " + name + "=" + from + "`");
  }

  /** Returns the change that replaces the temporary settings used during loading with the final settings. */
  Changes afterLoading(boolean paused) {
    boolean copyWaits = "false".equals(temporary.get(BucketSettings.COPIED)); // for the final cleanup policy
    Changes changes =
        toFinal(name -> !paused || !(DELETING.contains(name) || (copyWaits && name.equals(BucketSettings.COPIED))));
    Map<String, String> set = new LinkedHashMap<>(own);
    set.keySet().removeIf(name -> !VALIDATING.contains(name) && !name.equals(READ_ONLY));
    set.putAll(changes.set());
    return new Changes(set, changes.reset(), false);
  }

  /** Returns the change that ends a pause. A setting that no longer has its temporary value stays as it is. */
  Changes afterPause(JsonNode described) {
    return toFinal(name -> name.equals(RETENTION_MS) || has(described, name, temporary.getOrDefault(name, "")));
  }

  private Changes toFinal(Predicate<String> selected) {
    List<String> names = temporary.keySet().stream().filter(selected).sorted().toList();
    Map<String, String> set = new LinkedHashMap<>(own);
    set.keySet().retainAll(names);
    return new Changes(set, names.stream().filter(name -> !set.containsKey(name)).toList(), false);
  }

  private void report(String text) {
    notices.accept("topic " + topic + ": " + text);
  }
}
