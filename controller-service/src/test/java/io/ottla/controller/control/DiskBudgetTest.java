package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.wire.admin.DecommissionBrokerRequest;
import io.ottla.common.wire.admin.RaiseReplicationFactorRequest;
import io.ottla.common.wire.admin.ReassignPartitionsRequest;
import io.ottla.common.wire.admin.ReassignPartitionsRequest.Target;
import io.ottla.common.wire.broker.DiskReport;
import io.ottla.common.wire.broker.DiskReport.Disk;
import io.ottla.common.wire.broker.DiskReport.LogSize;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Broker 1 holds two partitions of 70 MB. Broker 2 has space for both, and broker 3 for one. */
class DiskBudgetTest {
  private static final long MB = 1_000_000;

  private final TestCluster cluster = TestCluster.withBrokers(3);
  private final UUID topic = cluster.topic("orders", List.of(List.of(1), List.of(1)));
  private final Logger logger = (Logger) LoggerFactory.getLogger(ReassignmentTasks.class);
  private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

  @BeforeEach
  void captureLog() {
    lines.start();
    logger.addAppender(lines);
    logger.setLevel(Level.WARN);
  }

  @AfterEach
  void releaseLog() {
    logger.detachAppender(lines);
    logger.setLevel(null);
  }

  @BeforeEach
  void reportDisks() {
    reportSource(70 * MB);
    reportEmpty(2, 1_000);
    reportEmpty(3, 100);
  }

  private void reportSource(long bytes) {
    report(1, new DiskReport(1_000 * MB, 2 * bytes, 2 * bytes,
        List.of(new LogSize(topic, 0, bytes), new LogSize(topic, 1, bytes)), 0));
  }

  private void reportEmpty(int broker, long capacityMb) {
    report(broker, new DiskReport(capacityMb * MB, 0, 0, List.of(), 0));
  }

  private void report(int broker, DiskReport report) {
    cluster.control.reportDisk(broker, cluster.broker(broker).brokerEpoch(), report);
  }

  private Decision<?> raise(int factor) {
    return cluster.run(cluster.control.administer(new RaiseReplicationFactorRequest("orders", factor)));
  }

  private long replicasOn(int broker) {
    cluster.periodicTasks();
    return cluster.image().topic(topic).orElseThrow().partitions().stream().map(PartitionState::target)
        .filter(target -> target.contains(broker)).count();
  }

  @Test
  void aHigherFactorIsRejectedWithTheBrokerAndTheMissingBytes() {
    assertThat(raise(3).result().toString()).contains("Broker 3 lacks 60000000 bytes");
    assertThat(replicasOn(2)).isZero();
  }

  @Test
  void addedReplicasGoToTheBrokersWithSpace() {
    reportEmpty(3, 80);

    assertThat(raise(2).value()).isPresent();
    assertThat(replicasOn(2)).isEqualTo(2);
  }

  @Test
  void growthWaitsForSpaceAndCountsCopiesThatNoReportIncludes() {
    reportEmpty(3, 1_000);
    raise(3);
    reportEmpty(3, 100);
    assertThat(replicasOn(3)).isEqualTo(1);

    cluster.alter(topic, 0, 1, 2, 3);
    assertThat(replicasOn(3)).isEqualTo(1);

    reportEmpty(3, 200);
    assertThat(replicasOn(3)).isEqualTo(2);
  }

  @Test
  void growthThatWaitsForADiskWithOtherFilesIsLoggedOnce() {
    reportEmpty(3, 1_000);
    raise(3);
    for (int i = 0; i < 3; i++) {
      report(3, new DiskReport(1_000 * MB, 850 * MB, 0, List.of(), 0));
      assertThat(replicasOn(3)).isZero();
    }
    reportEmpty(3, 1_000);
    assertThat(replicasOn(3)).isEqualTo(2);

    assertThat(lines.list).singleElement().extracting(ILoggingEvent::getFormattedMessage).asString()
        .contains("event=copies_await_space task=missing_replicas", "Broker 3 lacks 120000000 bytes");
  }

  @Test
  void decommissioningThatWaitsForSpaceIsLogged() {
    cluster.run(cluster.control.administer(new DecommissionBrokerRequest(1, false)));
    reportEmpty(2, 50);
    assertThat(replicasOn(1)).isEqualTo(1);

    assertThat(lines.list).singleElement().extracting(ILoggingEvent::getFormattedMessage).asString()
        .contains("event=copies_await_space task=decommissioning", "Broker 2 lacks 30000000 bytes");
  }

  @Test
  void aNewActiveControllerWaitsForTheSizes() {
    reportEmpty(3, 1_000);
    raise(3);

    cluster.startFrom(cluster.image());
    assertThat(replicasOn(3)).isZero();

    reportDisks();
    assertThat(replicasOn(3)).isEqualTo(1);
  }

  @Test
  void aReassignmentIsRejectedForThePartitionsThatDoNotFit() {
    var results = cluster.run(cluster.control.administer(new ReassignPartitionsRequest(
        List.of(new Target("orders", 0, List.of(3)), new Target("orders", 1, List.of(3)))))).value().orElseThrow();

    assertThat(results.toString()).containsOnlyOnce("Broker 3 lacks 60000000 bytes");
    assertThat(replicasOn(3)).isEqualTo(1);
  }

  @Test
  void decommissioningIsRejectedUnlessTheOthersHaveSpace() {
    reportEmpty(2, 50);
    assertThat(cluster.control.administer(new DecommissionBrokerRequest(1, false)).result().toString())
        .contains("bytes of disk space");

    reportEmpty(2, 100);
    cluster.run(cluster.control.administer(new DecommissionBrokerRequest(1, false)));
    assertThat(List.of(replicasOn(2), replicasOn(3))).containsExactly(1L, 1L);
  }

  @Test
  void aReplicaMustFitOnOneOfSeveralDisks() {
    report(3, new DiskReport(240 * MB, 0, 0, List.of(), 0,
        List.of(new Disk(80 * MB, 0), new Disk(80 * MB, 0), new Disk(80 * MB, 0))));

    assertThat(raise(3).result().toString()).contains("Broker 3 lacks 6000000 bytes");
  }

  @Test
  void aTinyReplicaIgnoresTheLimitButNotAFullDirectory() {
    reportSource(1_000);
    report(3, new DiskReport(1_000 * MB, 850 * MB, 0, List.of(), 0));
    assertThat(cluster.control.administer(new RaiseReplicationFactorRequest("orders", 3)).value()).isPresent();

    cluster.fill(3);

    assertThat(raise(3).result().toString()).contains("Broker 3", "[/data] are full");
  }
}
