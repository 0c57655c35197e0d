package io.ottla.broker.mirror.core;

import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.mirror.CopiedSettings;
import io.ottla.common.metadata.settings.ConfigKey;
import io.ottla.common.metadata.settings.KeyFormat;
import io.ottla.common.metadata.settings.TopicConfigs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The changes that give a mirror topic the effective settings of its source.
 *
 * @param warnings the values that this cluster rejects
 */
public record SettingChanges(SortedMap<String, String> values, List<String> warnings) {
  /**
   * Returns the settings of a new mirror topic. Without a key format, it gets the controller's default, which suits a
   * topic from Kafka. An Ottla that lacks the setting has JSON keys, and is recognized by a setting of its own.
   */
  public static SettingChanges ofNewTopic(Map<String, String> source, MetadataImage image) {
    SettingChanges changes = of(source, Map.of(), image);
    if (image.level() >= MetadataLevel.RELEASE_0_5 && source.containsKey(TopicConfigs.IDEMPOTENCY_WINDOW_MS)) {
      changes.values().putIfAbsent(TopicConfigs.KEY_FORMAT, KeyFormat.JSON.value());
    }
    return changes;
  }

  /** @param stored the topic's own settings */
  public static SettingChanges of(Map<String, String> source, Map<String, String> stored, MetadataImage image) {
    SortedMap<String, String> values = new TreeMap<>();
    List<String> warnings = new ArrayList<>();
    new TreeMap<>(source).forEach((name, value) -> {
      if (!CopiedSettings.includes(name)) {
        return;
      }
      ConfigKey key = TopicConfigs.key(name).orElse(null);
      String canonical = key == null ? null : key.canonical(value).orElse(null);
      if (key != null && canonical != null) {
        if (canonical.equals(stored.getOrDefault(name, implicitValue(key, image)))) {
          return;
        }
        if (name.equals(TopicConfigs.KEY_FORMAT) && image.level() < MetadataLevel.RELEASE_0_5) {
          warnings.add("The source's setting " + name + "=" + canonical + " is not copied until this cluster has "
              + MetadataLevel.FEATURE + " " + MetadataLevel.RELEASE_0_5 + ". Run: ottla features upgrade.");
        } else {
          values.put(name, canonical);
        }
      } else if (key != null || !value.equals(Long.toString(Long.MAX_VALUE))) { // an unknown limit may be unused
        warnings.add("The source's setting is not copied. " + TopicConfigs.problem(name, value).orElseThrow());
      }
    });
    return new SettingChanges(values, warnings);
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
