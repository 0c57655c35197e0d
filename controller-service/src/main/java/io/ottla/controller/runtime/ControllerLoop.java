package io.ottla.controller.runtime;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.LostHistory;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.metadata.json.MetadataJson;
import io.ottla.common.wire.broker.DiskReport;
import io.ottla.controller.control.Cause;
import io.ottla.controller.control.ClusterControl;
import io.ottla.controller.control.Decision;
import io.ottla.controller.control.PeriodicChange;
import io.ottla.controller.control.balance.BalanceInput;
import io.ottla.controller.control.balance.BalancePlanner;
import io.ottla.controller.raft.EntryType;
import io.ottla.controller.raft.LogEntry;
import io.ottla.controller.raft.QuorumReport;
import io.ottla.controller.raft.RaftNotice;
import io.ottla.controller.raft.ReplicaKey;
import io.ottla.controller.raft.Role;
import io.ottla.controller.raft.VoterChange;
import io.ottla.controller.runtime.Controller.SnapshotPolicy;
import io.ottla.controller.runtime.Controller.WrittenSnapshot;
import io.ottla.controller.runtime.RaftDriver.RaftListener;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The controller's metadata state machine, which runs on the Raft thread and applies committed entries. While the
 * controller is active, it also converts commands and periodic tasks into log entries, and responds once those entries
 * are committed and applied. It shares its thread with the Raft core, so deciding on a change and appending it is one
 * atomic step.
 */
final class ControllerLoop implements RaftListener {
  private static final Logger LOG = LoggerFactory.getLogger(ControllerLoop.class);
  private static final byte[] NO_RECORDS = "[]".getBytes(StandardCharsets.UTF_8);
  private static final int APPLY_ENTRIES = 256;
  private static final int APPLY_BYTES = 1 << 20;
  private static final int MAX_PERIODIC_ENTRIES = 64;

  private final ClusterControl control;
  private final MetadataPublisher publisher;
  private final RuntimeObserver observer;
  private final UncleanElectionReporter elections;
  private final DecisionLog decisions = new DecisionLog();
  private final PendingWrites pending;
  private final PlannerLoop planner;
  private final LinearizableReads reads = new LinearizableReads();
  private final WaitingCommands waiting;
  private final RecentImages recent = new RecentImages();
  private final Demotions demotions = new Demotions();
  private final ControllerSnapshots snapshots;
  private final Map<Integer, Contact> contacts = new ConcurrentHashMap<>();
  private Role role = Role.FOLLOWER;
  private long commitIndex;
  private long activeTerm;
  private RaftNotice.@Nullable LeaderActivated activation;
  private volatile @Nullable ControllerStatus status;
  private volatile Consumer<ControllerStatus> statusFollower = _ -> {};

  private record Contact(long brokerEpoch, long arrivedMs) {}

  /**
   * @param maxLeaderWaitMs the maximum time that a command waits for a leader to be elected
   */
  ControllerLoop(ClusterControl control, MetadataPublisher publisher, SnapshotLoop files, PlannerLoop planner,
      SnapshotPolicy policy,
      RuntimeObserver observer, long maxLeaderWaitMs) {
    this.control = control;
    this.planner = planner;
    this.waiting = new WaitingCommands(maxLeaderWaitMs);
    this.publisher = publisher;
    this.snapshots = new ControllerSnapshots(control, publisher, files, policy, observer,
        work -> raftThread.post(work));
    this.observer = observer;
    this.elections = new UncleanElectionReporter(control, observer);
    this.pending = new PendingWrites(observer);
    this.commitIndex = control.committed().index();
    recent.reset(control.committed());
    demotions.reset(commitIndex);
  }

  /** Posts work to the Raft thread, so that this loop can process the results of other threads. */
  interface RaftThread {
    void post(Mailbox.Work work);
  }

  private RaftThread raftThread = _ -> {
    throw new IllegalStateException("not started");
  };

  /** Sets the handle for posting work to the Raft thread. Must be called before that thread starts. */
  void connect(RaftThread thread) {
    raftThread = thread;
  }

  /** Returns the most recent committed images. Thread-safe. */
  RecentImages recentImages() {
    return recent;
  }

  Demotions demotions() {
    return demotions;
  }

  /** A command that derives the records to append, and the response, from the metadata. Runs on the Raft thread. */
  @FunctionalInterface
  interface Call<R> {
    Decision<R> decide(ClusterControl control, long nowMs);
  }

  /** Records the arrival of a broker's heartbeat before the request is queued. Thread-safe. */
  void contact(int brokerId, long brokerEpoch, long arrivedMs) {
    contacts.put(brokerId, new Contact(brokerEpoch, arrivedMs));
  }

