package io.ottla.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.lifecycle.DirectoryState.RecoveryEpochs;
import io.ottla.broker.log.Batches;
import io.ottla.broker.log.PartitionLog;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.LeaderRecoveryState;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.MetadataRecord.PartitionChange;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.record.Compression;
import io.ottla.common.wire.broker.ReportLogsRequest;
import io.ottla.common.wire.broker.ReportLogsResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A broker that starts with recovered metadata, which lacks the topic "new" and the broker's replica of "moved". */
@Timeout(30)
class RecoveredLogsTest {
  private static final long EPOCH = 1_800_000_000L;

  @TempDir
  private Path root;
  private final MetadataLog recovered = MetadataLog.withBrokers(2);
  private final UUID known = recovered.create("known", 1, 1, 2);
  private final UUID moved = recovered.create("moved", 1, 2);
  private UUID unknown;
  private TestHost host;

  @BeforeEach
  void runBeforeTheLoss() throws Exception {
    MetadataLog lost = MetadataLog.withBrokers(2);
    lost.create("known", 1, 1, 2);
    lost.create("moved", 1, 1);
    unknown = lost.create("new", 1, 1);
    lost.change(known, 0, List.of(1), 1);
    host = new TestHost(root, 1);
    host.manager.metadata().onDelta(MetadataDelta.between(lost.image(0), lost.image()));
    for (PartitionLog log : host.store.logs()) {
      for (String record : List.of("a=1", "a=2", "a=3")) {
        log.appender().appendAsLeader(Batches.keyed(Compression.NONE, 1_000, record), log.latestEpoch(), Batches.NOW);
      }
      log.appender().roll();
      log.flush();
    }
    recovered.add(QuorumRecovery.recordsOfStart(EPOCH).toArray(MetadataRecord[]::new));
    discardIsr(known);
    discardIsr(moved);
  }

  @AfterEach
  void stop() {
    host.close();
    assertThat(host.failures).isEmpty();
  }

  private void discardIsr(UUID topic) {
    recovered.add(new PartitionChange(topic, 0, null, List.of(), List.of(), null, null, null, PartitionState.NO_LEADER,
        LeaderRecoveryState.AWAITING_REPORTS, null));
  }

  private void elect(UUID topic, int leader) {
    recovered.add(new PartitionChange(topic, 0, null, List.of(leader), null, null, null, null, leader,
        LeaderRecoveryState.RECOVERED, null));
  }

  private void restart() throws Exception {
    host.close();
    host = new TestHost(root, 1);
    publish();
  }

  private void publish() {
    MetadataApplier applier = host.manager.metadata();
    applier.onDelta(MetadataDelta.between(applier.image(), recovered.image()));
  }

  /** Lets the broker report to a controller that responds with this index. */
  private List<ReportLogsRequest.Log> report(long metadataIndex) {
    List<ReportLogsRequest.Log> logs = new ArrayList<>();
    new LogReporter(host.manager.metadata(), request -> {
      logs.addAll(request.logs());
      return new ReportLogsResponse(metadataIndex);
    }, null, Runnable::run).onHeartbeat(true);
    host.manager.metadata().retryDeferred();
    return logs;
  }

  @Test
  void brokersThatTheRecoveredMetadataLacksAreReportedUntilTheRecoveryEnds() throws Exception {
    storeBrokers(MetadataLog.withBrokers(3).image());
    assertThat(root.resolve("known-brokers")).content().startsWith("1\n2\n3\n");
    for (int start = 0; start < 2; start++) {
      restart();
      storeBrokers(recovered.image());
      assertThat(host.manager.metadata().recovered().report().knownBrokers()).containsExactly(1, 2, 3);
    }
    recovered.add(QuorumRecovery.recordOfFinish());
    storeBrokers(recovered.image());
    assertThat(host.manager.metadata().recovered().report().knownBrokers()).containsExactly(1, 2);
  }

  private void storeBrokers(MetadataImage image) {
    host.manager.metadata().recovered().knownBrokers().onDelta(MetadataDelta.between(MetadataImage.EMPTY, image));
  }

  private PartitionLog log(UUID topic) {
    return host.store.log(new TopicIdPartition(topic, 0)).orElseThrow();
  }

  private Path keptDirectory(UUID topic) {
    return root.resolve(topic + "-0.0.kept.stray");
  }

