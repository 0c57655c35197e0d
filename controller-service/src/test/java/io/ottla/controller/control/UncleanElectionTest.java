package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.common.wire.admin.DecommissionBrokerRequest;
import io.ottla.common.wire.admin.ElectLeadersRequest;
import io.ottla.common.wire.admin.ElectLeadersResponse;
import io.ottla.common.wire.admin.ReassignPartitionsRequest;
import io.ottla.common.wire.admin.UnregisterBrokerRequest;
import io.ottla.common.wire.broker.ReportLogsRequest;
import io.ottla.common.wire.broker.RestartClass;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A partition on the brokers 1 to 4, whose only in-sync replica, broker 1, is lost. */
class UncleanElectionTest {
  private final TestCluster cluster = TestCluster.withBrokers(4);
  private final UUID topic = cluster.topic("t", List.of(List.of(1, 2, 3, 4)));

  UncleanElectionTest() {
    cluster.respondsToSurveys = false;
    set("min.insync.replicas", "1");
    cluster.alter(topic, 0, 1);
    cluster.kill(1);
  }

  private void set(String name, String value) {
    cluster.run(cluster.control.administer(TestCluster.alteration("t", Map.of(name, Optional.of(value)), false)));
    cluster.periodicTasks();
  }

  /** A negative offset stands for a corrupt log. */
  private ReportLogsRequest log(int broker, int epoch, long endOffset) {
    return new ReportLogsRequest(TestCluster.CLUSTER, broker, cluster.broker(broker).brokerEpoch(),
        List.of(new ReportLogsRequest.Log(topic, "t", 0, epoch, endOffset, endOffset < 0)), List.of());
  }

  private LogSurvey survey(ReportLogsRequest... reports) {
    return new LogSurvey(cluster.image(), List.of(reports));
  }

  private ElectLeadersResponse elect(LogSurvey survey, boolean force, boolean validateOnly) {
    var request = new ElectLeadersRequest(ElectLeadersRequest.Type.UNCLEAN, "t", 0, force, validateOnly);
    return cluster.run(cluster.control.elect(request, survey)).value().orElseThrow();
  }

  private int leaderAfter(LogSurvey survey) {
    elect(survey, false, false);
    return cluster.partition(topic, 0).leader();
  }

  @ParameterizedTest
  @CsvSource({"0,5,0,9,3", "0,9,1,5,3", "7,0,0,3,3", "0,0,-1,-1,3", "-1,-1,0,1,3", "0,5,0,5,2"})
  void theMostCompleteLogWins(int epochOf2, long endOf2, int epochOf3, long endOf3, int winner) {
    assertThat(leaderAfter(survey(log(2, epochOf2, endOf2), log(3, epochOf3, endOf3), log(4, 0, 0)))).isEqualTo(winner);
    assertThat(cluster.uncleanElections()).isOne();
  }

  @Test
  void onlyABrokerThatHasRespondedWins() {
    assertThat(leaderAfter(survey())).isEqualTo(PartitionState.NO_LEADER);
    assertThat(leaderAfter(survey(log(4, 0, 0)))).as("an empty log").isEqualTo(PartitionState.NO_LEADER);
    assertThat(leaderAfter(survey(log(4, 0, 1)))).isEqualTo(4);
  }

  @Test
  void aRepeatedOrConcurrentRequestChangesNothing() {
    LogSurvey concurrent = survey(log(2, 0, 5));
    leaderAfter(survey(log(3, 0, 9)));
    assertThat(leaderAfter(concurrent)).isEqualTo(3);
    cluster.kill(3);
    assertThat(leaderAfter(concurrent)).as("after another leadership").isEqualTo(PartitionState.NO_LEADER);
  }

  @Test
  void theReportOfABrokerThatHasRestartedSinceIsNotUsed() {
    LogSurvey outdated = survey(log(2, 0, 5), log(3, 0, 9));
    cluster.kill(3);
    cluster.join(3);
    assertThat(elect(outdated, false, false).failures()).singleElement().asString().contains("retry");
  }

  @Test
  void aBetterLogOnARunningBrokerThatIsFencedNeedsForce() {
    LogSurvey survey = survey(log(1, 0, 12), log(2, 0, 5), log(3, 0, 9));
    assertThat(elect(survey, false, false).failures()).singleElement().asString().contains("WOULD_LOSE_DATA",
        "Broker 1 is running", "offset 12");
    assertThat(elect(survey, true, false).elected()).containsExactly(new ElectLeadersResponse.Elected("t", 0, 3, true));
  }

  @Test
  void aComparisonListsEveryReplicaAndElectsNone() {
    assertThat(elect(survey(log(2, 0, 0), log(3, 0, 9)), false, true).candidates())
        .extracting(one -> one.log() + " " + one.endOffset() + " " + one.chosen())
        .containsExactly("UNKNOWN null false", "EMPTY 0 false", "READABLE 9 true", "UNKNOWN null false");
    assertThat(cluster.uncleanElections()).isZero();
  }