  /** Stores the sizes from a broker's heartbeat. Runs on the Raft thread. */
  void reportDisk(int brokerId, long brokerEpoch, DiskReport disk) {
    control.reportDisk(brokerId, brokerEpoch, disk);
  }

  /** Returns the latest status, or null before the first tick. Thread-safe. */
  @Nullable
  ControllerStatus status() {
    return status;
  }

  /** Registers a listener that receives each new status on the Raft thread. This method is thread-safe. */
  void onStatus(Consumer<ControllerStatus> follower) {
    statusFollower = follower;
  }

  /**
   * Handles a report that a broker's process appears to have exited. Heartbeats that have arrived are recorded first,
   * even if their requests are still queued. Runs on the Raft thread.
   */
  void brokerGone(RaftAccess raft, int brokerId, long brokerEpoch, long observedMs) {
    if (activeTerm == 0) {
      return;
    }
    recordContacts();
    if (control.brokerGone(brokerId, brokerEpoch, observedMs)) {
      LOG.info("event=broker_gone broker={} brokerEpoch={} observedMsAgo={}", brokerId, brokerEpoch,
          raft.nowMs() - observedMs);
      runPeriodicTasks(raft);
    }
  }

  /**
   * Executes a command, appends its records, and completes the future later. During a leader change, the command waits
   * briefly for the new leader. Runs on the Raft thread.
   */
  <R> void execute(RaftAccess raft, Call<R> call, CompletableFuture<R> future) {
    execute(raft, waiting.command(call, future, raft.nowMs()));
  }

  private <R> void execute(RaftAccess raft, WaitingCommands.Command<R> command) {
    if (activeTerm == 0) {
      if (isBetweenLeaders(raft.report())) {
        waiting.add(command, raft.nowMs());
      } else {
        command.reject();
      }
      return;
    }
    Call<R> call = command.call();
    CompletableFuture<R> future = command.future();
    Decision<R> decision;
    try {
      requireCompleteHistory();
      decision = call.decide(control, raft.nowMs());
    } catch (OttlaException rejection) {
      future.completeExceptionally(rejection);
      return;
    }
    if (!decision.hasRecords()) {
      pending.awaitSpeculative(decision.waitForIndex(), decision.result(), future);
      pending.applied(control.committed().index());
      return;
    }
    switch (append(raft, decision.records(), decision.cause())) {
      case RaftAccess.Proposed.Appended appended ->
          pending.awaitCommit(appended.proposalId(), decision.result(), future);
      case RaftAccess.Proposed.Rejected(RaftNotice.RejectionReason reason) when reason
          == RaftNotice.RejectionReason.TRANSFERRING ->
          waiting.add(command, raft.nowMs()); // a new leader will be known shortly, or this leader will resume
      case RaftAccess.Proposed.Rejected(RaftNotice.RejectionReason reason) ->
          future.completeExceptionally(switch (reason) {
            case BUSY ->
                new OttlaException(ErrorCode.BUSY, "too many metadata changes are in progress; retry the request");
            case TOO_LARGE ->
                new OttlaException(ErrorCode.INVALID_REQUEST, "the change is too large for one metadata log "
                    + "entry");
            case NOT_LEADER, TRANSFERRING, CHANGE_PENDING, ALREADY_VOTER, NOT_REMOVABLE, NOT_CAUGHT_UP,
                WOULD_LOSE_QUORUM ->
                notController();
          });
    }
    runPeriodicTasks(raft);
  }

  private void requireCompleteHistory() {
    LostHistory.problem(control.speculative()).ifPresent(problem -> {
      throw ErrorCode.WOULD_LOSE_DATA.exception(problem);
    });
  }

  private void logLostHistory() {
    LostHistory.problem(control.speculative())
        .ifPresent(problem -> LOG.error("event=metadata_history_lost reason=\"{}\"", problem));
  }

  /** Returns whether no leader is known, or this controller is the leader but is not active yet. */
  private static boolean isBetweenLeaders(QuorumReport quorum) {
    ReplicaKey leader = quorum.leader();
    return leader == null || leader.equals(quorum.self());
  }

  /** Retries the waiting commands, because a leader may now be known or their deadline may have passed. */
  private void executeWaiting(RaftAccess raft) {
    for (WaitingCommands.Command<?> command : waiting.takeAll()) {
      execute(raft, command);
    }
  }

