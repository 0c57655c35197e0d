package io.ottla.controller.control;

import static io.ottla.common.wire.admin.CommitRemoteLogsRequest.Type.MANIFEST;
import static io.ottla.common.wire.admin.CommitRemoteLogsRequest.Type.START;
import static io.ottla.controller.control.RemoteCluster.COMPACT;
import static io.ottla.controller.control.RemoteCluster.COPIED;
import static io.ottla.controller.control.RemoteCluster.TIERED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.LeaderRecoveryState;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.settings.RemoteConfigs;
import io.ottla.common.wire.admin.CommitRemoteLogsRequest.Commit;
import io.ottla.common.wire.admin.CommitRemoteLogsRequest;
import io.ottla.common.wire.admin.CreateTopicRequest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RemoteLogControlTest {
  private static final String OUTDATED = "INVALID_UPDATE_VERSION";

  private final RemoteCluster on = new RemoteCluster();
  private final UUID id = on.create("t", TIERED);

  private RemoteLog committed() {
    return on.remote(id).log(0);
  }

  private void raiseStart(long offset) {
    assertThat(on.commit(1, on.commitOf(id, START, null, committed().startingAt(offset)))).containsExactly("ok");
  }

  @Test
  void aManifestMustFollowTheCommittedOneAndARetryChangesNothing() throws IOException {
    assertThat(on.upload(id, null, "a", 0, 10)).isEqualTo("ok");
    long index = on.image().index();
    assertThat(on.upload(id, null, "a", 0, 10)).isEqualTo("ok");
    assertThat(on.upload(id, null, "b", 0, 20)).isEqualTo(OUTDATED);
    assertThat(on.upload(id, "a", "b", 0, 9)).isEqualTo(OUTDATED);
    assertThat(on.image().index()).isEqualTo(index);
    assertThat(on.upload(id, "a", "b", 0, 20)).isEqualTo("ok");
    assertThat(on.upload(id, null, "a", 0, 10)).as("a delayed retry").isEqualTo(OUTDATED);
    assertThat(committed()).isEqualTo(on.log(id, "b", 0, 20));
    on.assertSurvivesSnapshot();
  }

  @Test
  void aLaterCommitOfOneRequestSeesTheEarlierOnes() {
    assertThat(on.commit(1, on.commitOf(id, MANIFEST, null, on.log(id, "a", 0, 10)),
        on.commitOf(id, MANIFEST, null, on.log(id, "b", 0, 20)),
        on.commitOf(id, START, null, committed().startingAt(4)))).containsExactly("ok", OUTDATED, "ok");
    assertThat(committed()).isEqualTo(on.log(id, "a", 4, 10));
  }

  @Test
  void onlyTheCurrentLeaderCommits() {
    Commit old = on.commitOf(id, MANIFEST, null, on.log(id, "a", 0, 10));
    assertThat(on.commit(2, old)).containsExactly("NOT_LEADER");
    assertThatThrownBy(() -> on.send(new CommitRemoteLogsRequest(1, 999, List.of(old)))).hasMessageContaining("999");
    on.cluster.kill(1);
    assertThat(on.commit(1, old)).containsExactly("FENCED_LEADER_EPOCH");
    assertThat(on.commit(2, old)).containsExactly("FENCED_LEADER_EPOCH");
    assertThat(committed().manifest()).isNull();
  }

  /** Redpanda #27952: deleted records returned, because an upload carried an older log start. */
  @Test
  void anUploadThatRacesWithADeletionDoesNotLowerTheStart() {
    on.upload(id, null, "a", 0, 10);
    raiseStart(7);
    assertThat(on.upload(id, "a", "b", 0, 20)).isEqualTo("ok");
    assertThat(committed()).isEqualTo(on.log(id, "b", 7, 20));
    raiseStart(50);
    assertThat(on.upload(id, "b", "c", 7, 30)).isEqualTo("ok");
    assertThat(committed()).isEqualTo(new RemoteLog(on.remote(id).generation(), "c", 50, 50, -1, 0));
  }

  @Test
  void aCommitFromBeforeDisablingIsRejectedAfterEnabling() {
    Commit late = on.commitOf(id, MANIFEST, null, on.log(id, "a", 0, 10));
    on.alter("t", "remote.storage.enable=false", "remote.log.delete.on.disable=true");
    assertThat(on.commit(1, late)).containsExactly(OUTDATED);
    on.alter("t", TIERED);
    assertThat(on.commit(1, late)).containsExactly(OUTDATED);
  }

  @Test
  void noUploadIsCommittedWhileTheBrokersHaveDifferentBuckets() {
    on.join(3, "s3://other");
    assertThat(on.upload(id, null, "a", 0, 10)).isEqualTo("INVALID_CONFIG");
    on.cluster.kill(3);
    assertThat(on.upload(id, null, "a", 0, 10)).isEqualTo("ok");
  }

  @Test
  void aCopyIsReplacedAsAWhole() {
    UUID copy = on.create("c", COMPACT, COPIED);
    on.upload(copy, null, "a", 5, 10);
    assertThat(on.upload(copy, "a", "b", 0, 8)).isEqualTo("ok");
    assertThat(on.remote(copy).log(0)).isEqualTo(on.log(copy, "b", 0, 8));
    assertThat(on.image().remote().tiered(new TopicIdPartition(copy, 0))).isNull();
  }

  @Test
  void aDeltaListsOnlyTheCommittedPartitionAndNoPartitionChange() {
    MetadataImage before = on.image();
    on.upload(id, null, "a", 0, 10);
    MetadataDelta delta = MetadataDelta.between(before, on.image());
    assertThat(delta.changedRemoteLogs()).containsExactly(new TopicIdPartition(id, 0));
    assertThat(delta.changedPartitions()).isEmpty();
    assertThat(delta.isEmpty()).isFalse();
    assertThat(on.image().digest()).isNotEqualTo(before.digest());
    before = on.image();
    on.alter("t", "remote.storage.enable", "remote.log.delete.on.disable=true");
    assertThat(MetadataDelta.between(before, on.image()).changedRemoteLogs()).hasSize(2);
  }

  @Test
  void theLargestRequestFitsIntoOneEntry() {
    UUID wide = Objects.requireNonNull(on.send(new CreateTopicRequest("wide", CommitRemoteLogsRequest.MAX_COMMITS, 1,
        null, Map.of("remote.storage.enable", "true"), false)).topicId());
    RemoteLog log = on.log(wide, "\u0001".repeat(RemoteLog.MAX_KEY_LENGTH), 0, 1);
    assertThat(EntrySize.of(IntStream.range(0, CommitRemoteLogsRequest.MAX_COMMITS)
        .boxed().<MetadataRecord>flatMap(partition -> Stream.of(
            new MetadataRecord.RemoteRecord.Log(wide, partition, log),
            new MetadataRecord.PartitionChange(wide, partition, null, null, null, null, null, null, 1, null, null)))
        .toList())
        .fits()).isTrue();
  }

  @Test
  void aQuorumRecoveryResetsTheAcceptanceOfAnEarlierLoss() {
    on.alter("t", RemoteConfigs.ACCEPT_LOSS + "=true");
    on.cluster.append(
        List.of(new MetadataRecord.ConfigRecord(ConfigResource.CLUSTER, RemoteConfigs.ACCEPT_LOSS, "true")));
    assertThat(on.image().settings(on.image().topic(id).orElseThrow()).remoteLossAccepted()).isTrue();
    MetadataImage recovered = RecoveredImage.of(on.image(), 1_800_000_000);
    assertThat(recovered.settings(recovered.topic(id).orElseThrow()).remoteLossAccepted()).isFalse();
  }

  @Test
  void afterAQuorumRecoveryEveryLogIsUnverifiedUntilItsLeaderCommits() throws IOException {
    on.upload(id, null, "a", 3, 10);
    UUID plain = on.create("plain");
    on.cluster.startFrom(RecoveredImage.of(on.image(), 1_800_000_000));
    assertThat(List.of(0, 1, 2)).noneMatch(on.remote(id)::isVerified);
    assertThat(committed().manifest()).isEqualTo("a");
    on.assertSurvivesSnapshot();

    on.cluster.pass(10_000);
    on.join(1, "s3://bucket");
    on.cluster.append(List.of(new MetadataRecord.PartitionChange(id, 0, null, List.of(1), null, null, null, null, 1,
        LeaderRecoveryState.RECOVERED, null)));
    raiseStart(4);
    assertThat(on.remote(id).isVerified(0)).isFalse();
    int epoch = on.cluster.partition(id, 0).leaderEpoch();
    assertThat(on.upload(id, "a", "older", 0, 8)).isEqualTo("ok");
    assertThat(on.cluster.partition(id, 0).leaderEpoch()).as("an adoption starts an epoch").isEqualTo(epoch + 1);
    assertThat(on.cluster.partition(id, 0).leader()).isOne();
    assertThat(committed()).isEqualTo(on.log(id, "older", 4, 8));
    assertThat(on.remote(id).isVerified(0)).isTrue();

    on.alter("plain", TIERED); // the recovery may have lost the first enabling
    assertThat(on.remote(plain).isVerified(0)).isFalse();
    assertThat(on.remote(on.create("new", TIERED)).isVerified(0)).isTrue();
  }
}