  @Test
  void anAutomaticElectionWaitsForTheLogsAndResumesOnANewController() {
    assertThat(cluster.control.electAutomatically(survey(log(3, 0, 9)), cluster.nowMs).records()).isEmpty();
    set("unclean.leader.election.enable", "true");
    assertThat(electionsAfter(0)).isZero();
    cluster.startFrom(cluster.image());
    assertThat(LogSurvey.dueTopics(cluster.image())).hasSize(1);
    assertThat(electionsAfter(20_000)).isZero();
    assertThat(electionsAfter(30_000)).as("while broker 1 starts").isZero();
    assertThat(electionsAfter(1)).isOne();
    assertThat(cluster.partition(topic, 0).leader()).isEqualTo(3);
    assertThat(LogSurvey.dueTopics(cluster.image())).isEmpty();
  }

  /** Decides the automatic elections at a later time, while the fenced broker 1 has the best log of each topic. */
  private int electionsAfter(long ms) {
    cluster.pass(ms, 2, 3, 4);
    List<ReportLogsRequest> reports = new ArrayList<>();
    Map.of(1, 12, 2, 5, 3, 9).forEach((broker, end) -> reports.add(new ReportLogsRequest(TestCluster.CLUSTER, broker,
        cluster.broker(broker).brokerEpoch(),
        cluster.image().topics().stream().map(one -> new ReportLogsRequest.Log(one.id(), one.name(), 0, 0, end, false))
            .toList(),
        List.of())));
    return cluster.run(cluster.control.electAutomatically(new LogSurvey(cluster.image(), reports), cluster.nowMs))
        .value().orElseThrow();
  }

  @Test
  void theWaitForABetterLogStartsAgainWhenTheElectionIsDueAgain() {
    set("unclean.leader.election.enable", "true");
    assertThat(electionsAfter(0)).isZero();
    set("unclean.leader.election.enable", "false");
    set("unclean.leader.election.enable", "true");
    assertThat(electionsAfter(40_000)).isZero();
    assertThat(electionsAfter(30_001)).isOne();
  }

  @Test
  void thePartitionThatWaitsLongestDoesNotShortenTheWaitOfAnother() {
    cluster.join(1);
    UUID other = cluster.topic("u", List.of(List.of(1, 2, 3, 4)));
    cluster.run(cluster.control
        .administer(TestCluster.alteration("u", Map.of("min.insync.replicas", Optional.of("1")), false)));
    cluster.alter(other, 0, 1);
    cluster.kill(1);
    set("unclean.leader.election.enable", "true");
    assertThat(electionsAfter(0)).isZero();
    cluster.run(cluster.control
        .administer(TestCluster.alteration("u", Map.of("unclean.leader.election.enable", Optional.of("true")), false)));

    assertThat(electionsAfter(30_001)).isOne();
    assertThat(cluster.partition(other, 0).hasLeader()).isFalse();
    assertThat(electionsAfter(30_001)).isOne();
  }

  @Test
  void neitherAnOutdatedPlanNorADecommissioningOfAllBrokersRemovesTheLastCompleteReplica() {
    for (int attempt = 0; attempt < 2; attempt++) {
      cluster.run(cluster.control.administer(
          new ReassignPartitionsRequest(List.of(new ReassignPartitionsRequest.Target("t", 0, List.of(2))))));
      for (int broker = 1; broker <= 4; broker++) {
        assertThat(cluster.run(cluster.control.administer(new DecommissionBrokerRequest(broker, false))).error())
            .contains(ErrorCode.INVALID_REPLICATION_FACTOR);
        assertThat(cluster.run(cluster.control.administer(new UnregisterBrokerRequest(broker))).error())
            .contains(ErrorCode.BROKER_IN_USE);
      }
      cluster.startFrom(cluster.image());
    }
    cluster.join(1);
    assertThat(cluster.partition(topic, 0).isr()).containsExactly(1);
  }

  @Test
  void theLastLeaderLosesToAFollowerWithALongerLog() {
    set("unclean.recovery", TopicConfigs.UNCLEAN_RECOVERY_LAST_KNOWN_LEADER);
    cluster.register(cluster.registration(1, -1, RestartClass.LOSSY, TestCluster.directory(1)));
    cluster.beat(1);
    cluster.run(cluster.control.electAutomatically(survey(log(1, 0, 2), log(3, 0, 9)), cluster.nowMs));
    assertThat(cluster.partition(topic, 0).leader()).isEqualTo(3);
  }

  @Test
  void anElectionInAPartitionThatHasALeaderAgainChangesNothingEvenWithForce() {
    LogSurvey outdated = survey(log(2, 0, 5), log(3, 0, 9));
    cluster.join(1);
    assertThat(elect(outdated, true, false).elected()).isEmpty();
    assertThat(cluster.partition(topic, 0).leader()).isEqualTo(1);
    assertThat(cluster.uncleanElections()).isZero();
  }

  @Test
  void aRequestThatAFailoverInterruptsIsRepeatedOnTheNextController() {
    LogSurvey interrupted = survey(log(2, 0, 5), log(3, 0, 9));
    cluster.startFrom(cluster.image());
    assertThat(cluster.partition(topic, 0).hasLeader()).isFalse();
    assertThat(leaderAfter(interrupted)).isEqualTo(3);

    cluster.startFrom(cluster.image());
    assertThat(elect(survey(log(2, 0, 5)), false, false).elected()).as("after a lost response").isEmpty();
    assertThat(cluster.partition(topic, 0).leader()).isEqualTo(3);
  }
}
