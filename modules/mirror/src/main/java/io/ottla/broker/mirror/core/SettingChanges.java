package io.ottla.broker.mirror.core;

import static io.ottla.common.metadata.settings.TopicConfigs.CLEANUP_POLICY;
import static io.ottla.common.metadata.settings.TopicConfigs.MESSAGE_TIMESTAMP_AFTER_MAX_MS;
import static io.ottla.common.metadata.settings.TopicConfigs.MESSAGE_TIMESTAMP_BEFORE_MAX_MS;
import static io.ottla.common.metadata.settings.TopicConfigs.RETENTION_BYTES;
import static io.ottla.common.metadata.settings.TopicConfigs.RETENTION_MS;

import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.mirror.AwaitedQueues;
import io.ottla.common.metadata.mirror.CopiedSettings;
import io.ottla.common.metadata.settings.ConfigKey;
import io.ottla.common.metadata.settings.KeyFormat;
import io.ottla.common.metadata.settings.TopicConfigs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The changes that give a mirror topic the effective settings of its source. If a limit of the source is unknown or
 * cannot be stored, the topic gets no such limit, so that it never removes more than its source.
 *
 * @param omissions the source's settings that the topic does not get as they are
 */
public record SettingChanges(SortedMap<String, String> values, List<Omission> omissions) {
  private static final String MAX = Long.toString(Long.MAX_VALUE);
  /** The only timestamp limit before Kafka 3.6. Until 4.0, it applies where a newer limit has its default. */
  private static final String TIMESTAMP_DIFFERENCE = "message.timestamp.difference.max.ms";
  /** The limits, each with the value that disables it. A source can disable a limit with any negative number. */
  private static final Map<String, String> UNLIMITED = Map.of(RETENTION_MS, "-1", RETENTION_BYTES, "-1",
      TopicConfigs.DELETE_RETENTION_MS, MAX, TopicConfigs.MAX_COMPACTION_LAG_MS, MAX, MESSAGE_TIMESTAMP_AFTER_MAX_MS,
      MAX, MESSAGE_TIMESTAMP_BEFORE_MAX_MS, MAX);
  private static final Map<String, String> KEEP_EVERYTHING =
      Map.of(CLEANUP_POLICY, TopicConfigs.DELETE, RETENTION_MS, "-1", RETENTION_BYTES, "-1");
  /** The prefixes of the settings for tiered storage, which describe where the source stores its records. */
  private static final List<String> TIERING = List.of("remote.", "local.retention.", "retention.local.",
      "initial.retention.local.", "redpanda.remote.", "confluent.tier.");
  /** The copied settings that determine only how records are stored. */
  private static final Set<String> LAYOUT =
      Set.of(TopicConfigs.SEGMENT_BYTES, TopicConfigs.SEGMENT_MS, TopicConfigs.COMPRESSION_TYPE);

  /** @param obstacle whether the topic may therefore keep or accept other records than its source */
  public record Omission(String name, String message, boolean obstacle) {
    /** Returns the entry for the report of a switch. */
    public Obstacle in(String topic) {
      return (obstacle ? Obstacle.Kind.SETTING : Obstacle.Kind.LOCAL_SETTING).of(topic + "/" + name,
          "Topic " + topic + ": " + message);
    }
  }

  /**
   * Returns the settings of a new mirror topic. Without a key format, it gets the controller's default, which suits a
   * topic from Kafka. An Ottla that lacks the setting has JSON keys.
   */
  public static SettingChanges ofNewTopic(Map<String, String> source, MetadataImage image) {
    SettingChanges changes = of(source, Map.of(), Map.of(), image);
    if (image.level() >= MetadataLevel.RELEASE_0_5 && isOttla(source)) {
      changes.values().putIfAbsent(TopicConfigs.KEY_FORMAT, KeyFormat.JSON.value());
    }
    return changes;
  }

