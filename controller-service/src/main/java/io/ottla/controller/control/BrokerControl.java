package io.ottla.controller.control;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.FeatureRange;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.BrokerChange;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.wire.broker.RestartClass;
import io.ottla.controller.control.Cause.Kind;
import io.ottla.controller.control.HeartbeatCommand.Acknowledged;
import io.ottla.controller.control.LeaderAndIsrUpdates.Shutdown;
import io.ottla.controller.control.RegisterBrokerCommand.Registered;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Generates the records for broker registration, heartbeats, fencing and controlled shutdown. This class does not
 * modify the metadata. Its only side effect is to record in the session of a broker that is shutting down that the
 * broker has no partitions left to transfer.
 *
 * <p>A change to more partitions than fit into a {@link BoundedEntry} is split over several entries. The metadata is
 * consistent after each entry: the broker has left some ISRs but not yet others, and only the last entry fences,
 * registers or unfences it. If a failover or a heartbeat from a broker presumed dead interrupts the sequence, nothing
 * needs to be rolled back.
 */
final class BrokerControl {
  private final ControlSettings settings;
  private final int maxEntryRecords;

  BrokerControl(ControlSettings settings, int maxEntryRecords) {
    this.settings = settings;
    this.maxEntryRecords = maxEntryRecords;
  }

  Decision<Registered> register(MetadataImage image, BrokerSessions sessions, RegisterBrokerCommand command,
      long nowMs) {
    Optional<Decision<Registered>> rejected = validateRegistration(image, command);
    if (rejected.isPresent()) {
      return rejected.get();
    }
    BrokerRegistration old = image.brokers().get(command.brokerId());
    if (old != null && old.incarnationId().equals(command.incarnationId())) {
      return Decision.accept(List.of(), new Registered(old.brokerEpoch()), old.brokerEpoch());
    }
    if (!sessions.mayBeReplaced(command.brokerId(), nowMs)) {
      return Decision.reject(ErrorCode.DUPLICATE_BROKER,
          "Another live process is registered as broker " + command.brokerId()
              + "; if that process has exited, the id becomes available after " + settings.sessionTimeoutMs() + " ms.",
          image.index());
    }
    Shutdown departure = isUnclean(old, command) ? Shutdown.UNCLEAN : Shutdown.CLEAN;
    BoundedEntry changes = new BoundedEntry(maxEntryRecords);
    if (command.restartClass() == RestartClass.LOSSY && QuorumRecovery.inProgress(image)
        && !QuorumRecovery.isLossy(image, command.brokerId())) {
      changes.offer(QuorumRecovery.recordOfLossyRestart(command.brokerId())); // the broker reports it only once
    }
    NewAddresses.recordOfRegistration(image, command).ifPresent(changes::offer);
    LeaderAndIsrUpdates.brokerRegistered(image, command.brokerId(), departure, command.directoryIds(), changes);
    Decision<Registered> decision = changes.isFull()
        ? partialRegistration(image, changes)
        : Decision.accept(changes.endingWith(registration(command)), new Registered(image.index() + 1), image.index());
    return decision.because(Cause.of(old == null ? Kind.FIRST_START : restart(departure, command), command.brokerId()));
  }

  private static Kind restart(Shutdown departure, RegisterBrokerCommand command) {
    if (departure == Shutdown.UNCLEAN) {
      return Kind.UNCLEAN_START;
    }
    return command.restartClass() == RestartClass.CLEAN ? Kind.CLEAN_START : Kind.START_AFTER_CRASH;
  }

  private static MetadataRecord registration(RegisterBrokerCommand command) {
    return new MetadataRecord.RegisterBroker(command.brokerId(), command.incarnationId(), command.directoryIds(),
        command.endpoints(), command.rack(), command.features());
  }

  /**
   * Handles a registration whose partition changes do not fit into one entry. The changes that fit are appended, and
   * the broker gets BUSY, so that its retry continues with the rest.
   */
  private static Decision<Registered> partialRegistration(MetadataImage image, BoundedEntry changes) {
    return new Decision<>(changes.records(),
        new Decision.Rejected<>(ErrorCode.BUSY,
            "The controller is still updating the broker's partitions, which takes several metadata entries. Retry "
                + "the registration."),
        image.index());
  }

