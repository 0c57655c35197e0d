package io.ottla.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.terminal.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

class RestoredSettingsTest {
  private static final long DAY_MS = 86_400_000;
  private static final long NOW_MS = 1000 * DAY_MS;

  private final List<String> notes = new ArrayList<>();
  private final ArrayNode described = Json.mapper().createArrayNode();

  private RestoredSettings settings(Map<String, String> stored, int replicationFactor) {
    return new RestoredSettings("t", stored, RestoredSettings.WHILE_LOADING, replicationFactor, notes::add, notes::add);
  }

  private void targetDefault(String name, String clusterName, String value, String builtIn) {
    ArrayNode synonyms = described.addObject().put("name", name).putArray("synonyms");
    synonyms.addObject().put("name", name).put("value", "while loading").put("source", "DYNAMIC_TOPIC_CONFIG");
    synonyms.addObject().put("name", clusterName).put("value", value).put("source", "DYNAMIC_DEFAULT_BROKER_CONFIG");
    synonyms.addObject().put("name", clusterName).put("value", builtIn).put("source", "DEFAULT_CONFIG");
  }

  @Test
  void aCopyStartsTogetherWithTheCompaction() {
    Map<String, String> own = BucketSettings.adapt(Map.of("cleanup.policy", "compact"),
        Map.of("log.remote.backup.enable", "true"), () -> true, notes::add);
    RestoredSettings settings = settings(own, 1);
    assertThat(settings.atCreation(true)).containsEntry("remote.backup.enable", "false");
    assertThat(settings.afterLoading(true).set()).isEmpty();
    assertThat(settings.afterLoading(false).set())
        .isEqualTo(Map.of("cleanup.policy", "compact", "remote.backup.enable", "true"));
  }

  @Test
  void aTopicThatWaitsForItsQueuesIsAlreadyReadOnly() {
    RestoredSettings settings = settings(Map.of("read.only", "true"), 1);
    assertThat(settings.atCreation(true)).containsEntry("read.only", "false");
    assertThat(settings.afterLoading(true).set()).containsEntry("read.only", "true");
    assertThat(settings.afterPause(described).reset()).doesNotContain("read.only");
    assertThat(settings(Map.of(), 1).atCreation(false)).doesNotContainKey("read.only");
  }

  @Test
  void settingsThatTheTargetWouldRejectAreOmitted() {
    assertThat(BucketSettings.adapt(Map.of("remote.storage.enable", "true", "remote.backup.enable", "true"), Map.of(),
        () -> false, notes::add)).isEmpty();
    assertThat(notes).containsExactly("remote.storage.enable=true is omitted, because this cluster has no bucket");
    targetDefault("remote.backup.enable", "log.remote.backup.enable", "false", "false");
    assertThat(settings(Map.of(), 1).keepInheritedValues(Map.of("log.remote.backup.enable", "true"), described))
        .isEmpty();
  }

  @Test
  void aClusterWithoutABucketGetsNoSettingOrDefaultOfTieredStorage() {
    Map<String, String> stored = Map.of("log.remote.storage.enable", "true", "log.remote.backup.enable", "true",
        "local.retention.ms", "1", "remote.flush.ms", "1", "log.retention.ms", "2");
    assertThat(BucketSettings.usable(stored, () -> true, notes::add)).isEqualTo(stored);
    assertThat(BucketSettings.usable(stored, () -> false, notes::add)).containsOnlyKeys("log.retention.ms");
    assertThat(notes).hasSize(4);
  }

  @Test
  void aCompactedTopicThatTheTargetsDefaultHasTieredIsUntieredBeforeLoading() {
    described.addObject().put("name", "remote.storage.enable").put("value", "true");
    RestoredSettings settings = settings(Map.of("cleanup.policy", "compact"), 1);
    assertThat(settings.keepInheritedValues(Map.of(), described)).containsEntry("remote.storage.enable", "false");
    assertThat(settings.afterLoading(true).reset()).contains("remote.log.delete.on.disable");
    assertThat(settings(Map.of(), 1).keepInheritedValues(Map.of(), described)).isEmpty();
  }

  @Test
  void settingsThatRejectRecordsApplyOnlyAfterLoading() {
    RestoredSettings settings = settings(
        Map.of("cleanup.policy", "compact,delete", "max.message.bytes", "200", "segment.ms", "5"), 1);
    assertThat(settings.atCreation(false)).containsEntry("cleanup.policy", "delete").containsEntry("retention.ms", "-1")
        .containsEntry("max.message.bytes", "2147483647").containsEntry("segment.ms", "5");
    assertThat(settings.afterLoading(false).set())
        .isEqualTo(Map.of("cleanup.policy", "compact,delete", "max.message.bytes", "200"));
    assertThat(settings.afterLoading(false).reset()).contains("retention.ms", "retention.bytes",
        "message.timestamp.type");
  }