  /**
   * @param source the effective values of the {@link CopiedSettings}, and the other settings that the topic itself has
   * @param stored the local topic's own settings
   * @param rejected the settings that conflict with the local topic, with the controller's reasons
   */
  public static SettingChanges of(Map<String, String> source, Map<String, String> stored, Map<String, String> rejected,
      MetadataImage image) {
    SortedMap<String, String> values = new TreeMap<>(UNLIMITED);
    List<Omission> omissions = new ArrayList<>();
    translated(source).forEach((name, value) -> {
      ConfigKey key = TopicConfigs.key(name).orElse(null);
      String problem = TopicConfigs.problem(name, value).orElse(rejected.get(name));
      if (key == null) {
        omissions.add(notCopied(name, value, "Ottla has no such setting.", true));
      } else if (!CopiedSettings.includes(name)) {
        if (!key.canonical(value).orElse(value).equals(stored.getOrDefault(name, image.clusterSetting(key)))) {
          omissions.add(notCopied(name, value, Objects.requireNonNullElse(problem, "Set it on the local topic."),
              problem != null || (name.equals(TopicConfigs.MIN_CLEANABLE_DIRTY_RATIO) && compacts(source))));
        }
      } else if (problem != null) {
        omissions.add(notCopied(name, value, problem, !LAYOUT.contains(name)));
      } else if (name.equals(TopicConfigs.KEY_FORMAT) && image.level() < MetadataLevel.RELEASE_0_5) {
        if (!TopicConfigs.canonical(name, value).equals(KeyFormat.JSON.value())) {
          omissions.add(notCopied(name, value, "It needs " + MetadataLevel.FEATURE + " " + MetadataLevel.RELEASE_0_5
              + ". Before the switch, run: ottla features upgrade.", true));
        }
      } else {
        values.put(name, TopicConfigs.canonical(name, value));
      }
    });
    if (!values.containsKey(CLEANUP_POLICY)) {
      values.putAll(KEEP_EVERYTHING);
      omissions.add(new Omission(CLEANUP_POLICY, "The source's cleanup.policy is empty, unknown or not copied, so the "
          + "mirror sets retention.ms=-1 and retention.bytes=-1, which keeps all records.", false));
    } else if (!source.containsKey(RETENTION_MS)) {
      omissions.add(new Omission(RETENTION_MS, "The source reports no retention.ms, so the mirror sets -1.", false));
    }
    values.entrySet().removeIf(one -> one.getValue().equals(stored.getOrDefault(one.getKey(),
        implicitValue(TopicConfigs.key(one.getKey()).orElseThrow(), image))));
    return new SettingChanges(values, omissions);
  }

  /** Returns whether the settings are those of an Ottla topic, which is recognized by a setting that Kafka lacks. */
  public static boolean isOttla(Map<String, String> source) {
    return source.containsKey(TopicConfigs.IDEMPOTENCY_WINDOW_MS);
  }

  /** Returns the number of {@link AwaitedQueues} for a topic with these settings in the source. */
  public static int awaitedQueues(Map<String, String> source) {
    String count = source.getOrDefault(AwaitedQueues.REPORTED, "");
    if (!isOttla(source) || "0".equals(source.get(TopicConfigs.RETENTION_QUEUE_GRACE_MS))) {
      return 0;
    }
    return count.matches("\\d{1,9}") ? Integer.parseInt(count) : AwaitedQueues.UNKNOWN;
  }

  /** Returns the source's settings with Ottla's names and values, and without those that have no meaning here. */
  private static SortedMap<String, String> translated(Map<String, String> source) {
    SortedMap<String, String> settings = new TreeMap<>(source);
    String difference = Objects.requireNonNullElse(settings.remove(TIMESTAMP_DIFFERENCE), MAX);
    for (String limit : List.of(MESSAGE_TIMESTAMP_AFTER_MAX_MS, MESSAGE_TIMESTAMP_BEFORE_MAX_MS)) {
      settings.compute(limit, (_, value) -> value == null || value.equals(MAX) ? difference : value);
    }
    settings.replaceAll((name, value) -> value.matches("-[1-9]\\d*") ? UNLIMITED.getOrDefault(name, value) : value);
    settings.computeIfPresent(CLEANUP_POLICY, (_, policy) -> policy.isBlank() ? null : policy);
    // An operator sets read.only in the source to prepare the switch. An unknown setting at its maximum is unused.
    settings.keySet().removeAll(Set.of(TopicConfigs.READ_ONLY, AwaitedQueues.REPORTED));
    settings.entrySet().removeIf(one -> TIERING.stream().anyMatch(one.getKey()::startsWith)
        || (one.getValue().equals(MAX) && TopicConfigs.key(one.getKey()).isEmpty()));
    return settings;
  }

  private static boolean compacts(Map<String, String> source) {
    return source.getOrDefault(CLEANUP_POLICY, "").contains(TopicConfigs.COMPACT);
  }

  private static Omission notCopied(String name, String value, String reason, boolean obstacle) {
    return new Omission(name, "The source's setting " + name + "=" + value + " is not copied. " + reason, obstacle);
  }

  /**
   * Returns the value that need not be stored, or null. Most values are stored even if they equal the local default, so
   * that a change of that default cannot delete or compact a mirror topic's records.
   */
  private static @Nullable String implicitValue(ConfigKey key, MetadataImage image) {
    // A stored idempotency.max.keys is stricter than the same default.
    return !TopicConfigs.hasClusterDefault(key) || key.name().equals(TopicConfigs.IDEMPOTENCY_MAX_KEYS)
        ? image.clusterSetting(key)
        : null;
  }
}