  private Optional<Decision<Registered>> validateRegistration(MetadataImage image, RegisterBrokerCommand command) {
    String cluster = command.clusterId();
    if (cluster != null && !cluster.equals(settings.clusterId())) {
      return rejection(image, ErrorCode.INVALID_CLUSTER_ID,
          "Broker " + command.brokerId() + " belongs to cluster " + cluster + ", not " + settings.clusterId()
              + ". Connect it to the controllers of its own cluster or, if its data is no longer needed, start it with"
              + " empty log.dirs (on Kubernetes, delete its PersistentVolumeClaim and then its pod).");
    }
    // With a configured cluster.id, controllers that have lost their directories bootstrap again under the same id.
    if (command.previousBrokerEpoch() > 0 && image.brokers().isEmpty()) {
      return rejection(image, ErrorCode.INVALID_CLUSTER_ID,
          "Broker " + command.brokerId() + " was registered in cluster " + settings.clusterId()
              + " before, but these controllers know no broker. They have probably bootstrapped a new cluster from"
              + " empty directories. Restore their metadata directories or, if the broker's data is no longer needed,"
              + " start it with empty log.dirs.");
    }
    if (holdsOnlyUnknownData(image, command)) {
      return rejection(image, ErrorCode.INVALID_CLUSTER_ID,
          "Broker " + command.brokerId() + " has replicas, but the controllers of cluster " + settings.clusterId()
              + " know none of its topics and none of its log directories. They have probably bootstrapped a new"
              + " cluster from empty directories. Restore their metadata directories or, if the broker's data is no"
              + " longer needed, start it with empty log.dirs.");
    }
    if (command.brokerId() < 0 || command.directoryIds().isEmpty() || command.endpoints().isEmpty()
        || new HashSet<>(command.directoryIds()).size() != command.directoryIds().size()) {
      return rejection(image, ErrorCode.INVALID_REQUEST,
          "A broker needs an id of at least 0, an endpoint, and distinct directory ids.");
    }
    String durability = image.clusterConfig(ClusterConfigs.DURABILITY)
        .orElseGet(() -> settings.clusterConfigs().getOrDefault(ClusterConfigs.DURABILITY, image.durability()));
    if (!durability.equals(command.durability())) {
      return rejection(image, ErrorCode.INVALID_CONFIG, "Broker " + command.brokerId() + " has durability="
          + command.durability() + ", but the cluster has durability=" + durability + ".");
    }
    FeatureRange levels = FeatureControl.levels(command.features());
    if (!levels.includes(image.level())) {
      return rejection(image, ErrorCode.INVALID_CONFIG, "Broker " + command.brokerId() + " supports "
          + MetadataLevel.FEATURE + " " + levels + ", and the cluster has " + image.level()
          + ": start another version.");
    }
    for (BrokerRegistration other : image.brokers().values()) {
      for (UUID directory : command.directoryIds()) {
        if (other.brokerId() != command.brokerId() && other.directoryIds().contains(directory)) {
          return rejection(image, ErrorCode.INVALID_REQUEST,
              "Directory " + directory + " belongs to broker " + other.brokerId() + "; was it copied?");
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Returns whether nothing links the broker's replicas to this cluster. Topic ids and directory ids are random, so a
   * cluster that was bootstrapped again shares none with its predecessor. A broker that returns after it was
   * decommissioned, or with an earlier disk, has unknown directories but known topics. After a quorum recovery, lost
   * entries explain the unknown data, and the broker keeps and reports it.
   */
  private static boolean holdsOnlyUnknownData(MetadataImage image, RegisterBrokerCommand command) {
    return !command.topicIds().isEmpty() && !HistoryControl.belongsTo(image, command);
  }

  private static Optional<Decision<Registered>> rejection(MetadataImage image, ErrorCode code, String message) {
    return Optional.of(Decision.reject(code, message, image.index()));
  }

  /**
   * Returns whether a registering broker may have lost acknowledged records. A restart is clean only if the broker's
   * directories were last used in, or after, the last broker epoch in which it was unfenced. Later epochs are accepted
   * because the broker was then in no ISR and acknowledged nothing. A crash between registration and unfencing
   * therefore does not remove the broker from the ELRs.
   */
  private static boolean isUnclean(@Nullable BrokerRegistration old,
      RegisterBrokerCommand command) {
    if (old == null || command.restartClass() == RestartClass.LOSSY) {
      return true;
    }
    boolean knowsLastActiveEpoch = command.previousBrokerEpoch() >= old.lastActiveEpoch()
        && command.previousBrokerEpoch() <= old.brokerEpoch();
    return !knowsLastActiveEpoch || !command.directoryIds().containsAll(old.directoryIds());
  }

  /**
   * Handles a broker's heartbeat. The caller has already renewed the broker's session.
   *
   * @param image the metadata including uncommitted entries, on which the decision is based
   * @param committed the committed metadata, whose state is reported to the broker
   * @param arrivedMs the monotonic time at which the request arrived
   */
  Decision<Acknowledged> heartbeat(MetadataImage image, MetadataImage committed, BrokerSessions sessions,
      HeartbeatCommand command, long arrivedMs) {
    BrokerRegistration broker = image.brokers().get(command.brokerId());
    if (broker == null) {
      return Decision.reject(ErrorCode.UNKNOWN_BROKER, "Broker " + command.brokerId() + " is not registered.",
          image.index());
    }
    if (broker.brokerEpoch() != command.brokerEpoch()) {
      return Decision.reject(ErrorCode.STALE_BROKER_EPOCH, "Broker " + command.brokerId() + " has epoch "
          + broker.brokerEpoch() + ", not " + command.brokerEpoch() + ".", image.index());
    }
    boolean caughtUp = command.appliedMetadataIndex() >= broker.brokerEpoch();
    List<MetadataRecord> losses = losses(image, broker, command);
    if (!losses.isEmpty()) {
      return Decision.accept(losses, new Acknowledged(broker.fenced(), false, caughtUp), image.index())
          .because(Cause.of(Kind.LOG_LOST, broker.brokerId()));
    }
    List<MetadataRecord> moved = locations(image, broker, command);
    if (!moved.isEmpty()) {
      return Decision.accept(moved, new Acknowledged(isFenced(committed, broker), false, caughtUp), image.index())
          .because(Cause.of(Kind.DIRECTORY_ASSIGNED, broker.brokerId()));
    }
    if (command.wantShutdown()) {
      return shutdown(image, committed, sessions, broker, caughtUp)
          .because(Cause.of(Kind.CONTROLLED_SHUTDOWN, broker.brokerId()));
    }
    if (command.wantFence() && !broker.fenced()) {
      List<MetadataRecord> fencing = fence(image, broker);
      return Decision.accept(fencing, new Acknowledged(fences(fencing), false, caughtUp), image.index())
          .because(Cause.of(Kind.BROKER_NOT_READY, broker.brokerId()));
    }
    List<MetadataRecord> full = fullDirectories(image, command);
    if (!full.isEmpty()) {
      return Decision.accept(full, new Acknowledged(isFenced(committed, broker), false, caughtUp), image.index())
          .because(Cause.of(Kind.DISK_SPACE, broker.brokerId()));
    }
    boolean mayServe = broker.fenced() && !broker.inControlledShutdown() && caughtUp
        && sessions.isLive(command.brokerId(), arrivedMs)
        && (command.addressVerified() || !NewAddresses.needsVerification(image, broker));
    if (!command.wantFence() && mayServe) {
      return Decision.accept(unfence(image, broker), new Acknowledged(false, false, true), image.index())
          .because(Cause.of(Kind.BROKER_READY, broker.brokerId()));
    }
    return Decision.accept(List.of(), new Acknowledged(isFenced(committed, broker), false, caughtUp),
        committed.index());
  }

  /**
   * Returns the records that unfence a broker and elect it for the leaderless partitions that it can lead. Elections
   * that do not fit into the entry are left to {@link PeriodicTasks}.
   */
  private List<MetadataRecord> unfence(MetadataImage image, BrokerRegistration broker) {
    BoundedEntry elections = new BoundedEntry(maxEntryRecords);
    NewAddresses.recordOfUnfencing(image, broker.brokerId()).ifPresent(elections::offer);
    LeaderAndIsrUpdates.brokerUnfenced(image, broker.brokerId(), elections);
    List<MetadataRecord> records = new ArrayList<>();
    records.add(BrokerChange.unfence(broker.brokerId(), broker.brokerEpoch()));
    records.addAll(elections.records());
    return records;
  }

  /**
   * Returns the records that remove a broker from every ISR and fence it. If they need several entries, the ISR changes
   * come first, and the last entry fences the broker.
   */
  List<MetadataRecord> fence(MetadataImage image, BrokerRegistration broker) {
    BoundedEntry changes = new BoundedEntry(maxEntryRecords);
    LeaderAndIsrUpdates.brokerFenced(image, broker.brokerId(), changes);
    return changes.isFull()
        ? changes.records()
        : changes.endingWith(BrokerChange.fence(broker.brokerId(), broker.brokerEpoch()));
  }

  private static boolean fences(List<MetadataRecord> records) {
    return records.getLast() instanceof BrokerChange;
  }

  private Decision<Acknowledged> shutdown(MetadataImage image, MetadataImage committed, BrokerSessions sessions,
      BrokerRegistration broker, boolean caughtUp) {
    if (broker.fenced()) {
      return Decision.accept(List.of(), new Acknowledged(true, true, caughtUp), image.index());
    }
    List<MetadataRecord> records = transferLeaderships(image, sessions, broker);
    if (!records.isEmpty()) {
      return Decision.accept(records, new Acknowledged(false, false, caughtUp), image.index());
    }
    if (!sessions.shutdownWasSeenByAll(image, broker.brokerId())) {
      return Decision.accept(List.of(), new Acknowledged(false, false, caughtUp), committed.index());
    }
    List<MetadataRecord> fencing = fence(image, broker);
    return Decision.accept(fencing, new Acknowledged(fences(fencing), fences(fencing), caughtUp), image.index());
  }

  /**
   * Returns the next batch of records that transfer leaderships and ISR memberships away from a broker in controlled
   * shutdown. Skips the partition scan if nothing relevant has changed since a scan found nothing.
   */
  private List<MetadataRecord> transferLeaderships(MetadataImage image, BrokerSessions sessions,
      BrokerRegistration broker) {
    List<MetadataRecord> records = new ArrayList<>();
    if (!broker.inControlledShutdown()) {
      records.add(BrokerChange.shuttingDown(broker.brokerId(), broker.brokerEpoch()));
    } else if (!sessions.mayHavePartitionsToTransfer(broker.brokerId())) {
      return records;
    }
    BoundedEntry changes = new BoundedEntry(maxEntryRecords);
    LeaderAndIsrUpdates.controlledShutdown(image, broker.brokerId(), changes);
    records.addAll(changes.records());
    if (records.isEmpty()) {
      sessions.nothingToTransfer(broker.brokerId());
    }
    return records;
  }

  /** Returns the records that remove lost replicas from the ISR and ELR, and unregister failed log directories. */
  private List<MetadataRecord> losses(MetadataImage image, BrokerRegistration broker, HeartbeatCommand command) {
    List<UUID> offline = broker.directoryIds().stream().filter(command.offlineDirectoryIds()::contains).toList();
    BoundedEntry changes = new BoundedEntry(maxEntryRecords);
    LeaderAndIsrUpdates.logsLost(image, broker.brokerId(), command.lostReplicas(), changes);
    if (!changes.records().isEmpty() || offline.isEmpty()) {
      return changes.records();
    }
    List<UUID> left = broker.directoryIds().stream().filter(id -> !offline.contains(id)).toList();
    LeaderAndIsrUpdates.directoriesLost(image, broker.brokerId(), offline, left, changes);
    return changes.isFull()
        ? changes.records()
        : changes.endingWith(new BrokerChange(broker.brokerId(), broker.brokerEpoch(), null, null, left));
  }

  /** Returns the records that store the log directory that a broker has chosen for each reported replica. */
  private List<MetadataRecord> locations(MetadataImage image, BrokerRegistration broker, HeartbeatCommand command) {
    BoundedEntry changes = new BoundedEntry(maxEntryRecords);
    for (HeartbeatCommand.Location location : command.locations()) {
      if (broker.directoryIds().contains(location.directoryId())) {
        LeaderAndIsrUpdates.directoryAssigned(image, broker.brokerId(), location, changes);
      }
    }
    return changes.records();
  }

  /** A leader of release 0.4 would add a full replica to the ISR again after each removal. */
  private static List<MetadataRecord> fullDirectories(MetadataImage image, HeartbeatCommand command) {
    return image.level() < MetadataLevel.RELEASE_0_5 ? List.of()
        : image.fullDirectories().recordsOf(command.brokerId(), command.fullDirectories());
  }

  private static boolean isFenced(MetadataImage committed, BrokerRegistration broker) {
    return committed.broker(broker.brokerId()).map(BrokerRegistration::fenced).orElse(true);
  }
}
