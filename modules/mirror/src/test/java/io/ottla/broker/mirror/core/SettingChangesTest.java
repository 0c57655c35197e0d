package io.ottla.broker.mirror.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.ottla.broker.mirror.core.SettingChanges.Omission;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord.FeatureLevel;
import io.ottla.common.metadata.mirror.AwaitedQueues;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingChangesTest {
  private static final String MAX = Long.toString(Long.MAX_VALUE);
  private static final MetadataImage IMAGE = atLevel(MetadataLevel.RELEASE_0_5);
  private static final String OTTLA = "idempotency.window.ms=5";

  private static MetadataImage atLevel(int level) {
    return MetadataImage.EMPTY.withPending(List.of(new FeatureLevel(MetadataLevel.FEATURE, level)));
  }

  /** Returns the settings of a source topic with a time and a size limit, and with the given changes. */
  private static Map<String, String> source(String... changes) {
    Map<String, String> settings =
        new HashMap<>(Map.of("cleanup.policy", "delete", "retention.ms", "5", "retention.bytes", "6"));
    Stream.of(changes).map(change -> change.split("=", -1)).forEach(parts -> settings.put(parts[0], parts[1]));
    return settings;
  }

  private static SettingChanges created(String... changes) {
    return SettingChanges.ofNewTopic(source(changes), IMAGE);
  }

  private static List<String> names(SettingChanges changes, boolean obstacles) {
    return changes.omissions().stream().filter(one -> one.obstacle() == obstacles).map(Omission::name).toList();
  }

  private static void assertKeepsEverything(SettingChanges changes) {
    assertThat(changes.values()).contains(entry("cleanup.policy", "delete"), entry("retention.ms", "-1"),
        entry("retention.bytes", "-1"));
  }

  @Test
  void onlyValidCopiedSettingsThatDifferAreStored() {
    SettingChanges changes = SettingChanges.of(source("retention.ms=7", "segment.bytes=14", "read.only=true",
        "value.schema.validation=none", "idempotency.max.keys=100000"), created().values(), Map.of(), IMAGE);
    assertThat(changes.values()).containsExactly(entry("retention.ms", "7"));
    assertThat(changes.omissions()).singleElement().extracting(Omission::message).asString().contains("segment.bytes");
    assertThat(names(changes, true)).isEmpty();
  }

  @Test
  void anEmptyCleanupPolicyKeepsEverythingAndIsNoObstacle() {
    SettingChanges changes = created("cleanup.policy=");
    assertKeepsEverything(changes);
    assertThat(names(changes, true)).isEmpty();
    assertThat(names(changes, false)).containsExactly("cleanup.policy");
    assertThat(SettingChanges.of(source("cleanup.policy="), changes.values(), Map.of(), IMAGE).values()).isEmpty();
  }

  @Test
  void aRejectedCleanupPolicyKeepsEverythingAndIsAnObstacle() {
    for (SettingChanges changes : List.of(created("cleanup.policy=archive"), SettingChanges
        .of(source("cleanup.policy=compact"), Map.of(), Map.of("cleanup.policy", "The topic is tiered."), IMAGE))) {
      assertKeepsEverything(changes);
      assertThat(names(changes, true)).containsExactly("cleanup.policy");
    }
  }

  @Test
  void anUnknownOrRejectedLimitIsDisabled() {
    assertKeepsEverything(SettingChanges.ofNewTopic(Map.of(), IMAGE));
    assertKeepsEverything(SettingChanges.ofNewTopic(Map.of("cleanup.policy", "delete"), IMAGE));
    SettingChanges changes = created("retention.ms=forever", "max.compaction.lag.ms=0");
    assertThat(changes.values()).contains(entry("retention.ms", "-1"), entry("max.compaction.lag.ms", MAX),
        entry("delete.retention.ms", MAX));
    assertThat(names(changes, true)).containsExactly("max.compaction.lag.ms", "retention.ms");
  }

  @Test
  void negativeLimitsAreTranslatedAndTieringIsIgnored() {
    SettingChanges changes = created("delete.retention.ms=-1", "retention.bytes=-2", "retention.local.target.ms=86400",
        "retention.local.target.bytes=-1", "redpanda.remote.write=true", "remote.storage.enable=true");
    assertThat(changes.values()).contains(entry("delete.retention.ms", MAX), entry("retention.bytes", "-1"));
    assertThat(changes.omissions()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"MAX, , MAX, MAX", "86400000, , 86400000, 86400000", "7, MAX, 7, 7", "7, 9, 9, 7", ", 9, 9, MAX"})
  void theOldTimestampLimitAppliesUnlessANewOneIsSet(String difference, String after, String storedAfter,
      String storedBefore) {
    SettingChanges changes = created(
        Stream.of("message.timestamp.difference.max.ms=" + difference, "message.timestamp.after.max.ms=" + after)
            .filter(one -> !one.endsWith("=null")).map(one -> one.replace("MAX", MAX)).toArray(String[]::new));
    assertThat(changes.values()).contains(entry("message.timestamp.after.max.ms", storedAfter.replace("MAX", MAX)),
        entry("message.timestamp.before.max.ms", storedBefore.replace("MAX", MAX)));
    assertThat(changes.omissions()).isEmpty();
  }

  @Test
  void anOwnSettingIsAnObstacleIfItMayChangeWhatTheTopicKeepsOrAccepts() {
    Map<String, String> source = source("cleanup.policy=compact", "min.cleanable.dirty.ratio=0.01", "flush.messages=1",
        "min.insync.replicas=2", "max.decompressed.message.bytes=9", "vendor.validation=true");
    SettingChanges changes = SettingChanges.ofNewTopic(source, IMAGE);
    assertThat(names(changes, true)).containsExactly("max.decompressed.message.bytes", "min.cleanable.dirty.ratio",
        "vendor.validation");
    SwitchReport report = SwitchReport.of(List.of("t"), changes.omissions().stream().map(one -> one.in("t")).toList(),
        Acceptance.parse(List.of("setting:t/m*")));
    assertThat(report.obstacles()).extracting(Obstacle::id).containsExactly("setting:t/vendor.validation");
    assertThat(report.leftBehind()).extracting(Obstacle::id).contains("local_setting:t/flush.messages").hasSize(3);
    assertThat(names(SettingChanges.of(source, Map.of("min.cleanable.dirty.ratio", "0.01"), Map.of(), IMAGE), true))
        .doesNotContain("min.cleanable.dirty.ratio");
    assertThat(names(created("min.cleanable.dirty.ratio=0.01"), true)).as("not compacted").isEmpty();
  }

  @Test
  void aNewTopicGetsTheKeyFormatOfItsSource() {
    assertThat(created().values()).as("Kafka").doesNotContainKey("key.format");
    assertThat(created(OTTLA).values()).as("Ottla 0.4.0").containsEntry("key.format", "json");
    for (String format : List.of("text", "json")) {
      assertThat(created(OTTLA, "key.format=" + format).values()).containsEntry("key.format", format);
    }
  }

  @Test
  void theTextFormatIsAnObstacleUntilTheLevelAllowsIt() {
    MetadataImage old = atLevel(MetadataLevel.RELEASE_0_4);
    SettingChanges early = SettingChanges.ofNewTopic(source("key.format=text"), old);
    assertThat(early.values()).doesNotContainKey("key.format");
    assertThat(early.omissions()).singleElement().matches(Omission::obstacle).extracting(Omission::message).asString()
        .contains("ottla features upgrade");
    assertThat(SettingChanges.ofNewTopic(source("key.format=json"), old).omissions()).isEmpty();
    assertThat(SettingChanges.of(source("key.format=text"), early.values(), Map.of(), IMAGE).values())
        .containsExactly(entry("key.format", "text"));
  }

  @Test
  void anOttlaThatDoesNotReportItsQueuesMayHaveSome() {
    String two = AwaitedQueues.REPORTED + "=2";
    assertThat(SettingChanges.awaitedQueues(source())).isZero();
    assertThat(SettingChanges.awaitedQueues(source(OTTLA))).isEqualTo(AwaitedQueues.UNKNOWN);
    assertThat(SettingChanges.awaitedQueues(source(OTTLA, two))).isEqualTo(2);
    assertThat(SettingChanges.awaitedQueues(source(OTTLA, two, "retention.queue.grace.ms=0"))).isZero();
    assertThat(created(OTTLA, two).omissions()).isEmpty();
  }
}
