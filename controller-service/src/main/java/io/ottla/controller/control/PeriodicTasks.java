package io.ottla.controller.control;

import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.Degradation;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.MetadataRecord.ScramSeed;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.common.random.RandomSource;
import io.ottla.common.wire.broker.DiskReport;
import io.ottla.controller.control.Cause.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The active controller's background tasks. Each task is derived from the image and the broker sessions, and remains
 * due until its records have been appended. A large task takes several entries, with a pause after each so that the
 * thread can send Raft heartbeats. This class is not thread-safe.
 */
final class PeriodicTasks {
  /** After an entry with at least this many records, the tasks pause so that the thread can send Raft heartbeats. */
  private static final int LARGE_ENTRY_RECORDS = 500;
  /** The pause after a large entry: long enough for the thread to do other work, but shorter than a timer tick. */
  private static final long PAUSE_MS = 5;

  private final ControlSettings settings;
  private final BrokerSessions sessions;
  private final BrokerControl brokers;
  private final RandomSource random;
  private final int maxEntryRecords;
  private final ReassignmentTasks replicas;
  private final Balancer balancer;
  private final RecoveryControl recovery;
  private final DegradationDetector degradation;
  /** The brokers that have sent no disk report since this controller became active. */
  private final Set<Integer> unreported;
  private final long reportsDueMs;
  /** The index of the last image that had all cluster settings. The check is repeated only for a newer image. */
  private long configsCompleteAt = -1;
  private boolean electionsDue = true;
  private boolean demotionsDue = true;
  private long lastBalanceMs;
  private PreferredLeaderBalancer.Batch offeredBalance = PreferredLeaderBalancer.Batch.NONE;
  /** The brokers whose leaderships did not fit into the last batch. The next batch is then due immediately. */
  private Set<Integer> unfinishedBalance = Set.of();
  private long pausedUntilMs;

  PeriodicTasks(ControlSettings settings, BrokerSessions sessions, BrokerControl brokers, RandomSource random,
      int maxEntryRecords, MetadataImage image, long nowMs) {
    this.settings = settings;
    this.sessions = sessions;
    this.brokers = brokers;
    this.random = random;
    this.maxEntryRecords = maxEntryRecords;
    this.replicas = new ReassignmentTasks(maxEntryRecords);
    this.recovery = new RecoveryControl(maxEntryRecords);
    this.balancer = new Balancer(image, settings.balanceStableMs(), maxEntryRecords, nowMs);
    this.degradation = new DegradationDetector(settings, nowMs);
    this.unreported = new HashSet<>(image.brokers().keySet());
    this.reportsDueMs = nowMs + settings.sessionTimeoutMs();
    this.lastBalanceMs = nowMs;
    this.pausedUntilMs = nowMs;
  }

  /** Returns the records of the next task that is due, or empty if no task is due or a pause is in progress. */
  Optional<PeriodicChange> next(MetadataImage image, long nowMs) {
    sessions.compensateForStall(nowMs);
    recovery.newerCopies().expire(image, nowMs);
    if (nowMs < pausedUntilMs) {
      return Optional.empty();
    }
    if (Migration.isPending(image)) {
      return failovers(image, nowMs);
    }
    return missingConfigs(image).or(() -> failovers(image, nowMs))
        .or(() -> QuorumRecovery.inProgress(image) ? Optional.empty() : moves(image, nowMs));
  }

  /** Returns the next change that keeps the partitions available. */
  private Optional<PeriodicChange> failovers(MetadataImage image, long nowMs) {
    return fencing(image, nowMs).or(() -> elections(image))
        .or(() -> unlessEmpty(recovery.elections(image), Kind.QUORUM_RECOVERY));
  }

  /** Returns the next change that moves replicas or leaders. A quorum recovery pauses all these tasks. */
  private Optional<PeriodicChange> moves(MetadataImage image, long nowMs) {
    return degradation.next(image, nowMs).or(() -> demotions(image))
        .or(() -> unlessEmpty(replicas.completions(image), Kind.REPLICAS_IN_SYNC)).or(() -> copies(image, nowMs))
        .or(() -> balancer.next(image, nowMs)).or(() -> balance(image, nowMs));
  }

  /** Returns the next reassignments that add replicas. A new active controller first waits for the disk reports. */
  private Optional<PeriodicChange> copies(MetadataImage image, long nowMs) {
    if (nowMs < reportsDueMs && unreported.stream().anyMatch(image::isActive)) {
      return Optional.empty();
    }
    return drain(image).or(() -> unlessEmpty(replicas.growth(image, () -> diskBudget(image)), Kind.MISSING_REPLICAS));
  }

  void reportDisk(int brokerId, DiskReport disk) {
    unreported.remove(brokerId);
    balancer.report(brokerId, disk);
    replicas.diskReported();
  }

  DiskBudget diskBudget(MetadataImage image) {
    return new DiskBudget(image, balancer.reports());
  }

  RecoveryControl recovery() {
    return recovery;
  }

  DegradationDetector degradation() {
    return degradation;
  }

  Balancer balancer() {
    return balancer;
  }

  /** Schedules an election scan, because unfencing a broker or changing a setting may make a replica electable. */
  void electionsMayBeDue() {
    electionsDue = true;
  }

  /** Notifies the tasks that an entry has been appended, whatever its origin. */
  void appended(MetadataDelta delta, List<MetadataRecord> records, long nowMs) {
    replicas.appended(delta);
    degradation.appended(delta, nowMs);
    demotionsDue |= !delta.isEmptyExceptRemote();
    balancer.appended(delta, records, nowMs);
    if (records.size() >= LARGE_ENTRY_RECORDS) {
      pausedUntilMs = nowMs + PAUSE_MS;
    }
    if (!offeredBalance.moves().isEmpty() && records.equals(offeredBalance.moves())) {
      unfinishedBalance = offeredBalance.unfinished();
      offeredBalance = PreferredLeaderBalancer.Batch.NONE;
      lastBalanceMs = nowMs;
    }
  }

