package io.ottla.broker.partition;

import io.ottla.broker.log.LogClosedException;
import io.ottla.broker.log.LogFailedException;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.producer.ProducerCursor;
import io.ottla.broker.partition.ReplicaSnapshot.Role;
import io.ottla.broker.partition.ReplicaState.Following;
import io.ottla.broker.partition.ReplicaState.Known;
import io.ottla.broker.partition.ReplicaState.Leading;
import io.ottla.broker.partition.ReplicaState.Stopped;
import io.ottla.broker.partition.ReplicaState.Unassigned;
import io.ottla.broker.replica.FollowerReplica;
import io.ottla.broker.replica.LeaderReplica;
import io.ottla.broker.replica.PartitionReplica;
import io.ottla.broker.replica.PartitionView;
import io.ottla.broker.replica.ReplicaInvariantException;
import io.ottla.broker.replica.ReplicaRole;
import io.ottla.broker.replica.Transition;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.process.NodeThreads;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This broker's replica of one partition. One lock guards its log and its role, which are changed by metadata updates,
 * appends, fetches and flushes. Its {@link ReplicaState} determines whether it serves requests, and can be read without
 * the lock. {@link LocalFollower}, {@link IsrChecks} and {@link ReplicaFlusher} do its replication work.
 *
 * <p>A disk can block the holder of the lock indefinitely, so two events take effect without it, regardless of the
 * role. When its log or log directory fails, the replica stops acknowledging appends and serving reads and fetches.
 * When a newer leader epoch is {@linkplain #metadataDeferred deferred}, it stops serving clients. A violated invariant
 * stops the process.
 */
public final class LocalReplica {
  private static final Logger LOG = LoggerFactory.getLogger(LocalReplica.class);
  private static final int NO_EPOCH = -1;

  private final TopicIdPartition id;
  private final String topic;
  private final LogDir dir;
  private final PartitionLog log;
  private final PartitionReplica core;
  private final PartitionContext context;
  private final ReplicaLock lock;
  private final Waiters waiters;
  private final LocalFollower following;
  private final IsrChecks isr;
  private final ReplicaFlusher flusher;
  /** Changed under the lock, except by a storage failure. Each change is atomic, so that none undoes that failure. */
  private final AtomicReference<ReplicaState> state = new AtomicReference<>(new Unassigned());
  private final AtomicInteger removalHolds = new AtomicInteger();
  /**
   * The highest leader epoch seen. Written under the lock before {@link #serves} is checked, so that {@link #goOffline}
   * never returns too low an epoch.
   */
  private volatile int newestLeaderEpoch = NO_EPOCH;
  private volatile int deferredLeaderEpoch = NO_EPOCH;
  /** Written under the lock. */
  private volatile CatchUp catchUp = CatchUp.NO_LEADER;

  /** The progress towards the first membership in the ISR since the process started, which readiness waits for. */
  private enum CatchUp {
    NO_LEADER,
    IN_PROGRESS,
    DONE
  }

  /** Creates a replica that has no role until {@link #apply} is called. */
  public LocalReplica(TopicIdPartition id, String topic, LogDir dir, PartitionLog log, PartitionReplica core,
      PartitionContext context) {
    this.id = id;
    this.topic = topic;
    this.dir = dir;
    this.log = log;
    this.core = core;
    this.context = context;
    this.waiters = new Waiters(core);
    this.lock = new ReplicaLock(dir.io(), waiters);
    this.following = new LocalFollower(this, context);
    this.isr = new IsrChecks(this, context);
    this.flusher = new ReplicaFlusher(this, log, dir, context);
  }

  // ---- metadata

  /**
   * Applies committed metadata. If this replica's leadership ends, its delayed requests are completed. An offline
   * replica ignores the metadata. If this method throws, the replica has no role until a later call succeeds.
   */
  public Transition apply(PartitionView view) {
    return apply(view, () -> core.apply(view, context.clock().millis()));
  }

  private Transition apply(PartitionView view, Supplier<Transition> change) {
    Transition transition;
    lock.lock();
    try {
      newestLeaderEpoch = Math.max(newestLeaderEpoch, view.state().leaderEpoch());
      if (!serves()) {
        return Transition.IGNORED;
      }
      catchUp = wasInSync() || isInSync(view) ? CatchUp.DONE
          : view.state().hasLeader() ? CatchUp.IN_PROGRESS : CatchUp.NO_LEADER;
      if (isInSync(view)) {
        following.onInSync();
      }
      transition = applyLocked(view, change);
    } catch (LogFailedException e) {
      failed(e);
      return Transition.IGNORED;
    } catch (LogClosedException e) {
      return Transition.IGNORED;
    } catch (RuntimeException e) {
      state.updateAndGet(ReplicaState::onMetadataFailed);
      waiters.abandon("this broker cannot apply the metadata of the partition");
      throw e;
    } finally {
      lock.unlock();
    }
    if (transition == Transition.BECAME_LEADER && context.flushBeforeAck()) {
      context.flusher().accept(this);
    }
    return transition;
  }

  private Transition applyLocked(PartitionView view, Supplier<Transition> change) {
    LeaderReplica before = core.leader();
    boolean led = before != null;
    int isrBefore = before == null ? 0 : before.view().state().isr().size();
    long endBefore = log.logEndOffset();
    Transition transition = change.get();
    state.updateAndGet(
        now -> transition == Transition.IGNORED ? now.onMetadataIgnored() : now.onMetadataApplied(core, view));
    if (log.logEndOffset() != endBefore) {
      LOG.warn("event=log_reset_to_remote_end partition={} topic={} leo={} was={}", id, topic, log.logEndOffset(),
          endBefore);
    }
    settle();
    switch (transition) {
      case IGNORED -> {
      }
      case UPDATED -> {
        if (led && view.state().isr().size() != isrBefore) {
          context.observer().isrChanged(isrBefore, view.state().isr().size());
        } else if (!led && !isInSync(view)) {
          following.releaseReaders();
        }
      }
      case BECAME_LEADER, BECAME_FOLLOWER, BECAME_IDLE -> {
        if (led) {
          waiters.abandon("the leadership ended before the records were acknowledged");
        } else {
          following.releaseReaders();
        }
        LOG.info(
            "event=role partition={} topic={} role={} leader={} leaderEpoch={} partitionEpoch={} isr={} leo={} hw={}",
            id, topic, transition, view.state().leader(), view.state().leaderEpoch(), view.state().partitionEpoch(),
            view.state().isr(), log.logEndOffset(), core.highWatermark());
      }
    }
    return transition;
  }

  /**
   * Records that a metadata update was deferred because the disk is stalled, so that clients are no longer served in an
   * older leader epoch, and ends the requests that wait in it. Takes no lock.
   */
  public void metadataDeferred(int leaderEpoch) {
    boolean newer = leaderEpoch > deferredLeaderEpoch;
    deferredLeaderEpoch = leaderEpoch;
    if (newer && isSuperseded()) {
      List<Runnable> completions = waiters.abandonWithoutLock();
      // A completion can need the lock, which a hung write may hold.
      completions.forEach(completion -> NodeThreads.startVirtual("ottla-stalled", completion));
    }
  }

  /** Returns whether deferred metadata has ended the leader epoch of this replica's role. Takes no lock. */
  boolean isSuperseded() {
    return deferredLeaderEpoch > newestLeaderEpoch;
  }

  // ---- leaders that wait for the bucket

  /** See {@link PartitionReplica#awaitingProducers}. Takes no lock. */
  public @Nullable PartitionView awaitingProducers() {
    ReplicaState now = state();
    return now.awaitsProducers() && dir.isOnline() ? now.view() : null;
  }

  /** See {@link PartitionReplica#stageRemoteProducers}. The failure rules of the log apply. */
  public ProducerCursor stageRemoteProducers(PartitionView awaited, ProducerCursor cursor, ByteBuffer page) {
    return lock.call(() -> serves() ? core.stageRemoteProducers(awaited, cursor, page) : cursor);
  }

  /** See {@link PartitionReplica#leadFromRemoteEnd}. If this method throws, the caller must retry. */
  public boolean leadFromRemoteEnd(PartitionView awaited, boolean staged) {
    return lock.call(() -> {
      PartitionView view = core.awaitingProducers();
      return view != null && view.state().leaderEpoch() >= Math.max(newestLeaderEpoch, deferredLeaderEpoch)
          && apply(view, () -> core.leadFromRemoteEnd(awaited, staged, context.clock().millis())
              ? Transition.BECAME_LEADER
              : Transition.IGNORED) == Transition.BECAME_LEADER;
    });
  }

  /**
   * Rejects clients until the remote log is verified or the leader epoch ends, so that the log can be reset to the end
   * of an adopted manifest. Returns false if the log has changed since the caller compared it with the manifest.
   */
  public boolean fenceForAdoption(int leaderEpoch, long logEndOffset) {
    return lock.call(() -> {
      LeaderReplica leader = currentLeader();
      boolean unchanged = leader != null && leader.leaderEpoch() == leaderEpoch && log.logEndOffset() == logEndOffset;
      if (unchanged) {
        state.updateAndGet(ReplicaState::onAdoptionStarted);
      }
      return unchanged;
    });
  }

  /**
   * Returns whether this leader of an unverified log rejects appends, which could take the offsets of uploaded records.
   * After its first append, a leader never resets its log, so further appends displace nothing more. Takes no lock.
   */
  public boolean awaitsAdoption() {
    return state() instanceof Leading leading && awaitsAdoption(leading);
  }

  private boolean awaitsAdoption(Leading leading) {
    return leading.view().awaitsAdoption() && log.logEndOffset() == leading.startOffset();
  }

  // ---- maintenance of the log

  /** Runs background maintenance on the log, and handles a full disk, a log failure or a concurrent close. */
  public void maintain(String work, Runnable action) {
    try {
      action.run();
    } catch (OttlaException e) {
      LOG.warn("event={}_put_off partition={} topic={} code={} reason=\"{}\"", work, id, topic, e.code(),
          e.getMessage());
    } catch (LogFailedException e) {
      failed(e);
    } catch (LogClosedException e) {
      // The replica was removed or the broker is stopping, so the work is no longer needed.
    }
  }

  /**
   * Changes the log under the lock, unless this replica is closed or offline.
   *
   * @param change receives the high watermark and returns whether it changed the log
   * @return the result of {@code change}, or false if it was not run
   */
  public boolean changeLog(LongPredicate change) {
    return lock.call(() -> {
      boolean changed = serves() && change.test(core.highWatermark());
      if (changed) {
        settle(); // notify the followers of the new log start offset
      }
      return changed;
    });
  }

  /** See {@link PartitionReplica#advanceRemovalHorizon}. A leader reports the new horizon to its followers. */
  public void advanceRemovalHorizon(long absenceMs) {
    lock.run(() -> {
      if (state() instanceof Known && dir.isOnline() && removalHolds.get() == 0
          && core.advanceRemovalHorizon(context.clock().millis(), absenceMs)) {
        waiters.wakeFetchesSoon();
      }
    });
  }

  /** Stops the removal horizon until the returned action has run. */
  Runnable holdRemovals() {
    lock.run(removalHolds::incrementAndGet);
    return removalHolds::decrementAndGet;
  }

  // ---- failure and shutdown

  /** Takes the replica or its whole directory offline, immediately and permanently. The caller may hold the lock. */
  void failed(LogFailedException e) {
    if (e.scope() == LogFailedException.Scope.REPLICA) {
      state.updateAndGet(ReplicaState::onStorageFailed);
    }
    context.logFailures().accept(this, e);
  }

  /**
   * Takes the replica offline after its log or log directory has failed. Never blocks.
   *
   * @return the highest leader epoch in which this replica may have reported its log to other brokers
   */
  public int goOffline() {
    state.updateAndGet(ReplicaState::onStorageFailed);
    return newestLeaderEpoch;
  }

  /** Completes the delayed requests of a replica that has gone offline, as if its leadership had ended. */
  public void abandonWaits() {
    lock.run(() -> abandon("the storage failed before the records were acknowledged; they may commit later"));
  }

  private void abandon(String reason) {
    waiters.abandon(reason);
    log.lastAppend().releaseUpTo(Long.MAX_VALUE);
  }

  /** Stops serving requests. Called when the replica is deleted or the broker stops. */
  public void close() {
    lock.run(() -> {
      state.updateAndGet(ReplicaState::onClosed);
      abandon("the partition was closed before the records were acknowledged");
    });
    context.observer().closed(topic);
  }

  // ---- status

  /** Returns the log start offset that clients see, which is below the local start if the bucket has records. */
  public long logStart() {
    long localStart = log.logStartOffset(); // read first: it advances only after the metadata that allows that
    PartitionView view = state().view();
    return view == null ? localStart : view.logStart(localStart);
  }

  /** Returns the committed state of the partition's log in the bucket, or null if it is not tiered. Takes no lock. */
  public @Nullable RemoteLog remote() {
    PartitionView view = state().view();
    return view == null ? null : view.remote();
  }

  /** See {@link PartitionView#downloading}. Such a replica serves no clients, and is not compacted. Takes no lock. */
  public boolean isDownloading() {
    PartitionView view = state().view();
    return view != null && view.downloading();
  }

  /** See {@link PartitionView#uploadedEnd}. Takes no lock. */
  public long uploadedEnd() {
    PartitionView view = state().view();
    return view == null ? 0 : view.uploadedEnd();
  }

  /** See {@link PartitionReplica#deletableEnd}. */
  public long deletableEnd() {
    return lock.call(() -> core.deletableEnd(context.clock().millis()));
  }

  /** Returns a consistent snapshot of the leader's offsets, or null if this replica is not the leader. */
  public @Nullable LeaderOffsets leaderOffsets() {
    return lock.<@Nullable LeaderOffsets>call(() -> {
      LeaderReplica leader = currentLeader();
      return leader == null ? null
          : new LeaderOffsets(leader.leaderEpoch(), log.logStartOffset(), core.highWatermark(),
              readableEnd(Isolation.READ_COMMITTED), leader.highestFollowerStart());
    });
  }

  public ReplicaSnapshot snapshot() {
    return lock.call(() -> {
      ReplicaRole role = core.role();
      Role reported = leader() != null ? Role.LEADER : follower() != null ? Role.FOLLOWER : Role.OFFLINE;
      return new ReplicaSnapshot(reported, role == null ? NO_EPOCH : role.leaderEpoch(), logStart(),
          core.highWatermark(), log.durableOffset(), log.logEndOffset());
    });
  }

  public TopicIdPartition id() {
    return id;
  }

  public String topic() {
    return topic;
  }

  public ReplicaLock lock() {
    return lock;
  }

  public PartitionLog log() {
    return log;
  }

  public LogDir dir() {
    return dir;
  }

  public LocalFollower following() {
    return following;
  }

  public IsrChecks isr() {
    return isr;
  }

  public ReplicaFlusher flusher() {
    return flusher;
  }

  PartitionContext context() {
    return context;
  }

  /** Returns the state, which does not reflect a failure of the log directory until {@link #goOffline} is called. */
  ReplicaState state() {
    return state.get();
  }

  /** Returns the replication state machine. The caller must hold the lock, except in a single-threaded simulation. */
  public PartitionReplica core() {
    return core;
  }

  /** Returns whether the applied metadata lists this replica in the ISR. Takes no lock. */
  public boolean isInIsr() {
    PartitionView view = state().view();
    return view != null && isInSync(view);
  }

  public int newestLeaderEpoch() {
    return newestLeaderEpoch;
  }

  /** Returns whether this replica has been in the ISR at any time since the process started. */
  public boolean wasInSync() {
    return catchUp == CatchUp.DONE;
  }

  /** Returns whether this replica copies a leader's log and has not been in the ISR since the process started. */
  public boolean isCatchingUp() {
    return catchUp == CatchUp.IN_PROGRESS && !following.isDiverged();
  }

  /** Returns the first offset that is not known to be committed. */
  public long highWatermark() {
    return lock.call(core::highWatermark);
  }

  /** Returns whether this replica is the leader and is in service. Takes no lock. */
  public boolean leads() {
    return state() instanceof Leading && dir.isOnline() && !isSuperseded();
  }

  /** Returns whether this replica is in service: it is neither closed nor offline, and its log directory is online. */
  public boolean serves() {
    return !(state() instanceof Stopped) && dir.isOnline();
  }

  // ---- under the lock

  /** Returns the leader role, or null if this replica does not lead or is out of service. */
  @Nullable
  LeaderReplica leader() {
    return state() instanceof Leading leading && dir.isOnline() ? leading.role() : null;
  }

  /** Returns the leader role, or null if this replica does not lead or unapplied metadata has a newer leader epoch. */
  @Nullable
  LeaderReplica currentLeader() {
    LeaderReplica leader = leader();
    return leader != null && isCurrent(leader) ? leader : null;
  }

  /** Returns the follower role, or null if this replica does not follow a leader or is out of service. */
  @Nullable
  FollowerReplica follower() {
    return state() instanceof Following now && dir.isOnline() ? now.role() : null;
  }

  /** Returns whether no deferred metadata has a newer leader epoch than this role. */
  boolean isCurrent(ReplicaRole role) {
    return role.leaderEpoch() >= deferredLeaderEpoch;
  }

  boolean isInSync(PartitionView view) {
    return view.state().isr().contains(context.session().brokerId());
  }

  /**
   * Returns the leader role or throws NOT_LEADER. After a process pause or a network partition, the broker must first
   * catch up with the metadata, even for requests that arrived during the pause.
   */
  LeaderReplica requireLeader() {
    return requireLeading().role();
  }

  /** Like {@link #requireLeader}, for an append. */
  LeaderReplica requireWritableLeader() {
    Leading leading = requireLeading();
    if (awaitsAdoption(leading)) {
      throw adopting();
    }
    return leading.role();
  }

  /** Reads the state only once, because a storage failure can change it although the caller holds the lock. */
  private Leading requireLeading() {
    if (context.session().outdated()) {
      throw new OttlaException(ErrorCode.NOT_LEADER,
          "broker " + context.session().brokerId() + " has outdated metadata and does not know the current leader "
              + "of " + id);
    }
    if (!(state() instanceof Leading leading && dir.isOnline() && isCurrent(leading.role()))) {
      throw notLeader();
    }
    if (leading.adopting() && !leading.role().view().remoteVerified()) {
      throw adopting();
    }
    Integer successor = leading.role().successor();
    if (successor != null) {
      throw ErrorCode.LEADER_NOT_AVAILABLE.exception("The leader of " + topic + "-" + id.partition() + " lacks "
          + "committed records, and transfers the leadership to broker " + successor + ". Retry the request. If that "
          + "broker is permanently lost, restart broker " + context.session().brokerId() + " to continue without the "
          + "records.");
    }
    if (leading.view().downloading()) {
      throw ErrorCode.LEADER_NOT_AVAILABLE.exception("The leader of " + topic + "-" + id.partition()
          + " is still downloading the restored records. `ottla storage status` shows the errors of the download.");
    }
    return leading;
  }

  private OttlaException notLeader() {
    if (awaitingProducers() != null) {
      return ErrorCode.LEADER_NOT_AVAILABLE.exception("The leader of " + topic + "-" + id.partition() + " must first "
          + "load the producer state from the bucket. Retry the request. If this error persists, "
          + "`ottla storage status` shows the cause.");
    }
    return new OttlaException(ErrorCode.NOT_LEADER, "broker " + context.session().brokerId() + " does not lead " + id);
  }

  private OttlaException adopting() {
    return ErrorCode.LEADER_NOT_AVAILABLE.exception("The leader of " + topic + "-" + id.partition()
        + " must first compare its log with the bucket, because of a quorum recovery. Retry the request. If this error "
        + "persists, `ottla storage status` shows the cause.");
  }

  /** Returns the error code for a follower that fetches in a leader epoch in which this replica is not the leader. */
  ErrorCode notLeading(int requestedEpoch) {
    ReplicaRole role = core.role();
    return role == null || role.leaderEpoch() < requestedEpoch ? ErrorCode.UNKNOWN_LEADER_EPOCH : ErrorCode.NOT_LEADER;
  }

  Waiters waiters() {
    return waiters;
  }

  /** Completes the delayed requests that are satisfied after a change to the log, the high watermark or the role. */
  void settle() {
    isr.onChange();
    dir.offsetsMoved();
    LeaderReplica leader = core.leader();
    waiters.settle(leader == null ? log.logStartOffset() : leader.sharedStart(), log.logEndOffset(),
        readableEnd(Isolation.READ_COMMITTED));
    releaseLastAppend();
  }

  /** Releases the cached append once neither the journal nor an in-sync follower needs it. */
  void releaseLastAppend() {
    long journaled = context.flushBeforeAck() ? log.durableOffset() : Long.MAX_VALUE;
    log.lastAppend().releaseUpTo(core.leader() == null ? journaled : Math.min(journaled, core.highWatermark()));
  }

  /** Returns the offset below which a consumer with this isolation level may read. */
  long readableEnd(Isolation isolation) {
    long highWatermark = core.highWatermark();
    return isolation.end(log.lastStableOffset(highWatermark), highWatermark);
  }

  /**
   * Runs an action under the lock, like {@link ReplicaLock#call}. A log failure takes this replica offline, and a
   * violated invariant stops the process. In both cases, and if the log is closed, it returns {@code otherwise}.
   */
  <T extends @Nullable Object> T guarded(T otherwise, Supplier<T> action) {
    return lock.call(() -> {
      try {
        return action.get();
      } catch (LogFailedException e) {
        failed(e);
      } catch (ReplicaInvariantException e) {
        context.fatal().accept(e);
      } catch (LogClosedException e) {
        // The replica went offline during the action.
      }
      return otherwise;
    });
  }
}
