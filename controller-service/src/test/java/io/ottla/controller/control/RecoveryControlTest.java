package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.wire.RecoveryStatus;
import io.ottla.common.wire.admin.AlterTopicSchemaRequest;
import io.ottla.common.wire.admin.CreatePartitionsRequest;
import io.ottla.common.wire.admin.DecommissionBrokerRequest;
import io.ottla.common.wire.admin.DeleteTopicRequest;
import io.ottla.common.wire.admin.ElectLeadersRequest;
import io.ottla.common.wire.admin.ElectLeadersResponse;
import io.ottla.common.wire.admin.ReassignPartitionsRequest;
import io.ottla.common.wire.broker.ReportLogsRequest;
import io.ottla.common.wire.broker.ReportLogsRequest.Log;
import io.ottla.common.wire.broker.RestartClass;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A cluster of four brokers, recovered from a copy in which {@code orders} is on the first three. */
class RecoveryControlTest {
  private static final long NOW_SECONDS = 1_800_000_000;

  private final TestCluster cluster = TestCluster.withBrokers(4);
  private final UUID orders = cluster.topic("orders", List.of(List.of(1, 2, 3)));
  private final Map<Integer, List<Integer>> knownBrokers = new HashMap<>();

  private void recover() {
    cluster.startFrom(RecoveredImage.of(cluster.image(), NOW_SECONDS));
  }

  private Log log(int leaderEpoch, long endOffset) {
    return new Log(orders, "orders", 0, leaderEpoch, endOffset, false);
  }

  private void start(int broker, Log... logs) {
    cluster.register(cluster.registration(broker));
    report(broker, logs);
    cluster.beat(broker);
    cluster.periodicTasks();
  }

  private void report(int broker, Log... logs) {
    var request = new ReportLogsRequest(TestCluster.CLUSTER, broker, cluster.broker(broker).brokerEpoch(),
        List.of(logs), knownBrokers.getOrDefault(broker, List.of()));
    for (int attempt = 0; cluster.run(cluster.control.reportLogs(request)).error().isPresent(); attempt++) {
      assertThat(attempt).isLessThan(3);
    }
  }

  private PartitionState state() {
    return cluster.partition(orders, 0);
  }

  private RecoveryStatus status() {
    return cluster.control.recoveryStatus().value().orElseThrow();
  }

  private ElectLeadersResponse electUncleanly() {
    return cluster.elect(new ElectLeadersRequest(ElectLeadersRequest.Type.UNCLEAN, "orders", 0))
        .value().orElseThrow();
  }

  @Test
  void topicThatAllowsUncleanElectionsStillWaitsForAllReports() {
    cluster.run(cluster.control.administer(
        TestCluster.alteration("orders", Map.of("unclean.leader.election.enable", Optional.of("true")), false)));
    recover();
    start(1, log(0, 90));
    start(2, log(3, 10));
    start(4);
    assertThat(state().hasLeader()).isFalse();
    assertThat(status().missingBrokers()).containsExactly(3);
    assertThat(cluster.control.finishRecovery().error()).contains(ErrorCode.WOULD_LOSE_DATA);
    start(3, log(3, 12));
    assertThat(state().isr()).containsExactly(3);
    assertThat(cluster.uncleanElections()).isZero();
  }

  @Test
  void uncleanElectionChoosesTheBestReportedLog() {
    recover();
    start(1, log(0, 90));
    start(2, log(3, 10));
    assertThat(electUncleanly().elected()).containsExactly(new ElectLeadersResponse.Elected("orders", 0, 2, true));
    assertThat(cluster.uncleanElections()).isOne();
  }

  @Test
  void uncleanElectionWaitsForTheReportsThatANewControllerLacks() {
    recover();
    start(1, log(0, 90));
    start(2, log(3, 10));
    cluster.startFrom(cluster.image());
    report(1, log(0, 90));
    assertThat(electUncleanly().failures()).hasSize(1);
  }

  @Test
  void decommissioningALostBrokerReleasesThePartitionsThatItDoesNotHost() {
    recover();
    List.of(1, 2, 3).forEach(broker -> start(broker, log(0, 5)));
    assertThat(status().waiting()).containsExactly(new RecoveryStatus.Waiting("orders", List.of(0),
        "waiting for brokers [4]"));
    cluster.run(cluster.control.administer(new DecommissionBrokerRequest(4, false)));
    cluster.periodicTasks();
    assertThat(state().leader()).isEqualTo(1);
  }

  /** Brokers 1 and 2 were down while the partition moved from broker 3 to 5, and from there to 6 and 7. */
  @Test
  void electionWaitsForBrokersThatOnlyOtherBrokersKnow() {
    knownBrokers.putAll(Map.of(3, List.of(1, 2, 3, 4, 5), 5, List.of(5, 6, 7)));
    recover();
    start(1, log(0, 5));
    start(2, log(0, 5));
    List.of(3, 4).forEach(this::start);
    assertThat(status().missingBrokers()).containsExactly(5);
    start(5);
    start(6, log(4, 50));
    assertThat(status().waiting().getFirst().reason()).isEqualTo("waiting for brokers [7]");
    start(7, log(4, 51));
    assertThat(state().leader()).isEqualTo(7);
    assertThat(cluster.replayed().digest()).isEqualTo(cluster.image().digest());
  }