  /**
   * Returns the records that write the cluster settings that are missing or invalid. In a new cluster, the records
   * also set the metadata level and the initial administrator. They include the cluster's random secret if it is
   * missing, so that no sign-in to the console has to write it.
   */
  private Optional<PeriodicChange> missingConfigs(MetadataImage image) {
    if (image.index() == configsCompleteAt) {
      return Optional.empty();
    }
    List<MetadataRecord> records = new ArrayList<>();
    settings.clusterConfigs().forEach((key, value) -> {
      if (image.clusterConfig(key).filter(stored -> isUsable(key, stored) || !isUsable(key, value)).isEmpty()) {
        records.add(new ConfigRecord(ConfigResource.CLUSTER, key, value));
      }
    });
    if (FeatureControl.needsBootstrap(image)) {
      if (records.isEmpty()) {
        return Optional.empty(); // the bootstrap entry is the first one with settings
      }
      records.addAll(0, FeatureControl.bootstrapRecords(settings.administrator()));
    }
    if (image.security().scram().seed().isEmpty()) {
      records.add(new ScramSeed(ScramControl.newSeed(random)));
    }
    if (records.isEmpty()) {
      configsCompleteAt = image.index();
    }
    return unlessEmpty(records, Kind.CLUSTER_SETUP);
  }

  private static boolean isUsable(String key, String value) {
    return TopicConfigs.keyOfDefault(key).flatMap(known -> known.problem(value)).isEmpty();
  }

  /**
   * Returns the records that fence one broker with an expired session. Brokers are fenced one at a time, so that each
   * decision sees the result of the previous one.
   */
  private Optional<PeriodicChange> fencing(MetadataImage image, long nowMs) {
    for (BrokerRegistration broker : image.brokers().values()) {
      if (!broker.fenced() && !sessions.isLive(broker.brokerId(), nowMs)) {
        Kind kind = sessions.isGone(broker.brokerId()) ? Kind.PROCESS_GONE : Kind.SESSION_EXPIRED;
        return Optional.of(new PeriodicChange(brokers.fence(image, broker), Cause.of(kind, broker.brokerId())));
      }
    }
    return Optional.empty();
  }

  /** Returns the pending leader elections. Each call rescans until none is left, so a failed append is retried. */
  private Optional<PeriodicChange> elections(MetadataImage image) {
    if (!electionsDue) {
      return Optional.empty();
    }
    BoundedEntry due = new BoundedEntry(maxEntryRecords);
    LeaderAndIsrUpdates.dueElections(image, due);
    electionsDue = !due.records().isEmpty();
    return unlessEmpty(due.records(), Kind.REPLICA_ELECTABLE);
  }

  /** Returns the changes that route around full disks and a degraded broker. Each call rescans until none is left. */
  private Optional<PeriodicChange> demotions(MetadataImage image) {
    if (!demotionsDue) {
      return Optional.empty();
    }
    Optional<PeriodicChange> change = fullDirectories(image).or(() -> degradedBroker(image));
    demotionsDue = change.isPresent();
    return change;
  }

  private Optional<PeriodicChange> fullDirectories(MetadataImage image) {
    for (int id : image.fullDirectories().brokerIds()) {
      BoundedEntry due = new BoundedEntry(maxEntryRecords);
      LeaderAndIsrUpdates.directoriesFull(image, id, due);
      if (!due.records().isEmpty()) {
        return Optional.of(new PeriodicChange(due.records(), Cause.of(Kind.DISK_SPACE, id)));
      }
    }
    return Optional.empty();
  }

  private Optional<PeriodicChange> degradedBroker(MetadataImage image) {
    return Degradation.of(image).map(Degradation::brokerId).filter(image::isAvoided).flatMap(id -> {
      BoundedEntry due = new BoundedEntry(maxEntryRecords);
      LeaderAndIsrUpdates.brokerDegraded(image, id, due);
      return PeriodicChange.unlessEmpty(due.records(), Cause.of(Kind.BROKER_DEGRADED, id));
    });
  }

  private Optional<PeriodicChange> drain(MetadataImage image) {
    List<MetadataRecord> records = replicas.drain(image, () -> diskBudget(image));
    if (records.isEmpty()) {
      return Optional.empty();
    }
    List<Integer> leaving = image.brokers().keySet().stream().filter(image::isDecommissioning).toList();
    return Optional.of(new PeriodicChange(records, new Cause(Kind.DECOMMISSION, leaving, Map.of())));
  }

  private Optional<PeriodicChange> balance(MetadataImage image, long nowMs) {
    boolean due = settings.balanceIntervalMs() > 0 && nowMs - lastBalanceMs >= settings.balanceIntervalMs();
    if (!due && unfinishedBalance.isEmpty()) {
      return Optional.empty();
    }
    offeredBalance = PreferredLeaderBalancer.next(image, settings.imbalancePercent(), unfinishedBalance,
        id -> sessions.unfencedForMs(id, nowMs) >= settings.balanceMinUnfencedMs());
    if (offeredBalance.moves().isEmpty()) {
      unfinishedBalance = Set.of();
      lastBalanceMs = nowMs;
    }
    return unlessEmpty(offeredBalance.moves(), Kind.PREFERRED_LEADER);
  }

  private static Optional<PeriodicChange> unlessEmpty(List<MetadataRecord> records, Kind kind) {
    return PeriodicChange.unlessEmpty(records, Cause.of(kind));
  }
}