  private Map<String, Long> kept() {
    return host.manager.metadata().recovered().keptByTopic();
  }

  @Test
  void logsStayInPlaceUntilTheMetadataReflectsTheReport() throws Exception {
    restart();
    assertThat(report(recovered.end() + 1)).containsExactly(new ReportLogsRequest.Log(known, "known", 0, 1, 3, false),
        new ReportLogsRequest.Log(moved, "moved", 0, 0, 3, false),
        new ReportLogsRequest.Log(unknown, "new", 0, 0, 3, false));
    assertThat(host.manager.metadata().isReconciled()).isFalse();

    recovered.add(new PartitionChange(moved, 0, List.of(2, 1), null, null, null, null, null, null, null,
        List.of(new UUID(2, 2), new UUID(2, 1))));
    publish();
    assertThat(host.manager.metadata().isReconciled()).isTrue();
    assertThat(log(known).logEndOffset()).isEqualTo(3);
    assertThat(log(moved).logEndOffset()).isEqualTo(3);
    assertThat(host.dirs.getFirst().manifest().recoveryEpochs()).isEqualTo(new RecoveryEpochs(EPOCH, EPOCH, null));
  }

  @Test
  void aRejectedReportIsRetriedWithoutARequestFromTheController() throws Exception {
    restart();
    List<ReportLogsRequest> sent = new ArrayList<>();
    LogReporter reporter = new LogReporter(host.manager.metadata(), request -> {
      if (sent.add(request) && sent.size() == 1) {
        throw ErrorCode.BUSY.exception("retry");
      }
      return new ReportLogsResponse(recovered.end());
    }, null, Runnable::run);
    for (int heartbeat = 0; heartbeat < 3; heartbeat++) {
      reporter.onHeartbeat(false);
    }
    assertThat(sent).hasSize(2);
  }

  @Test
  void theFirstReportWaitsForTheMetadataAndIncludesTheBucketCheck() throws Exception {
    host.close();
    host = new TestHost(root, 1);
    List<ReportLogsRequest> sent = new ArrayList<>();
    LogReporter reporter = new LogReporter(host.manager.metadata(), request -> {
      sent.add(request);
      return new ReportLogsResponse(recovered.end());
    }, (_, _) -> Map.of(known, 7L), Runnable::run);
    reporter.onHeartbeat(true);
    publish();
    reporter.onHeartbeat(true);
    assertThat(sent).singleElement().extracting(ReportLogsRequest::uploadedTopics).isEqualTo(Map.of(known, 7L));
  }

  @Test
  void aFailedBucketCheckDelaysNoReportAndIsRetriedUntilTheMetadataHasItsResult() throws Exception {
    restart();
    List<ReportLogsRequest> sent = new ArrayList<>();
    AtomicInteger checks = new AtomicInteger();
    LogReporter reporter = new LogReporter(host.manager.metadata(), request -> {
      sent.add(request);
      return new ReportLogsResponse(recovered.end());
    }, (_, _) -> checks.incrementAndGet() < 3 ? null : Map.of(known, 7L), Runnable::run);
    for (int heartbeat = 0; heartbeat < 10; heartbeat++) {
      reporter.onHeartbeat(false);
    }
    assertThat(checks).hasValue(2);
    assertThat(sent).singleElement().extracting(ReportLogsRequest::uploadedTopics).isNull();

    reporter.onHeartbeat(false);
    reporter.onHeartbeat(false);
    recovered.add(QuorumRecovery.recordOfBucketCheck(recovered.image()));
    publish();
    reporter.onHeartbeat(false);
    assertThat(checks).hasValue(3);
    assertThat(sent).hasSize(3).last().extracting(ReportLogsRequest::uploadedTopics).isEqualTo(Map.of(known, 7L));
  }

  @Test
  void aLogThatTheMetadataDoesNotNameIsKeptAndReportedUntilTheOperatorRemovesIt() throws Exception {
    restart();
    report(recovered.end());
    assertThat(kept()).isEqualTo(Map.of("moved", 1L, "new", 1L));
    assertThat(report(recovered.end())).contains(new ReportLogsRequest.Log(unknown, "new", 0, -1, -1, true));

    recovered.add(QuorumRecovery.recordOfFinish());
    restart();
    assertThat(kept()).isEqualTo(Map.of("moved", 1L, "new", 1L));
    assertThat(keptDirectory(unknown).resolve("00000000000000000000.log")).isNotEmptyFile();

    Files.move(keptDirectory(unknown), root.resolve("archive"));
    host.manager.metadata().recovered().refreshKept();
    assertThat(kept()).isEqualTo(Map.of("moved", 1L));
  }

