package io.ottla.broker.boot;

import io.ottla.broker.catalog.MetadataCatalog;
import io.ottla.broker.lifecycle.BrokerActivity;
import io.ottla.broker.lifecycle.BrokerClock;
import io.ottla.broker.lifecycle.BrokerSession;
import io.ottla.broker.lifecycle.BrokerState;
import io.ottla.broker.lifecycle.BrokerStatus;
import io.ottla.broker.lifecycle.DirectoryUse;
import io.ottla.broker.lifecycle.HealthSource;
import io.ottla.broker.lifecycle.HeartbeatLoop;
import io.ottla.broker.lifecycle.ProducerCounts;
import io.ottla.broker.runtime.ReplicaManager;
import io.ottla.common.metadata.Degradation;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.broker.LatencyReport;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Reads the state of a {@link BrokerNode} for health checks and metrics, also while the node starts. */
final class NodeHealth implements HealthSource {
  private final Supplier<BrokerState> state;
  private final BrokerSession session;
  private final MetadataCatalog catalog;
  private final BrokerLogs logs;
  private final BrokerServices services;
  private final RecoverySupport recovery;
  private final MonotonicClock clock;

  NodeHealth(Supplier<BrokerState> state, BrokerSession session, MetadataCatalog catalog, BrokerLogs logs,
      BrokerServices services, RecoverySupport recovery, MonotonicClock clock) {
    this.recovery = recovery;
    this.state = state;
    this.session = session;
    this.catalog = catalog;
    this.logs = logs;
    this.services = services;
    this.clock = clock;
  }

  @Override
  public BrokerStatus status() {
    ReplicaManager manager = services.replicas();
    ReplicaManager.Counts counts = manager == null ? ReplicaManager.Counts.NONE : manager.counts();
    SortedMap<String, Boolean> directories = manager == null ? new TreeMap<>() : manager.directories();
    int found = logs.found();
    return new BrokerStatus(state.get(), session.brokerEpoch(), session.fenced(), session.leaseValid(), found, found,
        catalog.replayed().index(), catalog.commitIndex(), counts.replicas(), counts.neverInSync(),
        counts.catchingUp(), counts.leaders(), counts.offline(), directories);
  }

  @Override
  public SortedMap<String, String> topicProblems() {
    ReplicaManager manager = services.replicas();
    return manager == null ? new TreeMap<>() : manager.metadata().topicProblems();
  }

  @Override
  public SortedMap<String, Long> keptLogs() {
    ReplicaManager manager = services.replicas();
    return manager == null ? new TreeMap<>() : manager.metadata().recovered().keptByTopic();
  }

  @Override
  public List<String> divergedReplicas() {
    ReplicaManager manager = services.replicas();
    return manager == null ? List.of() : manager.divergedReplicas();
  }

  @Override
  public void refreshKeptLogs() {
    ReplicaManager manager = services.replicas();
    if (manager != null) {
      manager.metadata().recovered().refreshKept();
    }
  }

  @Override
  public long imageOutdatedMs() {
    return recovery.imageOutdatedMs();
  }

  @Override
  public ProducerCounts producers() {
    ReplicaManager manager = services.replicas();
    return manager == null ? ProducerCounts.NONE : manager.producers();
  }

  @Override
  public DirectoryUse use(String logDir) {
    ReplicaManager manager = services.replicas();
    return manager == null ? DirectoryUse.UNKNOWN : manager.use(logDir);
  }

  @Override
  public long followerLag() {
    ReplicaManager manager = services.replicas();
    return manager == null ? 0 : manager.followerLag();
  }

  @Override
  public long oldestTransactionAgeMs() {
    ReplicaManager manager = services.replicas();
    return manager == null ? 0 : manager.oldestTransactionAgeMs();
  }

  @Override
  public BrokerActivity activity() {
    ReplicaManager manager = services.replicas();
    BrokerClock time = services.clock();
    if (manager == null || time == null) {
      return BrokerActivity.NONE;
    }
    int reads = manager.waitingReads();
    return new BrokerActivity(reads, Math.max(0, manager.waiting() - reads), time.aheadMs());
  }

  @Override
  public OptionalLong heartbeatAgeMs() {
    HeartbeatLoop beat = services.heartbeats();
    return beat == null ? OptionalLong.empty() : OptionalLong.of(clock.millis() - beat.lastBeatMs());
  }

  @Override
  public List<String> hungLogDirs() {
    ReplicaManager manager = services.replicas();
    return manager == null ? List.of() : manager.hungDirectories();
  }

  @Override
  public List<String> fullLogDirs() {
    ReplicaManager manager = services.replicas();
    return manager == null ? List.of() : manager.fullDirectories().values().stream().sorted().toList();
  }

  @Override
  public Optional<String> degradedReason() {
    return Degradation.of(catalog.image())
        .filter(verdict -> verdict.brokerId() == session.brokerId() && verdict.brokerEpoch() == session.brokerEpoch())
        .map(Degradation::reason);
  }

  @Override
  public Optional<LatencyReport> latency() {
    return Optional.ofNullable(services.latency());
  }

  @Override
  public Optional<String> addressProblem() {
    return Optional.ofNullable(services.heartbeats()).map(HeartbeatLoop::addressProblem);
  }

  @Override
  public Optional<String> levelProblem() {
    return session.levelProblem();
  }
}
