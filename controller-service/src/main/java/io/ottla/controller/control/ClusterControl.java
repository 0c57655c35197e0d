package io.ottla.controller.control;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.EntryId;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.metadata.LeaderRecoveryState;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.BrokerChange;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.MetadataRecord.PartitionChange;
import io.ottla.common.metadata.MetadataRecord.RegisterBroker;
import io.ottla.common.metadata.MetadataRecord.RemoveTopic;
import io.ottla.common.metadata.MetadataRecord.UnregisterBroker;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.random.RandomSource;
import io.ottla.common.registry.RegistryChange;
import io.ottla.common.registry.RegistryRules;
import io.ottla.common.time.TimeInterval;
import io.ottla.common.wire.RecoveryStatus;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AdminResponse;
import io.ottla.common.wire.admin.AlterClusterConfigsRequest;
import io.ottla.common.wire.admin.AlterQueueRequest;
import io.ottla.common.wire.admin.AlterResourceConfigsRequest;
import io.ottla.common.wire.admin.AlterSecurityRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest;
import io.ottla.common.wire.admin.AlterTopicSchemaRequest;
import io.ottla.common.wire.admin.BalanceRequest;
import io.ottla.common.wire.admin.CreateOffsetsTopicRequest;
import io.ottla.common.wire.admin.CreatePartitionsRequest;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.admin.CreateTransactionTopicRequest;
import io.ottla.common.wire.admin.DecommissionBrokerRequest;
import io.ottla.common.wire.admin.DeleteTopicRequest;
import io.ottla.common.wire.admin.ElectLeadersRequest;
import io.ottla.common.wire.admin.ElectLeadersResponse;
import io.ottla.common.wire.admin.EndSessionsRequest;
import io.ottla.common.wire.admin.MirrorRequest;
import io.ottla.common.wire.admin.RaiseReplicationFactorRequest;
import io.ottla.common.wire.admin.ReassignPartitionsRequest;
import io.ottla.common.wire.admin.ReassignPartitionsResponse;
import io.ottla.common.wire.admin.RegistryRequest;
import io.ottla.common.wire.admin.RemoteRequest;
import io.ottla.common.wire.admin.TopicBatch;
import io.ottla.common.wire.admin.UnregisterBrokerRequest;
import io.ottla.common.wire.admin.UpdateFeaturesRequest;
import io.ottla.common.wire.admin.UpdateFeaturesResponse.Node;
import io.ottla.common.wire.broker.AllocateProducerIdsRequest;
import io.ottla.common.wire.broker.AllocateProducerIdsResponse;
import io.ottla.common.wire.broker.DiskReport;
import io.ottla.common.wire.broker.LatencyReport;
import io.ottla.common.wire.broker.ReportLogsRequest;
import io.ottla.common.wire.broker.ReportLogsResponse;
import io.ottla.common.wire.broker.StoredCopy;
import io.ottla.controller.control.AlterPartitionCommand.ProposalResult;
import io.ottla.controller.control.HeartbeatCommand.Acknowledged;
import io.ottla.controller.control.RegisterBrokerCommand.Registered;
import io.ottla.controller.control.balance.BalanceInput;
import io.ottla.controller.control.balance.BalancePlan;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The controller's metadata state machine. On every controller, it applies committed entries. On the active controller,
 * it also validates each command against the <em>speculative</em> image (the committed image plus all appended but
 * uncommitted entries) and returns a {@link Decision}. The caller appends the decision's records as one entry and calls
 * {@link #appended} before it submits the next command. The caller responds once that entry and all entries that the
 * decision depends on are committed. Other components only see {@link #committed}.
 *
 * <p>This class has no durable state. Resigning discards the speculative image and the broker sessions, and the next
 * active controller derives all outstanding work from the image. All methods must be called from the same thread.
 */
public class ClusterControl {
  private final ControlSettings settings;
  private final BrokerControl brokers;
  private final RandomSource random;
  private final TopicControl topics;
  private final PartitionControl partitions;
  private final int maxEntryRecords;
  private MetadataImage committed = MetadataImage.EMPTY;
  private @Nullable ActiveState activeState;
  private long lastRemovalIndex;
  private long scannedThroughIndex;

  /** The state that exists only while this controller is active. */
  private static final class ActiveState {
    private final BrokerSessions sessions;
    private final PeriodicTasks periodicTasks;
    private final RecoveryControl recovery;
    private final ElectionDeadlines electionDeadlines = new ElectionDeadlines();
    private final Deque<MetadataDelta> uncommitted = new ArrayDeque<>();
    private MetadataImage speculative;
    private long lastRemovalIndex;

    private ActiveState(BrokerSessions sessions, PeriodicTasks periodicTasks, MetadataImage image,
        long lastRemovalIndex) {
      this.sessions = sessions;
      this.periodicTasks = periodicTasks;
      this.recovery = periodicTasks.recovery();
      this.speculative = image;
      this.lastRemovalIndex = lastRemovalIndex;
    }
  }

  public ClusterControl(ControlSettings settings, RandomSource random) {
    this(settings, random, BoundedEntry.MAX_RECORDS);
  }

  /** For tests, which need a custom limit on the number of records per log entry. */
  ClusterControl(ControlSettings settings, RandomSource random, int maxEntryRecords) {
    this.settings = settings;
    this.brokers = new BrokerControl(settings, maxEntryRecords);
    this.random = random;
    this.topics = new TopicControl(random);
    this.partitions = new PartitionControl(maxEntryRecords);
    this.maxEntryRecords = maxEntryRecords;
  }

  /** Returns the image of all committed entries applied so far. Only this image may be exposed to other components. */
  public MetadataImage committed() {
    return committed;
  }

  /** Returns the metadata including appended but uncommitted entries, or the committed image if not active. */
  public MetadataImage speculative() {
    ActiveState active = activeState;
    return active == null ? committed : active.speculative;
  }

  /**
   * Replaces the committed image with a snapshot's image, which must be ahead of all applied entries. Must not be
   * called on the active controller, because a leader already has every committed entry.
   */
  public void load(MetadataImage image) {
    if (activeState != null || image.index() <= committed.index()) {
      throw new IllegalStateException(image + " cannot replace " + committed + ", active=" + active());
    }
    committed = image;
  }

  public boolean active() {
    return activeState != null;
  }

  /**
   * Makes this controller active. Call once the first entry of its term is committed and applied.
   *
   * @param nowMs the monotonic time
   */
  public void activate(long nowMs) {
    BrokerSessions sessions = BrokerSessions.takeOver(settings, committed, nowMs);
    activeState =
        new ActiveState(sessions,
            new PeriodicTasks(settings, sessions, brokers, random, maxEntryRecords, committed, nowMs),
            committed,
            lastRemovalIndex());
  }

  /**
   * Returns the index of the latest committed entry that deleted a topic. After a snapshot was loaded, returns the
   * snapshot's index, because the skipped entries may have deleted topics.
   */
  private long lastRemovalIndex() {
    return scannedThroughIndex == committed.index() ? lastRemovalIndex : committed.index();
  }

  /** Makes this controller inactive and discards all uncommitted state. Does nothing if it is already inactive. */
  public void resign() {
    activeState = null;
  }

  public Decision<Registered> register(RegisterBrokerCommand command, long nowMs) {
    ActiveState active = requireActive();
    return brokers.register(active.speculative, active.sessions, command, nowMs);
  }

  /**
   * Renews a broker's session when its request arrives, before the request is queued behind other work.
   *
   * @param arrivedMs the monotonic time at which the request arrived
   */
  public void contact(int brokerId, long brokerEpoch, long arrivedMs) {
    ActiveState active = activeState;
    if (active != null) {
      active.sessions.contact(brokerId, brokerEpoch, arrivedMs);
    }
  }

  /**
   * @param arrivedMs the monotonic time at which the request arrived
   */
  public Decision<Acknowledged> heartbeat(HeartbeatCommand command, long arrivedMs) {
    ActiveState active = requireActive();
    boolean shutdownComplete = command.wantShutdown()
        && active.speculative.broker(command.brokerId()).map(BrokerRegistration::fenced).orElse(true);
    if (!shutdownComplete) {
      active.sessions.contact(command.brokerId(), command.brokerEpoch(), arrivedMs);
    }
    active.sessions.applied(command.brokerId(), command.brokerEpoch(), command.appliedMetadataIndex());
    if (command.clockMs() != null) {
      active.sessions.clock(command.brokerId(), command.brokerEpoch(), command.clockMs() - arrivedMs);
    }
    LatencyReport latency = command.latency();
    if (latency != null) {
      active.speculative.broker(command.brokerId()).filter(broker -> broker.brokerEpoch() == command.brokerEpoch())
          .ifPresent(broker -> active.periodicTasks.degradation().report(broker, latency, arrivedMs));
    }
    TimeInterval clocks = active.sessions.clocks(arrivedMs);
    Decision<Acknowledged> decision =
        brokers.heartbeat(active.speculative, committed, active.sessions, command, arrivedMs);
    if (decision.hasRecords() && !(command.lostReplicas().isEmpty() && command.offlineDirectoryIds().isEmpty())) {
      active.recovery.logsLost(command.brokerId());
    }
    boolean reportLogs = active.recovery.needsReport(active.speculative, command.brokerId());
    return decision.map(beat -> beat.with(clocks, reportLogs));
  }

  public Decision<ReportLogsResponse> reportLogs(ReportLogsRequest request) {
    ActiveState active = requireActive();
    return active.recovery.report(active.speculative, request);
  }

  public Decision<RecoveryStatus> recoveryStatus() {
    ActiveState active = requireActive();
    return Decision.accept(List.of(), active.recovery.status(active.speculative), active.speculative.index());
  }

  public Decision<RecoveryStatus> finishRecovery() {
    ActiveState active = requireActive();
    return active.recovery.finish(active.speculative);
  }

  /** Records that a broker has a committed entry which the log lacks. The caller must then append nothing more. */
  public Decision<Boolean> markLostHistory(int brokerId, EntryId missing) {
    return HistoryControl.mark(requireActive().speculative, brokerId, missing);
  }

  /** Rejects a starting broker whose copy of the metadata has changes that a quorum recovery has lost. */
  public Decision<Boolean> checkCopy(int brokerId, @Nullable StoredCopy copy, long nowMs) {
    ActiveState active = requireActive();
    long index = active.speculative.index();
    return active.recovery.newerCopies().check(active.speculative, brokerId, copy, nowMs)
        .map(message -> Decision.<Boolean>reject(ErrorCode.WOULD_LOSE_DATA, message, index))
        .orElseGet(() -> Decision.accept(List.of(), true, index));
  }

  /**
   * Handles a report that a broker's address refused connections, so its process has probably exited. Ends the broker's
   * session, so that the broker is fenced as after a timeout and a new process can register. A broker that is in fact
   * alive recovers with its next heartbeat. Does nothing on an inactive controller.
   *
   * <p>The report is ignored if it concerns a different broker epoch, or if a request from the broker has arrived since
   * {@code observedMs}. If heartbeats continued after an earlier report, a new report is also ignored until the broker
   * has missed two heartbeats.
   *
   * @param observedMs the monotonic time at which a connection was first refused
   * @return whether this call ended the session
   */
  public boolean brokerGone(int brokerId, long brokerEpoch, long observedMs) {
    ActiveState active = activeState;
    return active != null && active.speculative.broker(brokerId).map(broker -> !broker.fenced()).orElse(false)
        && active.sessions.processGone(brokerId, brokerEpoch, observedMs);
  }

  public Decision<List<ProposalResult>> alterPartitions(AlterPartitionCommand command) {
    return partitions.alter(requireActive().speculative, command)
        .because(Cause.of(Cause.Kind.ISR_CHANGE, command.brokerId()));
  }

  public Decision<AllocateProducerIdsResponse> allocateProducerIds(AllocateProducerIdsRequest request) {
    return ProducerIdControl.allocate(requireActive().speculative, request);
  }

  /** Validates an admin request against the metadata alone, and returns the records to append and the response. */
  @SuppressWarnings("unchecked") // each case returns the response type that its request declares
  public <R extends AdminResponse> Decision<R> administer(AdminRequest<R> request) {
    ActiveState active = requireActive();
    MetadataImage image = active.speculative;
    try {
      Migration.admit(image, request);
      return (Decision<R>) switch (request) {
        case CreateTopicRequest create -> topics.create(image, active.lastRemovalIndex, create);
        case CreateOffsetsTopicRequest _ -> topics.createInternal(image, InternalTopic.OFFSETS);
        case CreateTransactionTopicRequest _ -> topics.createInternal(image, InternalTopic.TRANSACTIONS);
        case AlterQueueRequest alter -> QueueControl.alter(image, alter, topics);
        case DeleteTopicRequest delete -> topics.delete(image, delete);
        case CreatePartitionsRequest create -> {
          MirrorControl.requireNotMirrored(image, create.topic(), "partitions cannot be added");
          yield topics.createPartitions(image, create);
        }
        case MirrorRequest mirror -> MirrorControl.decide(image, mirror, topics);
        case AlterTopicConfigsRequest alter -> TopicConfigControl.alter(image, alter);
        case RaiseReplicationFactorRequest raise -> MissingReplicas.raise(image, raise, diskBudget());
        case AlterTopicSchemaRequest alter -> TopicSchemaControl.alter(image, alter);
        case RegistryRequest<?> registry -> {
          RegistryChange<?> change = RegistryRules.decide(image, registry);
          yield Decision.accept(change.records(), change.response(), image.index());
        }
        case RemoteRequest<?> remote -> RemoteControl.decide(image, remote, topics, active.lastRemovalIndex);
        case AlterClusterConfigsRequest alter -> ClusterConfigControl.alter(image, alter, settings.clusterConfigs());
        case AlterResourceConfigsRequest alter -> ResourceConfigControl.alter(image, alter);
        case ElectLeadersRequest elect -> elect(elect, new LogSurvey(image, List.of()));
        case ReassignPartitionsRequest reassign -> {
          Decision<ReassignPartitionsResponse> decision =
              ReassignPartitions.decide(image, new BoundedEntry(maxEntryRecords), reassign, diskBudget());
          if (decision.hasRecords() && reassign.targets().stream().anyMatch(target -> target.replicas() == null)) {
            active.periodicTasks.balancer().operatorCancelled();
          }
          yield decision;
        }
        case BalanceRequest _ -> throw new IllegalArgumentException("a plan must be requested with balance()");
        case DecommissionBrokerRequest decommission -> Decommissioning.decide(image, decommission, diskBudget());
        case UnregisterBrokerRequest unregister -> Decommissioning.decide(image, unregister);
        case AlterSecurityRequest alter -> SecurityControl.alter(image, alter, random);
        case EndSessionsRequest end -> ConsoleSessionControl.signOut(image, end);
        case UpdateFeaturesRequest update -> FeatureControl.update(image, update);
      };
    } catch (OttlaException rejection) {
      return Decision.reject(rejection.code(), rejection.getMessage(), image.index());
    }
  }

  private DiskBudget diskBudget() {
    ActiveState active = requireActive();
    return active.periodicTasks.diskBudget(active.speculative);
  }

  /** Decides a request for unclean elections with the logs that the brokers have reported. */
  public Decision<ElectLeadersResponse> elect(ElectLeadersRequest request, LogSurvey survey) {
    ActiveState active = requireActive();
    try {
      return new ElectLeaders(active.speculative, new BoundedEntry(maxEntryRecords), active.recovery, request, survey)
          .decide();
    } catch (OttlaException rejection) {
      return Decision.reject(rejection.code(), rejection.getMessage(), active.speculative.index());
    }
  }

  /** Decides the elections in {@link LogSurvey#dueTopics}. The result is their number. */
  public Decision<Integer> electAutomatically(LogSurvey survey, long nowMs) {
    ActiveState active = requireActive();
    MetadataImage image = active.speculative;
    List<MetadataRecord> records =
        ElectLeaders.automatic(image, new BoundedEntry(maxEntryRecords), survey, active.electionDeadlines, nowMs);
    return Decision.accept(records, records.size(), image.index()).because(Cause.of(Cause.Kind.REPLICA_ELECTABLE));
  }

  /**
   * Decides the automatic {@link Migration}. The result is whether this decision migrates the cluster.
   *
   * @param voters the levels that each voter supports, including this controller
   */
  public Decision<Boolean> migrate(List<Node> voters) {
    return Migration.decide(requireActive().speculative, voters);
  }

  /** Decides the items of a {@link TopicBatch} as one entry. Each item sees the changes of the earlier ones. */
  public Decision<List<AdminResponse>> administerAll(List<AdminRequest<?>> requests) {
    ActiveState active = requireActive();
    try {
      requests.forEach(request -> Migration.admit(active.speculative, request));
      return topics.decideAll(active.speculative, active.lastRemovalIndex, requests);
    } catch (OttlaException rejection) {
      return Decision.reject(rejection.code(), rejection.getMessage(), active.speculative.index());
    }
  }

  /** Accepts a request for a plan. The caller computes the response on another thread. */
  public Decision<BalanceQuery> balance(BalanceRequest request, long nowMs) {
    ActiveState active = requireActive();
    Migration.admit(active.speculative, request);
    return active.periodicTasks.balancer().request(active.speculative, request, nowMs);
  }

  /** Stores the sizes from a broker's heartbeat, unless the broker is not active with this epoch. */
  public void reportDisk(int brokerId, long brokerEpoch, DiskReport disk) {
    ActiveState active = activeState;
    if (active != null && active.speculative.broker(brokerId)
        .filter(broker -> broker.active() && broker.brokerEpoch() == brokerEpoch).isPresent()) {
      active.periodicTasks.reportDisk(brokerId, disk);
    }
  }

  /**
   * Returns the input for automatic repair and balancing if a new plan is due. The caller computes the plan on another
   * thread, and must then call {@link #balancePlanned}.
   */
  public Optional<BalanceInput> nextBalanceInput(long nowMs) {
    ActiveState active = activeState;
    return active == null ? Optional.empty() : active.periodicTasks.balancer().nextInput(active.speculative, nowMs);
  }

  /** @param plan null if the planner has failed */
  public void balancePlanned(BalanceInput input, @Nullable BalancePlan plan, long nowMs) {
    ActiveState active = activeState;
    if (active != null) {
      active.periodicTasks.balancer().planned(input, plan, nowMs);
    }
  }

  /** Returns whether this controller is active, and moves no replicas because too many brokers are fenced. */
  public boolean balancePaused() {
    ActiveState active = activeState;
    return active != null && active.periodicTasks.balancer().isPaused();
  }

  /**
   * Returns the records of the next background task that is due. These tasks write missing cluster settings, fence
   * brokers whose sessions have expired, elect leaders, complete reassignments, decommission brokers, repair and
   * balance replicas, and restore preferred leaders. At every tick, call this method until it returns empty; each call
   * sees the effect of the previous one. After a large entry, it returns empty for a few milliseconds, so that the
   * thread can handle heartbeats.
   *
   * @param nowMs the monotonic time
   * @return the records to append as one entry, or empty if no task is due; if the records are not appended, the task
   *     remains due
   */
  public Optional<PeriodicChange> nextPeriodicTask(long nowMs) {
    ActiveState active = activeState;
    return active == null ? Optional.empty() : active.periodicTasks.next(active.speculative, nowMs);
  }

  /**
   * Applies a newly appended, still uncommitted entry to the {@link #speculative()} image. The entry may come from a
   * command or a periodic task, or be a Raft control entry without records.
   *
   * @param index the entry's index, which must be the next index because only this controller appends
   * @param nowMs the monotonic time
   */
  public void appended(long index, long term, List<MetadataRecord> records, long nowMs) {
    ActiveState active = requireActive();
    if (index != active.speculative.index() + 1) {
      throw new IllegalStateException("entry " + index + " was appended after " + active.speculative);
    }
    MetadataDelta delta = MetadataDelta.of(active.speculative, index, term, records);
    active.uncommitted.addLast(delta);
    active.speculative = delta.image();
    records.forEach(change -> updateSoftState(active, change, index, nowMs));
    trackShutdowns(active, delta);
    active.electionDeadlines.update(delta.image());
    active.periodicTasks.appended(delta, records, nowMs);
  }

  /** Applies a committed entry and returns its changes. Each entry must be applied exactly once, in index order. */
  public MetadataDelta applyCommitted(long index, long term, List<MetadataRecord> records) {
    if (index != committed.index() + 1) {
      throw new IllegalStateException("entry " + index + " cannot follow " + committed);
    }
    ActiveState active = activeState;
    MetadataDelta delta = active == null || active.uncommitted.isEmpty()
        ? MetadataDelta.of(committed, index, term, records)
        : ownEntry(active.uncommitted.removeFirst(), index, term);
    lastRemovalIndex = records.stream().anyMatch(RemoveTopic.class::isInstance) ? index : lastRemovalIndex();
    scannedThroughIndex = index;
    committed = delta.image();
    if (active != null && active.uncommitted.isEmpty()) {
      active.speculative = committed;
    }
    return delta;
  }

  private static MetadataDelta ownEntry(MetadataDelta delta, long index, long term) {
    if (delta.image().index() != index || delta.image().term() != term) {
      throw new IllegalStateException(
          "entry " + index + " of term " + term + " was committed where " + delta.image() + " was appended");
    }
    return delta;
  }

  public static boolean isUncleanElection(MetadataRecord change) {
    return change instanceof PartitionChange partition
        && partition.leaderRecoveryState() == LeaderRecoveryState.RECOVERING;
  }

  /**
   * Updates the in-memory broker sessions and task state for a record. This happens only after the append, so that a
   * failed append leaves that state unchanged.
   */
  private static void updateSoftState(ActiveState active, MetadataRecord change, long index, long nowMs) {
    if (change instanceof RegisterBroker register) {
      active.sessions.start(register.brokerId(), index, nowMs);
      if (register.endpoints().isEmpty()) {
        active.sessions.endSession(register.brokerId()); // a quorum recovery has registered it without a process
      }
    } else if (change instanceof UnregisterBroker unregister) {
      active.sessions.forget(unregister.brokerId());
    } else if (change instanceof RemoveTopic) {
      active.lastRemovalIndex = index;
    } else if (change instanceof ConfigRecord) {
      active.periodicTasks.electionsMayBeDue(); // the new setting may allow an unclean election
    } else if (change instanceof BrokerChange broker && broker.fenced() != null) {
      trackFencing(active, broker, broker.fenced(), nowMs);
    }
  }

  private static void trackFencing(ActiveState active, BrokerChange change, boolean fenced, long nowMs) {
    if (!fenced) {
      active.sessions.unfenced(change.brokerId(), nowMs);
      active.periodicTasks.electionsMayBeDue();
    } else if (active.speculative.broker(change.brokerId()).map(BrokerRegistration::inControlledShutdown)
        .orElse(false)) {
      active.sessions.endSession(change.brokerId());
    }
  }

  /**
   * For each broker in controlled shutdown, records whether this entry removed it from an ISR, and whether more of its
   * partitions may now be transferable.
   */
  private static void trackShutdowns(ActiveState active, MetadataDelta delta) {
    for (BrokerRegistration broker : delta.image().brokers().values()) {
      if (broker.inControlledShutdown() && !broker.fenced()) {
        trackShutdown(active.sessions, delta, broker.brokerId());
      }
    }
  }

  private static void trackShutdown(BrokerSessions sessions, MetadataDelta delta, int brokerId) {
    boolean mustBeSeen = delta.changedBrokers().contains(brokerId);
    boolean transferPossible = !delta.changedBrokers().isEmpty();
    for (Map.Entry<TopicIdPartition, PartitionState> changed : delta.changedPartitions().entrySet()) {
      boolean member = changed.getValue().isr().contains(brokerId);
      transferPossible |= member;
      mustBeSeen = mustBeSeen || (!member && wasMember(delta.before(), changed.getKey(), brokerId));
    }
    if (mustBeSeen) {
      sessions.shutdownMustBeSeen(brokerId, delta.image().index());
    }
    if (transferPossible) {
      sessions.markTransferPossible(brokerId);
    }
  }

  private static boolean wasMember(MetadataImage before, TopicIdPartition id, int brokerId) {
    return before.partition(id.topicId(), id.partition()).map(state -> state.isr().contains(brokerId)).orElse(false);
  }

  private ActiveState requireActive() {
    ActiveState active = activeState;
    if (active == null) {
      throw new OttlaException(ErrorCode.NOT_CONTROLLER, "This controller is not the active controller.");
    }
    return active;
  }
}
