package io.ottla.controller.control;

import static io.ottla.controller.control.RemoteCluster.COMPACT;
import static io.ottla.controller.control.RemoteCluster.COPIED;
import static io.ottla.controller.control.RemoteCluster.TIERED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.remote.RemoteDeletion;
import io.ottla.common.metadata.remote.RemoteImage;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.metadata.settings.TopicSettings;
import io.ottla.common.wire.admin.CreateOffsetsTopicRequest;
import io.ottla.common.wire.admin.CreatePartitionsRequest;
import io.ottla.common.wire.admin.DeleteTopicRequest;
import io.ottla.common.wire.admin.FinishRemoteDeletionRequest;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class RemoteSettingsControlTest {
  private final RemoteCluster on = new RemoteCluster();

  private List<String> remoteTopics() {
    return on.image().topics().stream().filter(topic -> on.image().remote().topic(topic.id()) != null)
        .map(topic -> topic.name() + " " + on.remote(topic.id()).kind()).toList();
  }

  @Test
  void everyBrokerNeedsTheSameBucket() {
    TestCluster plain = TestCluster.withBrokers(2);
    assertThat(plain.control.administer(RemoteCluster.topic("t", TIERED)).result().toString())
        .contains("INVALID_CONFIG", "The cluster has no bucket");
    on.join(3, null);
    assertThatThrownBy(() -> on.create("t", COMPACT, COPIED)).hasMessageContaining("Brokers [3] have no bucket");
    assertThatThrownBy(() -> on.alterCluster("log.remote.storage.enable=true")).hasMessageContaining("[3]");
    on.cluster.kill(3);
    on.join(4, "s3://other");
    assertThatThrownBy(() -> on.create("t", TIERED)).hasMessageContaining("[1, 2] and [4]");
  }

  @Test
  void neitherDisablingNorResettingDeletesRecordsWithoutConfirmation() throws IOException {
    UUID id = on.create("t", TIERED);
    long generation = on.remote(id).generation();
    for (String change : List.of("remote.storage.enable=false", "remote.storage.enable")) {
      assertThatThrownBy(() -> on.alter("t", change)).hasMessageContaining("remote.log.delete.on.disable=true");
    }
    on.alter("t", "remote.storage.enable", "remote.log.delete.on.disable=true");
    assertThat(remoteTopics()).isEmpty();
    assertThat(on.image().remote().deletions()).containsExactly(new RemoteDeletion(id, generation, List.of()));
    on.alter("t", TIERED);
    assertThat(on.remote(id).generation()).isEqualTo(on.image().index());
    on.assertSurvivesSnapshot();
  }

  @Test
  void aFinishedDeletionDoesNotEndThatOfALaterGeneration() {
    UUID id = on.create("t", TIERED, "remote.log.delete.on.disable=true");
    long first = on.remote(id).generation();
    on.alter("t", "remote.storage.enable");
    on.alter("t", TIERED);
    long second = on.remote(id).generation();
    on.send(new DeleteTopicRequest("t"));
    on.send(new FinishRemoteDeletionRequest(id, first));
    assertThat(on.image().remote().deletions()).containsExactly(new RemoteDeletion(id, second, List.of()));
    on.send(new FinishRemoteDeletionRequest(id, second));
    on.send(new FinishRemoteDeletionRequest(id, second));
    assertThat(on.image().remote()).isEqualTo(RemoteImage.EMPTY);
  }

  @Test
  void aTieredTopicCannotBecomeCompactedByItsOwnOrTheDefaultPolicy() {
    assertThatThrownBy(() -> on.create("t", TIERED, COMPACT)).hasMessageContaining("cannot be compacted");
    on.create("t", TIERED);
    assertThatThrownBy(() -> on.alter("t", "cleanup.policy=compact,delete"))
        .hasMessageContaining("cannot be compacted");
    assertThatThrownBy(() -> on.alterCluster("log.cleanup.policy=compact")).hasMessageContaining("Topic 't'");
    assertThatThrownBy(() -> on.alter("t", COPIED)).hasMessageContaining("is for compacted topics");
  }

  @Test
  void theDefaultOfTieringIsCopiedToEligibleNewTopicsOnly() {
    on.create("before");
    on.alterCluster("log.remote.storage.enable=true");
    on.create("after");
    on.create("compacted", COMPACT);
    on.create("excluded", "remote.storage.enable=false");
    String offsets = on.send(new CreateOffsetsTopicRequest()).name();
    on.alter("before", "retention.ms=5");
    assertThat(remoteTopics()).containsExactly("after TIERED");
    on.alterCluster("log.remote.storage.enable");
    assertThat(remoteTopics()).containsExactly("after TIERED");
    assertThatThrownBy(() -> on.alter(offsets, TIERED)).hasMessageContaining("is internal");
    assertThatThrownBy(() -> on.alter(offsets, COPIED)).hasMessageContaining("is internal");
  }

  @Test
  void copiesFollowTheInheritedDefaultAndTheCleanupPolicy() {
    on.create("old", COMPACT);
    on.create("plain");
    on.send(new CreateOffsetsTopicRequest());
    on.alterCluster("log.remote.backup.enable=true");
    on.create("new", COMPACT);
    on.create("own", COMPACT, COPIED);
    assertThat(remoteTopics()).containsExactly("new COPY", "old COPY", "own COPY");
    on.alter("plain", COPIED); // a tool sends back the value that it has read
    on.alter("plain", COMPACT);
    on.alter("old", "cleanup.policy=delete", TIERED);
    on.alterCluster("log.remote.backup.enable=false");
    assertThat(remoteTopics()).containsExactly("old TIERED", "own COPY", "plain COPY");
    assertThat(on.image().remote().deletions()).hasSize(2);
  }

  @Test
  void ownLocalLimitsMustNotExceedTheWholeLogsAndDefaultsAreCapped() {
    assertThatThrownBy(() -> on.create("t", TIERED, "local.retention.ms=-1")).hasMessageContaining("exceeds");
    UUID id = on.create("t", TIERED, "local.retention.bytes=500", "retention.ms=1000");
    assertThatThrownBy(() -> on.alter("t", "retention.bytes=499")).hasMessageContaining("local.retention.bytes=500");
    on.alterCluster("log.local.retention.ms=2000", "log.retention.bytes=300");
    on.alter("t", "segment.ms=5");
    TopicSettings settings = on.image().settings(on.image().topic(id).orElseThrow());
    assertThat(List.of(settings.localRetentionMs(), settings.localRetentionBytes())).containsExactly(1000L, 300L);
  }

  @Test
  void addedPartitionsAreTieredUpToTheLimitOfARestore() {
    UUID id = on.create("t", TIERED);
    on.send(new CreatePartitionsRequest("t", 3, false));
    assertThat(on.image().remote().tiered(new TopicIdPartition(id, 2)))
        .isEqualTo(RemoteLog.none(on.remote(id).generation()));
    assertThatThrownBy(() -> on.send(new CreatePartitionsRequest("t", RemoteTopic.MAX_PARTITIONS + 1, false)))
        .hasMessageContaining("a restore is limited");
  }
}
