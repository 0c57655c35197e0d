package io.ottla.common.metadata.mirror;

import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.common.metadata.settings.TopicTyping;
import java.util.List;
import java.util.Set;

/** The topic settings that a mirror copies from its source. All others are local. */
public final class CopiedSettings {
  private static final Set<String> NAMES = Set.of(TopicConfigs.CLEANUP_POLICY, TopicConfigs.DELETE_RETENTION_MS,
      TopicConfigs.MIN_COMPACTION_LAG_MS, TopicConfigs.MAX_COMPACTION_LAG_MS, TopicConfigs.SEGMENT_MS,
      TopicConfigs.SEGMENT_BYTES, TopicConfigs.MAX_MESSAGE_BYTES, TopicConfigs.COMPRESSION_TYPE,
      TopicConfigs.KEY_FORMAT);
  private static final List<String> PREFIXES = List.of("retention.", "message.timestamp.", "idempotency.");

  private CopiedSettings() {
  }

  public static boolean includes(String name) {
    return NAMES.contains(name) || PREFIXES.stream().anyMatch(name::startsWith) || TopicTyping.isSetting(name);
  }
}
