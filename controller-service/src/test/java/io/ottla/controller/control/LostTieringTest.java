package io.ottla.controller.control;

import static io.ottla.controller.control.RemoteCluster.COMPACT;
import static io.ottla.controller.control.RemoteCluster.TIERED;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.metadata.settings.RemoteConfigs;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.admin.ElectLeadersRequest;
import io.ottla.common.wire.admin.ElectLeadersResponse;
import io.ottla.common.wire.broker.ReportLogsRequest;
import io.ottla.common.wire.broker.ReportLogsRequest.Log;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A quorum recovery from a copy in which the topic is not tiered. */
class LostTieringTest {
  private static final String ACCEPT_LOSS = RemoteConfigs.ACCEPT_LOSS + "=true";

  private final RemoteCluster on = new RemoteCluster();
  private final TestCluster cluster = on.cluster;
  private final UUID id = on.create("t");

  private void recover(@Nullable String bucket, int... brokers) throws IOException {
    cluster.startFrom(RecoveredImage.of(on.image(), 1_800_000_000));
    cluster.pass(10_000);
    for (int broker : brokers) {
      on.join(broker, bucket);
      report(broker, null);
    }
  }

  private void report(int broker, @Nullable Map<UUID, Long> uploaded) throws IOException {
    List<Log> logs = new ArrayList<>();
    on.image().forEachPartition((topic, number, _) -> logs.add(new Log(topic.id(), topic.name(), number, 0, 5, false)));
    ReportLogsRequest request = WireJson.read(WireJson.write(new ReportLogsRequest(TestCluster.CLUSTER, broker,
        cluster.broker(broker).brokerEpoch(), logs, List.of(), uploaded)), ReportLogsRequest.class);
    for (int attempt = 0; cluster.run(cluster.control.reportLogs(request)).error().isPresent(); attempt++) {
      assertThat(attempt).isLessThan(3);
    }
    cluster.beat(broker);
    cluster.periodicTasks();
  }

  private ElectLeadersResponse electUncleanly() {
    return on.send(new ElectLeadersRequest(ElectLeadersRequest.Type.UNCLEAN, "t", 0));
  }

  @Test
  void aLaggingReplicaIsElectedOnlyAfterTheCheckAndThenMustAdopt() throws IOException {
    recover("s3://bucket", 1);
    assertThat(electUncleanly().failures()).singleElement().asString().contains("bucket", ACCEPT_LOSS);

    report(1, Map.of(id, 40L));
    assertThat(on.image().settings(on.image().topic(id).orElseThrow()).remoteStorageEnabled()).isTrue();
    assertThat(List.of(0, 1)).noneMatch(on.remote(id)::isVerified);
    assertThat(electUncleanly().elected()).hasSize(1);
  }

  @Test
  void withoutTheBucketCompleteLogsAreElectedButTheRecoveryFinishesOnlyAfterTheCheck() throws IOException {
    recover("s3://bucket", 1, 2);
    assertThat(cluster.partition(id, 0).hasLeader()).isTrue();
    assertThat(cluster.control.finishRecovery().error()).contains(ErrorCode.WOULD_LOSE_DATA);
    report(2, Map.of());
    assertThat(cluster.run(cluster.control.finishRecovery()).error()).isEmpty();
    assertThat(on.image().remote().topics()).isEmpty();

    recover("s3://bucket", 1, 2);
    assertThat(cluster.control.finishRecovery().error()).as("each recovery needs its own check").isPresent();
    on.alterCluster(ACCEPT_LOSS);
    assertThat(cluster.control.finishRecovery().error()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anAutomaticUncleanElectionAlsoWaitsForTheCheck(boolean allFenced) throws IOException {
    on.alter("t", "unclean.leader.election.enable=true");
    recover("s3://bucket", 1, 2);
    assertThat(cluster.partition(id, 0).isr()).containsExactly(1);
    if (allFenced) {
      cluster.kill(2);
    }
    cluster.kill(1);
    cluster.beat(2);
    cluster.periodicTasks();
    assertThat(cluster.broker(2).fenced()).isFalse();
    assertThat(cluster.partition(id, 0).hasLeader()).isFalse();

    report(2, Map.of(id, 40L));
    assertThat(cluster.partition(id, 0).leader()).isEqualTo(2);
    assertThat(on.remote(id).isVerified(0)).isFalse();
  }

  @Test
  void anAcceptedLossPermitsTheElection() throws IOException {
    recover("s3://bucket", 1);
    on.alter("t", ACCEPT_LOSS);
    assertThat(electUncleanly().elected()).hasSize(1);
  }

  @Test
  void aClusterWithoutABucketNeedsNoCheck() throws IOException {
    recover(null, 1, 2);
    assertThat(cluster.control.finishRecovery().error()).isEmpty();
  }

  @Test
  void aCompactedTopicWithUploadsWaitsUntilTheOperatorRepeatsTheChange() throws IOException {
    on.alter("t", COMPACT, RemoteCluster.COPIED);
    recover("s3://bucket", 1);
    report(1, Map.of(id, 40L));
    assertThat(electUncleanly().failures()).singleElement().asString().contains("cleanup.policy=delete");
    on.join(2, "s3://bucket");
    report(2, Map.of(id, 40L));
    assertThat(cluster.partition(id, 0).hasLeader()).isTrue();
    assertThat(cluster.control.finishRecovery().error()).contains(ErrorCode.WOULD_LOSE_DATA);

    on.alter("t", "cleanup.policy=delete", TIERED);
    assertThat(on.remote(id).isVerified(0)).isFalse();
    assertThat(on.image().remote().deletions()).as("the deletion of the copy spares the uploads")
        .singleElement().matches(deletion -> deletion.generation() < 40);
    on.assertSurvivesSnapshot();
    assertThat(cluster.control.finishRecovery().error()).isEmpty();
  }

  @Test
  void aDisabledAndAnUnknownTopicAreNotTiered() throws IOException {
    on.alter("t", TIERED);
    long generation = on.remote(id).generation();
    on.alter("t", RemoteConfigs.STORAGE_ENABLE + "=false", RemoteConfigs.DELETE_ON_DISABLE + "=true");
    recover("s3://bucket", 1, 2);
    report(1, Map.of(id, generation, new UUID(9, 9), 40L));
    assertThat(on.image().remote().topics()).isEmpty();
    assertThat(QuorumRecovery.awaitsBucketCheck(on.image())).isFalse();
  }

  @Test
  void theCheckIsRecordedOnlyWithTheLastTopic() throws IOException {
    Map<UUID, Long> uploaded = Map.of(id, 40L, on.create("other"), 40L);
    recover("s3://bucket", 1, 2);
    for (boolean last : List.of(false, true)) {
      List<MetadataRecord> step = LostTiering.next(on.image(), uploaded, 3);
      cluster.append(step);
      assertThat(QuorumRecovery.awaitsBucketCheck(on.image())).isNotEqualTo(last);
    }
    assertThat(on.image().remote().topics()).containsOnlyKeys(uploaded.keySet());
  }
}
