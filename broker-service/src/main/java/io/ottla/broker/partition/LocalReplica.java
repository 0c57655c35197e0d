package io.ottla.broker.partition;

import io.ottla.broker.log.LogFailedException;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.replica.FollowerAnswer;
import io.ottla.broker.replica.FollowerReplica;
import io.ottla.broker.replica.FollowerStep;
import io.ottla.broker.replica.IsrAnswer;
import io.ottla.broker.replica.IsrProposal;
import io.ottla.broker.replica.LeaderReplica;
import io.ottla.broker.replica.PartitionReplica;
import io.ottla.broker.replica.PartitionView;
import io.ottla.broker.replica.ReplicaInvariantException;
import io.ottla.broker.replica.ReplicaRole;
import io.ottla.broker.replica.Transition;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.process.NodeThreads;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This broker's replica of one partition: its log and its role under one lock, changed by metadata, leader, followers
 * and forces. The requests that wait for such a change are under the same lock, and answered after it is released.
 *
 * <p>A replica whose log or log directory failed serves nothing from that instant on, whatever the metadata says: no
 * ack, no read and no fetch leaves it. A broken invariant ends the process.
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
  private final ReentrantLock lock = new ReentrantLock();
  private final Waiters waiters;
  private final UnforcedAge unforced;
  private volatile boolean closed;
  private volatile boolean offline;
  private volatile boolean wasInSync;
  private volatile boolean hasLeader;
  /** Written under the lock, before it is asked whether this replica serves. */
  private volatile int newestLeaderEpoch = NO_EPOCH;
  private volatile int deferredLeaderEpoch = NO_EPOCH;
  /** Whether the last fetch response was rejected because the disk is full. Under the lock. */
  private boolean diskFull;
  /** Whether metadata could not be applied, so that the role may be wrong. Under the lock. */
  private boolean roleUnknown;
  /** Written under the lock. */
  private volatile boolean leads;
  /** How far the last follower was behind at the last look; 0 where this replica does not lead. */
  private volatile long followerLag;
  /**
   * Whether the last look found nothing that time could change, and nothing has happened since. Written under the lock.
   */
  private volatile boolean atRest;

  /** It has no role until {@link #apply} gives it one. */
  public LocalReplica(TopicIdPartition id, String topic, LogDir dir, PartitionLog log, PartitionReplica core,
      PartitionContext context) {
    this.id = id;
    this.topic = topic;
    this.dir = dir;
    this.log = log;
    this.core = core;
    this.context = context;
    this.waiters = new Waiters(core);
    this.unforced = new UnforcedAge(log);
  }

  // ---- metadata

  /**
   * Applies committed metadata; requests that waited on a leadership that is over are answered. An offline replica has
   * no role, nor has one at which this fails, until it succeeds.
   */
  public Transition apply(PartitionView view) {
    Transition transition;
    lock.lock();
    try {
      newestLeaderEpoch = Math.max(newestLeaderEpoch, view.state().leaderEpoch());
      if (!serves()) {
        return Transition.IGNORED;
      }
      wasInSync |= view.state().isr().contains(context.session().brokerId());
      hasLeader = view.state().hasLeader();
      roleUnknown = false;
      transition = applyLocked(view);
      leads = core.leader() != null;
    } catch (LogFailedException e) {
      failed(e);
      return Transition.IGNORED;
    } catch (RuntimeException e) {
      roleUnknown = true;
      leads = false;
      waiters.abandon("this broker cannot apply the metadata of the partition");
      throw e;
    } finally {
      unlock();
    }
    if (transition == Transition.BECAME_LEADER && context.forceBeforeAck()) {
      context.forces().accept(this);
    }
    return transition;
  }

  private Transition applyLocked(PartitionView view) {
    LeaderReplica before = core.leader();
    boolean led = before != null;
    int isrBefore = before == null ? 0 : before.view().state().isr().size();
    Transition transition = core.apply(view, context.clock().millis());
    settle();
    if (transition == Transition.UPDATED && led && view.state().isr().size() != isrBefore) {
      context.observer().isrChanged(isrBefore, view.state().isr().size());
    }
    boolean newRole = transition != Transition.IGNORED && transition != Transition.UPDATED;
    if (led && newRole) {
      waiters.abandon("the leadership ended before the acks");
    }
    if (newRole) {
      LOG.info(
          "event=role partition={} topic={} role={} leader={} leaderEpoch={} partitionEpoch={} isr={} leo={} hw={}",
          id, topic, transition, view.state().leader(), view.state().leaderEpoch(), view.state().partitionEpoch(),
          view.state().isr(), log.logEndOffset(), core.highWatermark());
    }
    return transition;
  }

  // ---- following a leader

  /** Where to fetch from that leader next; null when this replica does not follow it. */
  public FollowerReplica.@Nullable Position positionFor(int leaderId) {
    return locked(() -> {
      FollowerReplica follower = follower();
      return follower == null || follower.leader() != leaderId ? null : follower.position();
    });
  }

  /** Applies a leader's answer: appends, truncates, or begins anew. */
  public FollowerStep onAnswer(FollowerAnswer answer) {
    return guarded(FollowerStep.BACK_OFF, () -> {
      FollowerReplica follower = follower();
      try {
        FollowerStep step = follower == null ? FollowerStep.STALE : follower.onAnswer(answer);
        diskFull = false;
        return step;
      } catch (OttlaException e) {
        boolean full = e.code() == ErrorCode.STORAGE_FULL;
        if (!full || !diskFull) { // log only the first of the retries: the broker's own log may be on the same disk
          LOG.error("event=fetched_records_refused partition={} epoch={} offset={} code={} reason=\"{}\"", id,
              answer.leaderEpoch(), answer.fetchOffset(), e.code(), e.getMessage());
        }
        diskFull = full;
        return FollowerStep.BACK_OFF;
      } finally {
        dir.offsetsMoved();
      }
    });
  }

  // ---- ISR

  /** Proposes an ISR change if one is due. */
  public void checkIsr() {
    followerLag = 0;
    if (!leads || atRest) {
      return;
    }
    tryRun(() -> asLeader(leader -> {
      propose(leader);
      followerLag = leader.followerLag();
      atRest = leader.isAtRest();
    }));
  }

  void propose(LeaderReplica leader) {
    leader.propose(context.brokers(), context.clock().millis())
        .ifPresent(proposal -> context.isr().accept(this, proposal));
  }

  /** What the controllers said to a proposal. */
  public void onProposalAnswer(IsrProposal proposal, IsrAnswer answer) {
    runOrDefer(() -> asLeader(leader -> {
      leader.onProposalAnswer(proposal, answer);
      settle();
    }));
  }

  /** This process stood still: followers that could say nothing meanwhile are not late. */
  public void onOwnStall() {
    tryRun(() -> asLeader(leader -> leader.onOwnStall(context.clock().millis())));
  }

  // ---- forces and other work on the log

  /** Forces the log by itself, and answers what waited for it. */
  public void force() {
    afterForce(() -> {
      long durable = log.durableOffset();
      long begunNanos = System.nanoTime();
      if (log.force() > durable) {
        dir.offsetsMoved();
        forced(System.nanoTime() - begunNanos);
      }
    });
  }

  /** Notes how long a force of its directory took. */
  void forced(long nanos) {
    dir.forces().forced(nanos);
    context.observer().forced(dir.name(), nanos);
  }

  /** Answers what waited for appends that have become durable in another way. */
  void onDurable() {
    afterForce(dir::offsetsMoved);
  }

  PartitionContext context() {
    return context;
  }

  private void afterForce(Runnable force) {
    if (!serves()) {
      return;
    }
    try {
      force.run();
      asLeader(leader -> {
        leader.onForced();
        settle();
      });
    } catch (LogFailedException e) {
      failed(e);
    } catch (ReplicaInvariantException e) {
      context.fatal().accept(e);
    } catch (IllegalStateException e) {
      // The log was closed under a force that no request waits for any more.
      requireGone(e);
    }
  }

  /**
   * Asks for a force after an append if acks wait for it, or the topic wants it because of the number of its new
   * records.
   */
  public void forceIfDue() {
    if (context.forceBeforeAck() || log.hasMuchToForce()) {
      context.forces().accept(this);
    }
  }

  /** Asks for a force where acks do not wait for one, if the topic wants it because of the age of its new records. */
  public void forceIfOld() {
    if (!context.forceBeforeAck() && serves() && unforced.isOver(context.clock().millis())) {
      context.forces().accept(this);
    }
  }

  /**
   * Work on the log that no request waits for: there may be no room for it, the log may fail, or be closed meanwhile.
   */
  public void maintain(String work, Runnable action) {
    try {
      action.run();
    } catch (OttlaException e) {
      LOG.warn("event={}_put_off partition={} topic={} code={} reason=\"{}\"", work, id, topic, e.code(),
          e.getMessage());
    } catch (LogFailedException e) {
      failed(e);
    } catch (IllegalStateException e) {
      // The log was closed meanwhile: the topic is gone, or the broker stops.
      requireGone(e);
    }
  }

  /**
   * Changes the log in its turn among appends and truncations, unless this replica no longer serves.
   *
   * @param change is given the high watermark
   * @return what the change returned; false if there was none
   */
  public boolean changeLog(LongPredicate change) {
    return locked(() -> {
      boolean changed = serves() && change.test(core.highWatermark());
      if (changed) {
        settle(); // followers hear where the log begins now
      }
      return changed;
    });
  }

  // ---- the end

  /**
   * The log failed: the replica or its whole directory goes offline, at once and for good. May be called with the lock
   * held.
   */
  void failed(LogFailedException e) {
    if (e.scope() == LogFailedException.Scope.REPLICA) {
      offline = true;
    }
    context.logFailures().accept(this, e);
  }

  /** The log was closed under a thread that was using it, or failed meanwhile; anything else is a bug. */
  void requireGone(RuntimeException e) {
    if (serves()) {
      throw e;
    }
  }

  /**
   * The log or its directory failed: nothing is served from here on. Never blocks.
   *
   * @return the newest leader epoch under which this replica can have told others about its log
   */
  public int goOffline() {
    offline = true;
    return newestLeaderEpoch;
  }

  /** Answers the requests that wait on a replica that went offline, as by the end of a leadership. */
  public void abandonWaits() {
    locked(() -> waiters.abandon("the storage failed before the acks; the records may commit later"));
  }

  /** The topic is gone, or the broker stops: nothing is served any more. */
  public void close() {
    locked(() -> {
      closed = true;
      waiters.abandon("the partition was closed before the acks");
    });
    context.observer().closed(topic);
  }

  // ---- status

  /**
   * A consistent look at this replica.
   *
   * @param role LEADER, FOLLOWER or OFFLINE
   */
  public record Snapshot(String role, int leaderEpoch, long logStartOffset, long highWatermark, long durableOffset,
      long logEndOffset) {}

  /** How this replica stands now. */
  public Snapshot snapshot() {
    return locked(() -> {
      ReplicaRole role = core.role();
      String name = leader() != null ? "LEADER" : follower() != null ? "FOLLOWER" : "OFFLINE";
      return new Snapshot(name, role == null ? NO_EPOCH : role.leaderEpoch(), log.logStartOffset(),
          core.highWatermark(), log.durableOffset(), log.logEndOffset());
    });
  }

  /** The partition. */
  public TopicIdPartition id() {
    return id;
  }

  /** Name of the topic. */
  public String topic() {
    return topic;
  }

  /** The log. */
  public PartitionLog log() {
    return log;
  }

  /** Where the log is. */
  public LogDir dir() {
    return dir;
  }

  /** The core; to be used by the only thread there is. */
  public PartitionReplica core() {
    return core;
  }

  /** Whether this replica was in its ISR at some time since the process started. */
  public boolean wasInSync() {
    return wasInSync;
  }

  /** Whether there is a leader that this replica still has to catch up with since the process started. */
  public boolean isCatchingUp() {
    return !wasInSync && hasLeader;
  }

  /** First offset not known to be committed. */
  public long highWatermark() {
    return locked(core::highWatermark);
  }

  /** Whether this replica leads and serves. Takes no lock. */
  public boolean leads() {
    return leads && serves();
  }

  /**
   * By how many records the last of this leader's followers is behind, as of half a second ago; 0 where this replica
   * does not lead.
   */
  public long followerLag() {
    return followerLag;
  }

  /** Whether anything may leave this replica: it is neither closed nor offline, nor is its log directory. */
  public boolean serves() {
    return !closed && !offline && dir.isOnline();
  }

  // ---- under the lock

  @Nullable
  LeaderReplica leader() {
    return serves() && !roleUnknown ? core.leader() : null;
  }

  /** The leader role, unless deferred metadata has a newer leader epoch. */
  @Nullable
  LeaderReplica currentLeader() {
    LeaderReplica leader = leader();
    return leader == null || leader.leaderEpoch() < deferredLeaderEpoch ? null : leader;
  }

  private @Nullable FollowerReplica follower() {
    return serves() && !roleUnknown ? core.follower() : null;
  }

  /**
   * The leader role, or a refusal. A broker that stood still first hears who leads now, also for what was under way
   * meanwhile.
   */
  LeaderReplica requireLeader() {
    if (context.session().outdated()) {
      throw new OttlaException(ErrorCode.NOT_LEADER,
          "broker " + context.session().brokerId() + " has not heard yet who leads " + id + " now");
    }
    LeaderReplica leader = currentLeader();
    if (leader == null) {
      throw new OttlaException(ErrorCode.NOT_LEADER,
          "broker " + context.session().brokerId() + " does not lead " + id);
    }
    return leader;
  }

  /** What a follower is told that asks for another leadership than this replica has. */
  ErrorCode notLeading(int askedEpoch) {
    ReplicaRole role = core.role();
    return role == null || role.leaderEpoch() < askedEpoch ? ErrorCode.UNKNOWN_LEADER_EPOCH : ErrorCode.NOT_LEADER;
  }

  /** The requests that wait on this replica. */
  Waiters waiters() {
    return waiters;
  }

  /** A change may have ended the wait of some requests. */
  void settle() {
    atRest = false;
    dir.offsetsMoved();
    waiters.settle(log.logStartOffset(), log.logEndOffset());
  }

  private void asLeader(Consumer<LeaderReplica> action) {
    locked(() -> {
      LeaderReplica leader = leader();
      if (leader != null) {
        action.accept(leader);
      }
    });
  }

  void locked(Runnable action) {
    lock.lock();
    try {
      action.run();
    } finally {
      unlock();
    }
  }

  <T extends @Nullable Object> T locked(Supplier<T> action) {
    lock.lock();
    try {
      return action.get();
    } finally {
      unlock();
    }
  }

  /**
   * Runs the action under the lock, unless the lock's holder may be blocked by a stall of the log directory.
   *
   * @param stallMs how long a file operation must have been running to count as a stall
   * @return the result of {@code stalled} if the action did not run
   */
  public <T extends @Nullable Object> T unlessStalled(long stallMs, Supplier<T> action, Supplier<T> stalled) {
    if (!dir.io().lockUnlessStalled(lock, stallMs)) {
      return stalled.get();
    }
    try {
      return action.get();
    } finally {
      unlock();
    }
  }

  /**
   * Runs the action under the lock for a thread that also serves other log directories. Returns false if a stall
   * prevented that.
   */
  public boolean tryRun(Runnable action) {
    return unlessStalled(DirectoryIo.SHORT_STALL_MS, () -> {
      action.run();
      return true;
    }, () -> false);
  }

  /** Like {@link #tryRun}, but after a stall the action runs later on a thread of its own. */
  public void runOrDefer(Runnable action) {
    if (!tryRun(action)) {
      NodeThreads.startVirtual("ottla-stalled", () -> locked(action));
    }
  }

  /**
   * Records that metadata could not be applied during a stall. Clients are not served under an older leader epoch.
   * Takes no lock.
   */
  public void metadataDeferred(int leaderEpoch) {
    deferredLeaderEpoch = leaderEpoch;
  }

  /**
   * Like {@link #locked}, but a log that fails takes this replica offline, and a broken invariant ends the process:
   * then this is returned.
   */
  <T extends @Nullable Object> T guarded(T otherwise, Supplier<T> action) {
    return locked(() -> {
      try {
        return action.get();
      } catch (LogFailedException e) {
        failed(e);
      } catch (ReplicaInvariantException e) {
        context.fatal().accept(e);
      }
      return otherwise;
    });
  }

  /** Releases the lock, then answers the requests whose wait has ended. */
  private void unlock() {
    List<Runnable> answers = lock.getHoldCount() == 1 ? waiters.takeAnswers() : List.of();
    lock.unlock();
    answers.forEach(Runnable::run);
  }
}