  @Test
  void aKeptLogThatIsRenamedBackTakesPartInTheNextRecovery() throws Exception {
    restart();
    report(recovered.end());
    Files.move(keptDirectory(unknown), root.resolve(unknown + "-0"));
    recovered.add(QuorumRecovery.recordsOfStart(EPOCH + 1).toArray(MetadataRecord[]::new));
    restart();
    assertThat(report(recovered.end() + 1)).contains(new ReportLogsRequest.Log(unknown, "new", 0, 0, 3, false));
  }

  @Test
  void aMissingLogIsCreatedOnlyWhenItsPartitionHasALeader() throws Exception {
    UUID deleted = new UUID(7, recovered.end() + 1);
    recovered.create("deleted", 1, 1, 2);
    discardIsr(deleted);
    restart();
    report(recovered.end());
    assertThat(report(recovered.end())).noneMatch(log -> log.topic().equals("deleted"));

    elect(deleted, 2);
    publish();
    assertThat(log(deleted).logEndOffset()).isZero();
  }

  @Test
  void aBrokerThatReturnsAfterTheRecoveryKeepsTheLogsThatNoElectionHasSeen() throws Exception {
    elect(known, 2);
    elect(moved, 2);
    recovered.add(QuorumRecovery.recordOfFinish());
    restart();
    assertThat(kept()).isEqualTo(Map.of("known", 1L, "moved", 1L, "new", 1L));
    assertThat(log(known).logEndOffset()).isZero();
    assertThat(host.manager.storageReport().lostReplicas()).isEmpty();

    restart();
    assertThat(kept()).as("only the first start keeps logs").containsEntry("known", 1L);
  }

  @Test
  void anInSyncReplicaStaysIfTheStoredEpochIsLost() throws Exception {
    elect(known, 1);
    recovered.add(QuorumRecovery.recordOfFinish());
    restart();
    assertThat(log(known).logEndOffset()).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aCorruptLogIsKeptWhetherOrNotTheElectionDropsItsBroker(boolean dropped) throws Exception {
    host.store.markCorrupt(log(known), "a checksum does not match");
    restart();
    assertThat(report(recovered.end())).contains(new ReportLogsRequest.Log(known, "known", 0, -1, -1, true));

    if (dropped) {
      recovered.add(new PartitionChange(known, 0, List.of(2), null, null, null, null, null, null, null,
          List.of(new UUID(2, 2))));
    }
    elect(known, 2);
    recovered.add(QuorumRecovery.recordOfFinish());
    publish();
    assertThat(keptDirectory(known).resolve("00000000000000000000.log")).isNotEmptyFile();
    assertThat(kept()).containsEntry("known", 1L);
    assertThat(host.store.logs()).hasSize(dropped ? 0 : 1);
  }

  /** Leads "known" with one outdated setting, and returns its log after one round of retention and compaction. */
  private PartitionLog maintainedWith(String setting, String value) throws Exception {
    recovered.add(new ConfigRecord(ConfigResource.topic("known"), setting, value),
        new ConfigRecord(ConfigResource.topic("known"), "min.insync.replicas", "1"));
    restart();
    report(recovered.end());
    elect(known, 1);
    publish();
    assertThat(host.manager.hosted().iterator().next().highWatermark()).isEqualTo(3);
    host.manager.maintenance().runOnce();
    return log(known);
  }

  private void finishAndMaintain() {
    recovered.add(QuorumRecovery.recordOfFinish());
    publish();
    host.manager.maintenance().runOnce();
  }

  @Test
  void retentionWaitsUntilTheRecoveryIsFinished() throws Exception {
    PartitionLog log = maintainedWith("retention.bytes", "0");
    assertThat(log.logStartOffset()).isZero();
    finishAndMaintain();
    assertThat(log.logStartOffset()).isEqualTo(3);
  }

  @Test
  void compactionWaitsUntilTheRecoveryIsFinished() throws Exception {
    PartitionLog log = maintainedWith("cleanup.policy", "compact");
    assertThat(log.cleaned().offset()).isZero();
    finishAndMaintain();
    assertThat(log.cleaned().offset()).isEqualTo(3);
  }
}