  @Test
  void brokerThatOnlyAnotherBrokerKnowsCanBeDecommissioned() {
    knownBrokers.put(4, List.of(9));
    recover();
    List.of(1, 2, 3).forEach(broker -> start(broker, log(0, 5)));
    start(4);
    assertThat(state().hasLeader()).isFalse();
    assertThat(cluster.run(cluster.control.administer(new DecommissionBrokerRequest(9, false))).error()).isEmpty();
    cluster.periodicTasks();
    assertThat(state().leader()).isEqualTo(1);
    cluster.run(cluster.control.finishRecovery());
    cluster.pass(TestCluster.SESSION_MS + 200);
    assertThat(cluster.image().broker(9)).isEmpty();
  }

  @Test
  void topicThatWasDeletedAndCreatedAgainWaitsForTheOperator() {
    recover();
    UUID successor = new UUID(9, 9);
    List.of(1, 2, 3, 4).forEach(broker -> start(broker, new Log(successor, "orders", 0, 0, 7, false)));
    assertThat(status().waiting().getFirst().reason()).startsWith("no broker has a log");
    assertThat(status().keptLogs()).hasSize(4)
        .contains(new RecoveryStatus.KeptLogs("orders", successor, 1, List.of(0)));
    cluster.run(cluster.control.administer(new DeleteTopicRequest("orders")));
    assertThat(cluster.run(cluster.control.finishRecovery()).error()).isEmpty();
    assertThat(QuorumRecovery.inProgress(cluster.image())).isFalse();
    assertThat(cluster.control.finishRecovery().error()).as("a retry").isEmpty();
  }

  @Test
  void singleRemainingLogOfThreeIsNotElected() {
    recover();
    start(1, log(0, 5));
    List.of(2, 3, 4).forEach(this::start);
    assertThat(status().waiting().getFirst().reason()).startsWith("only 1 of 3 logs exist");
  }

  private void registerLossy(int broker) {
    cluster.register(cluster.registration(broker, -1, RestartClass.LOSSY, TestCluster.directory(broker)));
    cluster.pass(TestCluster.SESSION_MS + 200);
  }

  @Test
  void logsThatLossyRestartsMayHaveShortenedWaitForTheOperator() {
    recover();
    registerLossy(1);
    registerLossy(2);
    cluster.startFrom(cluster.image());
    start(1, log(0, 4));
    start(2, log(0, 6));
    start(3, log(0, 5));
    start(4);
    assertThat(status().waiting().getFirst().reason()).startsWith("brokers [1, 2] may have lost");
    assertThat(electUncleanly().elected()).containsExactly(new ElectLeadersResponse.Elected("orders", 0, 2, true));
    cluster.run(cluster.control.finishRecovery());
    assertThat(QuorumRecovery.isLossy(cluster.image(), 1)).isFalse();
  }

  @Test
  void logThatLostRecordsBeforeTheRecoveryCountsAsMissing() {
    recover();
    start(1, new Log(orders, "orders", 0, 0, 6, false, true));
    start(2, log(0, 5));
    List.of(3, 4).forEach(this::start);
    assertThat(status().waiting().getFirst().reason()).startsWith("brokers [1] may have lost");

    report(3, log(0, 4));
    cluster.periodicTasks();
    assertThat(state().leader()).as("two complete logs suffice, and the best log wins").isEqualTo(1);
  }

  @Test
  void oneLossyRestartDoesNotDelayTheElectionAndItsLogCanWin() {
    recover();
    registerLossy(2);
    start(1, log(0, 4));
    start(2, log(0, 6));
    start(3, log(0, 5));
    start(4);
    assertThat(state().leader()).isEqualTo(2);
  }

  @Test
  void seekAfterARecoveryGetsAnUnusedGenerationAndTheRecoveryItselfSeeksNothing() {
    QueueDefinition queue = new QueueDefinition("jobs", new UUID(5, 5), 1, orders, 0, "earliest", 0, List.of(),
        new QueueSettings(1_000, 3, List.of(), null, 10), null).repositioning(List.of(7L));
    cluster.append(List.of(new MetadataRecord.QueueRecord(queue)));
    QueueDefinition first = RecoveredImage.of(cluster.image(), NOW_SECONDS).queues().values().iterator().next();
    QueueDefinition second = RecoveredImage.of(cluster.image(), NOW_SECONDS + 60).queues().values().iterator().next();
    assertThat(first.generations()).isEqualTo(queue.generations());
    assertThat(first.startOffsets()).containsExactly(7L);
    assertThat(first.startingAt(List.of()).generationOf(0)).isGreaterThan(RecoveredImage.EPOCH_MARGIN);
    assertThat(second.generation()).isGreaterThan(first.startingAt(List.of()).generation());
  }