  /** Adds or removes one voter. The future completes with the entry's index once the entry is committed and applied. */
  void changeVoters(RaftAccess raft, VoterChange change, CompletableFuture<Long> future) {
    if (activeTerm == 0) {
      future.completeExceptionally(notController());
      return;
    }
    try {
      requireCompleteHistory();
    } catch (OttlaException rejection) {
      future.completeExceptionally(rejection);
      return;
    }
    switch (raft.changeVoters(change)) {
      case RaftAccess.Proposed.Appended appended -> {
        control.appended(appended.index(), activeTerm, List.of(), raft.nowMs());
        LOG.info("event=voters_changing index={} change={}", appended.index(), change);
        pending.awaitCommit(appended.proposalId(), new Decision.Accepted<>(appended.index()), future);
      }
      case RaftAccess.Proposed.Rejected(RaftNotice.RejectionReason reason) ->
          future.completeExceptionally(VoterChanges.rejected(change, reason));
    }
  }

  /** Starts a linearizable read, which completes with the committed image as of some point after this call. */
  void read(RaftAccess raft, CompletableFuture<MetadataImage> future) {
    raft.readIndex(reads.begin(future));
  }

  /** Writes a snapshot of the applied state. If a write is already in progress, the future gets its result. */
  void snapshot(RaftAccess raft, CompletableFuture<WrittenSnapshot> future) {
    snapshots.write(raft, future);
  }

  private void snapshotLoaded(RaftAccess raft) {
    MetadataImage image = control.committed();
    recent.reset(image);
    demotions.reset(image.index());
    pending.applied(image.index());
    reads.applied(image);
    activateWhenApplied(raft);
  }

  static OttlaException notController() {
    return new OttlaException(ErrorCode.NOT_CONTROLLER, "this controller is not the active controller");
  }

  private RaftAccess.Proposed append(RaftAccess raft, List<MetadataRecord> records, Cause cause) {
    RaftAccess.Proposed outcome = raft.propose(activeTerm, MetadataJson.encode(records));
    if (outcome instanceof RaftAccess.Proposed.Appended appended) {
      control.appended(appended.index(), activeTerm, records, raft.nowMs());
      decisions.appended(appended.index(), activeTerm, cause);
      logLostHistory();
    }
    return outcome;
  }

  @Override
  public void onNotice(RaftAccess raft, RaftNotice notice) {
    switch (notice) {
      case RaftNotice.RoleChanged changed -> {
        roleChanged(changed);
        publishStatus(raft.report()); // brokers are searching for the new leader and should not wait for a tick
        executeWaiting(raft);
      }
      case RaftNotice.LeaderActivated activated -> {
        activation = activated;
        activateWhenApplied(raft);
      }
      case RaftNotice.CommitAdvanced advanced -> {
        commitIndex = advanced.commitIndex();
        apply(raft);
      }
      case RaftNotice.ProposalCommitted committed -> {
        ControllerStatus shown = status;
        if (shown != null && shown.quorum().votersPending()) {
          publishStatus(raft.report()); // the caller must not see its voter change as still pending
        }
        pending.committed(committed.proposalId(), committed.lastIndex());
        pending.applied(control.committed().index());
      }
      case RaftNotice.ProposalIndeterminate lost -> pending.indeterminate(lost.proposalId());
      case RaftNotice.ReadReady ready -> reads.ready(ready.readId(), ready.readIndex(), control.committed());
      case RaftNotice.ReadRejected rejected -> reads.rejected(rejected.readId());
      case RaftNotice.SnapshotInstalled installed -> {
        commitIndex = Math.max(commitIndex, installed.snapshot().id().lastIndex());
        snapshots.load(installed.snapshot(), this::snapshotLoaded);
      }
      case RaftNotice.PeersChanged changed -> {
        LOG.info("event=peers_changed voters={} observers={}", changed.voters().voters(), changed.observers());
        observer.peers(changed.voters(), changed.observers());
        publishStatus(raft.report()); // the caller of a voter change must see the new voters
      }
      case RaftNotice.SnapshotRejected rejected -> snapshots.rejected(raft, rejected);
      case RaftNotice.ConfirmedEntriesLost lost -> LOG.error(
          "event=confirmed_entries_lost peer={} confirmed={} missing_from={} the peer's disk lost flushed writes; the "
              + "entries are being resent; replace the disk (docs/guides/recovery.md)",
          lost.peer(), lost.confirmed(), lost.missing());
      case RaftNotice.ProposalAppended _,RaftNotice.ProposalRejected _ -> {
        // The code that makes a proposal handles these outcomes synchronously.
      }
    }
  }