  @Test
  void aCompactedTopicFromABucketStaysCompactedButRemovesNothingUntilItsPauseEnds() {
    ObjectNode topic = Json.object();
    topic.putObject("remote").put("kind", "COPY");
    Map<String, String> sourceDefaults = Map.of("log.cleanup.policy", "compact", "log.remote.backup.enable", "true");
    RestoredSettings settings = new RestoredSettings("t", Map.of(), RestoredSettings.fromBucket(topic, sourceDefaults),
        1, notes::add, notes::add);
    assertThat(settings.atCreation(true)).containsEntry("cleanup.policy", "compact")
        .containsEntry("remote.backup.enable", "true")
        .containsEntry("min.compaction.lag.ms", RestoredSettings.PAUSED_MS);

    targetDefault("remote.backup.enable", "log.remote.backup.enable", "false", "false");
    settings.keepInheritedValues(sourceDefaults, described);
    assertThat(settings.afterLoading(true).set()).isEqualTo(Map.of("remote.backup.enable", "true"));
    assertThat(settings.afterLoading(true).reset()).isEmpty();
  }

  @Test
  void theDefaultThatTiersNewTopicsIsNotInherited() {
    targetDefault("remote.storage.enable", "log.remote.storage.enable", "false", "false");
    assertThat(settings(Map.of(), 1).keepInheritedValues(Map.of("log.remote.storage.enable", "true"), described))
        .isEmpty();
  }

  @Test
  void anInheritedValueBecomesATopicSettingOnlyIfTheTargetWouldChangeIt() {
    targetDefault("retention.ms", "log.retention.ms", "604800000", "604800000");
    targetDefault("retention.bytes", "log.retention.bytes", "1", "-1");
    targetDefault("compression.type", "compression.type", "gzip", "producer");
    targetDefault("max.message.bytes", "message.max.bytes", "5000", "1048588");
    RestoredSettings settings = settings(Map.of(), 1);

    assertThat(settings.keepInheritedValues(Map.of("log.retention.ms", "-1", "message.max.bytes", "5000"), described))
        .isEqualTo(Map.of("compression.type", "producer"));
    assertThat(settings.afterLoading(false).set()).isEqualTo(Map.of("retention.ms", "-1", "retention.bytes", "-1"));
    assertThat(notes).hasSize(3);
  }

  @Test
  void theGracePeriodForQueuesIsTheTargetsIfTheSourceHadNoSuchSetting() {
    targetDefault("retention.queue.grace.ms", RestoredSettings.QUEUE_GRACE, "0", "604800000");

    assertThat(settings(Map.of(), 1).keepInheritedValues(Map.of(), described)).isEmpty();
    assertThat(settings(Map.of(), 1).keepInheritedValues(Map.of(RestoredSettings.QUEUE_GRACE, "604800000"), described))
        .isEqualTo(Map.of("retention.queue.grace.ms", "604800000"));
  }

  @Test
  void minInsyncReplicasIsLoweredWithTheReplicationFactor() {
    assertThat(settings(Map.of("min.insync.replicas", "2"), 1).atCreation(false)).containsEntry("min.insync.replicas",
        "1");
    assertThat(notes).singleElement().asString().contains("lowered from 2");
  }

  @Test
  void anInheritedMinInsyncReplicasIsKeptOnlyIfItIsStricter() {
    targetDefault("min.insync.replicas", "min.insync.replicas", "2", "2");
    assertThat(settings(Map.of(), 3).keepInheritedValues(Map.of("min.insync.replicas", "1"), described)).isEmpty();
    assertThat(settings(Map.of(), 3).keepInheritedValues(Map.of(), described)).isEmpty();
    assertThat(settings(Map.of(), 3).keepInheritedValues(Map.of("min.insync.replicas", "4"), described))
        .isEqualTo(Map.of("min.insync.replicas", "3"));
  }

  @Test
  void retentionThatWouldDeleteRestoredRecordsIsRaised() {
    targetDefault("retention.ms", "log.retention.ms", "604800000", "604800000");
    RestoredSettings settings = settings(Map.of("retention.bytes", "1000"), 1);
    settings.keepInheritedValues(Map.of(), described);

    settings.keepRecords(OptionalLong.of(NOW_MS - 6 * DAY_MS), 1000, NOW_MS);
    assertThat(settings.afterLoading(false).set()).isEqualTo(Map.of("retention.bytes", "1000"));

    settings.keepRecords(OptionalLong.of(NOW_MS - 30 * DAY_MS), 1001, NOW_MS);
    assertThat(settings.afterLoading(false).set())
        .isEqualTo(Map.of("retention.ms", Long.toString(37 * DAY_MS), "retention.bytes", "1001"));
    assertThat(notes).hasSize(2).first().asString().contains("ottla topics alter t --config retention.ms=604800000");
  }

  @Test
  void retentionIsUnchangedWhereItDeletesNothing() {
    RestoredSettings compacted = settings(Map.of("cleanup.policy", "compact", "retention.ms", "1"), 1);
    compacted.keepRecords(OptionalLong.of(0), 1000, NOW_MS);
    settings(Map.of("retention.ms", "0"), 1).keepRecords(OptionalLong.empty(), 0, NOW_MS);
    assertThat(notes).isEmpty();
  }
}