  private int setSchema(String topic, String document) {
    return cluster.run(cluster.control.administer(new AlterTopicSchemaRequest(topic, document))).value().orElseThrow()
        .version();
  }

  @Test
  void schemaVersionsOfLostChangesAreNotIssuedAgain() {
    cluster.topic("plain", List.of(List.of(1)));
    setSchema("orders", "{}");
    MetadataImage copy = cluster.image();
    int lastVersion = Math.max(setSchema("orders", "true"), setSchema("plain", "true"));
    for (long now : List.of(NOW_SECONDS, NOW_SECONDS + 60)) {
      cluster.startFrom(RecoveredImage.of(copy, now));
      assertThat(cluster.image().topics()).extracting(topic -> topic.schema().document())
          .containsExactlyInAnyOrder("{}", null);
      List<Integer> versions = List.of(setSchema("orders", "false"), setSchema("plain", "false"));
      assertThat(Collections.min(versions)).isGreaterThan(lastVersion);
      lastVersion = Collections.max(versions);
    }
  }

  @Test
  void lostTopicThatIsCreatedAgainReusesNoLeaderEpoch() {
    cluster.topic("deleted", List.of(List.of(1)));
    cluster.run(cluster.control.administer(new DeleteTopicRequest("deleted")));
    recover();
    start(1);
    for (String name : List.of("deleted", "unknown")) {
      assertThat(cluster.partition(cluster.topic(name, List.of(List.of(1))), 0).leaderEpoch())
          .isGreaterThanOrEqualTo(RecoveredImage.EPOCH_MARGIN);
    }
  }

  @Test
  void logThatIsLostAfterItsReportIsNotElected() {
    recover();
    start(1, log(0, 9));
    var loss = new HeartbeatCommand(1, cluster.broker(1).brokerEpoch(), cluster.image().index(), false, false,
        List.of(), List.of(new HeartbeatCommand.Lost(new TopicIdPartition(orders, 0), state().leaderEpoch())),
        List.of(), null);
    assertThat(cluster.run(cluster.control.heartbeat(loss, cluster.nowMs)).value().orElseThrow().reportLogs()).isTrue();
    start(2, log(0, 8));
    start(3, log(0, 8));
    start(4);
    assertThat(state().awaitsReports()).isTrue();
    report(1);
    cluster.periodicTasks();
    assertThat(state().leader()).isEqualTo(2);
  }

  @Test
  void secondRecoveryFromTheSameCopyReusesNothingOfTheFirst() {
    MetadataImage copy = cluster.image();
    MetadataImage first = RecoveredImage.of(copy, NOW_SECONDS);
    cluster.startFrom(RecoveredImage.of(copy, NOW_SECONDS + 60));
    int usedEpoch = state().leaderEpoch() + 5;
    List.of(1, 2, 3).forEach(broker -> start(broker, log(usedEpoch, 5)));
    start(4);
    assertThat(state().leaderEpoch()).isGreaterThan(usedEpoch);
    assertThat(QuorumRecovery.epoch(cluster.image())).isGreaterThan(QuorumRecovery.epoch(first));
    assertThat(cluster.image().index()).isGreaterThan(first.index() + 1_000_000);
    assertThat(cluster.image().nextProducerId()).isGreaterThan(first.nextProducerId() + 1_000_000);
  }

  @Test
  void recoveryEpochRisesEvenIfTheClockIsBehind() {
    recover();
    assertThat(QuorumRecovery.epoch(RecoveredImage.of(cluster.image(), 0))).isEqualTo(NOW_SECONDS + 1);
  }

  @Test
  void brokerThatWasLeftRunningCannotUseItsEpoch() {
    HeartbeatCommand old = cluster.heartbeat(1);
    recover();
    assertThat(cluster.control.heartbeat(old, cluster.nowMs).error()).contains(ErrorCode.STALE_BROKER_EPOCH);
  }

  @Test
  void assignmentsCannotChangeWhileLogsAreUnreported() {
    recover();
    List.of(1, 2, 4).forEach(broker -> start(broker, log(0, 5)));
    assertThat(cluster.control.administer(new CreatePartitionsRequest("orders", 2, false)).error())
        .contains(ErrorCode.WOULD_LOSE_DATA);
    assertThat(cluster.control.administer(new ReassignPartitionsRequest(
        List.of(new ReassignPartitionsRequest.Target("orders", 0, List.of(1))))).records()).isEmpty();
  }

  @Test
  void clusterThatWasNeverRecoveredRequestsNoReportAndCannotFinish() {
    assertThat(cluster.beat(1).value().orElseThrow().reportLogs()).isFalse();
    assertThat(cluster.control.finishRecovery().error()).contains(ErrorCode.INVALID_REQUEST);
  }
}
