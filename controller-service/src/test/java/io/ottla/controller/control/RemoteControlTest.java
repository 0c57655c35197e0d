package io.ottla.controller.control;

import static io.ottla.common.wire.admin.CommitRemoteLogsRequest.Type.DOWNLOADED;
import static io.ottla.controller.control.RemoteCluster.COMPACT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.remote.RemoteOrigin;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.metadata.remote.RemoteTopic.Kind;
import io.ottla.common.wire.admin.AdoptClusterRequest;
import io.ottla.common.wire.admin.CommitRemoteLogsRequest.Commit;
import io.ottla.common.wire.admin.CompleteRestoreRequest;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.admin.DeleteTopicRequest;
import io.ottla.common.wire.admin.RaiseProducerIdRequest;
import io.ottla.common.wire.admin.RestoreTopicRequest;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class RemoteControlTest {
  private static final List<RemoteOrigin> ORIGINS = List.of(new RemoteOrigin("lost", new UUID(1, 1)));
  private static final RemoteLog LOG = new RemoteLog(77, "m", 5, 90, 6, 1_000);

  private final RemoteCluster on = new RemoteCluster();

  private RestoreTopicRequest request(String name, Kind kind, String... settings) {
    long index = on.image().index();
    return new RestoreTopicRequest(RemoteCluster.topic(name, settings).withId(new UUID(2, index), index), 7, kind,
        index,
        ORIGINS, List.of(LOG, RemoteLog.none(0)));
  }

  private UUID restore(String name, Kind kind, String... settings) {
    return Objects.requireNonNull(on.send(request(name, kind, settings)).topicId());
  }

  @Test
  void aTieredTopicIsRestoredInOneEntryAndOnlyOnce() throws IOException {
    RestoreTopicRequest request = request("t", Kind.TIERED);
    UUID id = Objects.requireNonNull(on.send(request).topicId());
    assertThat(on.send(request).topicId()).isEqualTo(id);
    assertThat(on.image().index()).isEqualTo(request.generation() + 1);
    assertThat(on.remote(id).log(0)).isEqualTo(new RemoteLog(request.generation(), "m", 5, 90, 6, 1_000));
    assertThat(List.of(0, 1)).allMatch(on.remote(id)::isVerified);
    assertThat(on.cluster.partition(id, 1).leaderEpoch()).isEqualTo(7);
    assertThat(on.image().settings(on.image().topic(id).orElseThrow()).remoteStorageEnabled()).isTrue();
    on.assertSurvivesSnapshot();
  }

  @Test
  void aRestoredCopyStaysEnabledUntilItIsDownloaded() throws IOException {
    assertThatThrownBy(() -> restore("c", Kind.COPY)).hasMessageContaining("not compacted");
    UUID id = restore("c", Kind.COPY, COMPACT);
    assertThat(on.remote(id).downloads()).isEqualTo(Map.of(0, LOG));
    on.assertSurvivesSnapshot();
    assertThatThrownBy(() -> on.alter("c", "remote.backup.enable")).hasMessageContaining("still being restored");
    MetadataImage before = on.image();
    Commit done = on.commitOf(id, DOWNLOADED, null, LOG);
    assertThat(on.commit(1, done, done)).containsExactly("ok", "ok");
    assertThat(MetadataDelta.between(before, on.image()).changedRemoteLogs())
        .containsExactly(new TopicIdPartition(id, 0));
    on.alter("c", "remote.backup.enable");
    assertThat(on.image().remote().topic(id)).isNull();
  }

  /** After an adoption, the deletion of the first attempt would delete the records of the second. */
  @Test
  void theObjectsOfAnOriginHaveOneOwner() {
    UUID first = restore("t", Kind.TIERED);
    assertThatThrownBy(() -> restore("other", Kind.TIERED)).hasMessageContaining("Topic 't' was already restored");
    on.send(new DeleteTopicRequest("t"));
    assertThat(Objects.requireNonNull(on.image().remote().deletion(first)).origins()).isEqualTo(ORIGINS);
    restore("t", Kind.TIERED);
    assertThat(Objects.requireNonNull(on.image().remote().deletion(first)).origins()).isEmpty();
    on.send(new AdoptClusterRequest("lost"));
    on.send(new DeleteTopicRequest("t"));
    assertThatThrownBy(() -> restore("t", Kind.TIERED)).hasMessageContaining("are being deleted");
  }

  @Test
  void aCompletedRestoreIsRememberedWithoutItsTopics() throws IOException {
    restore("t", Kind.TIERED);
    assertThat(on.image().remote().restoredClusters()).isEmpty();
    long index = on.send(new CompleteRestoreRequest("lost")).metadataIndex();
    assertThat(on.send(new CompleteRestoreRequest("lost")).metadataIndex()).isEqualTo(index);
    on.send(new DeleteTopicRequest("t"));
    assertThat(on.image().remote().restoredClusters()).containsExactly("lost");
    assertThat(on.image().remote().isAdopted("lost")).isFalse();
    on.assertSurvivesSnapshot();
  }

  @Test
  void theCompletedRestoresAreBounded() {
    assertThatThrownBy(() -> on.send(new CompleteRestoreRequest("x".repeat(256)))).hasMessageContaining("255");
    for (int i = 0; i < RemoteControl.MAX_RESTORED_CLUSTERS; i++) {
      on.send(new CompleteRestoreRequest("c" + i));
    }
    on.send(new CompleteRestoreRequest("c0"));
    assertThatThrownBy(() -> on.send(new CompleteRestoreRequest("more"))).hasMessageContaining("at most");
  }

  @Test
  void onlyTheSourceOfARestoreCanBeAdopted() throws IOException {
    restore("t", Kind.TIERED);
    assertThatThrownBy(() -> on.send(new AdoptClusterRequest("typo"))).hasMessageContaining("restored from [lost]");
    assertThat(on.image().remote().isAdopted("lost")).isFalse();
    long index = on.send(new AdoptClusterRequest("lost")).metadataIndex();
    assertThat(on.send(new AdoptClusterRequest("lost")).metadataIndex()).isEqualTo(index);
    assertThat(on.image().remote().isAdopted("lost")).isTrue();
    on.assertSurvivesSnapshot();
  }

  @Test
  void theWidestTopicThatMayUseTheBucketCanBeRestored() {
    on.join(3, "s3://bucket");
    long index = on.image().index();
    int partitions = RemoteTopic.MAX_PARTITIONS;
    RemoteLog log = new RemoteLog(1, "k".repeat(200), 1L << 50, 1L << 51, 1 << 29, 1L << 50);
    assertThat(on.send(new RestoreTopicRequest(
        new CreateTopicRequest("wide", partitions, 3, null, Map.of(), false).withId(new UUID(3, 3), index), 1 << 29,
        Kind.TIERED, index, ORIGINS, Collections.nCopies(partitions, log))).partitions()).isEqualTo(partitions);
  }

  @Test
  void theNextProducerIdOnlyRises() {
    on.send(new RaiseProducerIdRequest(5_000));
    on.send(new RaiseProducerIdRequest(10));
    assertThat(on.image().nextProducerId()).isEqualTo(5_000);
    assertThatThrownBy(() -> on.send(new RaiseProducerIdRequest(Long.MAX_VALUE))).hasMessageContaining("at most");
  }
}