  private void roleChanged(RaftNotice.RoleChanged changed) {
    String cause = changed.cause().name().toLowerCase(Locale.ROOT);
    LOG.info("event=role_changed role={} term={} leader={} cause={}", changed.role(), changed.term(), changed.leader(),
        cause);
    if (changed.role() != role) {
      observer.roleChanged(role, changed.role());
      role = changed.role();
    }
    if (activeTerm != 0 && (changed.role() != Role.LEADER || changed.term() != activeTerm)) {
      LOG.info("event=controller_resigned term={} cause={}", activeTerm, cause);
      control.resign();
      activeTerm = 0;
      pending.resigned();
    }
    activation = null;
  }

  /** Applies a bounded number of committed entries, so that a large backlog does not delay heartbeats. */
  private void apply(RaftAccess raft) {
    long applied = control.committed().index();
    if (applied < commitIndex && !snapshots.isLoading()) {
      for (LogEntry entry : raft.readCommitted(applied + 1, APPLY_ENTRIES, APPLY_BYTES)) {
        boolean data = entry.type() == EntryType.DATA;
        List<MetadataRecord> records = data ? MetadataJson.decode(entry.payload()) : List.of();
        MetadataDelta delta = control.applyCommitted(entry.index(), entry.term(), records);
        demotions.committed(delta);
        elections.committed(entry.index(), records);
        publisher.publish(new MetadataPublisher.Entry(entry.index(), entry.term(),
            data ? entry.payload() : NO_RECORDS));
        decisions.committed(delta);
        recent.add(control.committed(), entry.sizeInBytes());
        snapshots.applied(entry.sizeInBytes());
      }
      pending.applied(control.committed().index());
      reads.applied(control.committed());
      activateWhenApplied(raft);
    }
  }

  private void activateWhenApplied(RaftAccess raft) {
    RaftNotice.LeaderActivated due = activation;
    if (due != null && control.committed().index() >= due.index()) {
      activation = null;
      contacts.clear();
      control.activate(raft.nowMs());
      activeTerm = due.term();
      LOG.info("event=controller_activated term={} index={}", due.term(), due.index());
      logLostHistory();
      if (QuorumRecovery.inProgress(control.committed())) {
        LOG.warn("event=quorum_recovery_unfinished remedy=\"retention, compaction and balancing are paused; check "
            + "settings, users and ACLs, and then run `ottla quorum recover --finish`\"");
      }
      publishStatus(raft.report());
      runPeriodicTasks(raft);
      executeWaiting(raft);
    }
  }

  @Override
  public void onTick(RaftAccess raft) {
    runPeriodicTasks(raft);
    control.nextBalanceInput(raft.nowMs()).ifPresent(this::plan);
    snapshots.writeWhenDue(raft);
    publishStatus(raft.report());
    executeWaiting(raft);
  }

  @Override
  public boolean onIdle(RaftAccess raft) {
    apply(raft);
    return control.committed().index() < commitIndex && !snapshots.isLoading();
  }

  /**
   * Appends the changes that periodic tasks produce, such as fencing and partition leader elections. After this process
   * was paused, these tasks wait until a majority has confirmed this controller's leadership.
   */
  private void runPeriodicTasks(RaftAccess raft) {
    if (activeTerm == 0 || !raft.report().confirmed() || LostHistory.isMarked(control.speculative())) {
      return;
    }
    recordContacts();
    for (int done = 0; done < MAX_PERIODIC_ENTRIES; done++) {
      Optional<PeriodicChange> change = control.nextPeriodicTask(raft.nowMs());
      if (change.isEmpty()) {
        return;
      }
      List<MetadataRecord> records = change.get().records();
      RaftAccess.Proposed outcome = append(raft, records, change.get().cause());
      if (outcome instanceof RaftAccess.Proposed.Rejected(RaftNotice.RejectionReason reason)) {
        if (reason == RaftNotice.RejectionReason.TOO_LARGE) {
          throw new IllegalStateException("a periodic change of " + records.size() + " records is too large for "
              + "one entry");
        }
        return;
      }
    }
  }

  private void plan(BalanceInput input) {
    var _ = planner.submit(() -> BalancePlanner.plan(input)).whenComplete((plan, _) -> raftThread.post(raft -> {
      control.balancePlanned(input, plan, raft.nowMs());
      runPeriodicTasks(raft);
    }));
  }

  private void recordContacts() {
    contacts.forEach((brokerId, contact) -> {
      contacts.remove(brokerId, contact);
      control.contact(brokerId, contact.brokerEpoch(), contact.arrivedMs());
    });
  }

  private void publishStatus(QuorumReport report) {
    ControllerStatus now = new ControllerStatus(report, control.committed(), activeTerm != 0, control.balancePaused());
    status = now;
    statusFollower.accept(now);
  }

  /** Completes the futures of all waiting callers, because the node has stopped. */
  void abandon() {
    waiting.abandon();
    pending.abandon();
    reads.abandon();
    snapshots.abandon();
  }
}
