package io.ottla.broker.replica;

import io.ottla.broker.log.ReplicaLog;
import io.ottla.broker.log.epoch.EpochEnd;
import io.ottla.broker.log.producer.ProducerCursor;
import io.ottla.broker.replica.ReplicaContext.HighWatermark;
import io.ottla.broker.replica.ReplicaRole.IdleReplica;
import io.ottla.broker.replica.port.ReplicaAlarms;
import io.ottla.common.metadata.remote.RemoteLog;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The replication state machine of this broker's replica of one partition. It switches between roles as the metadata
 * changes. Not thread-safe: callers must hold the partition's lock.
 * <ul>
 * <li>Metadata with a lower leader epoch, or with the same leader epoch and a lower partition epoch, is ignored.
 * <li>Other metadata with the same leader epoch keeps the role and updates the ISR, the replicas and the minimum ISR
 * size.
 * <li>A higher leader epoch with this broker as leader creates a new {@link LeaderReplica}, even if this broker was
 * already the leader. If the log lacks uploaded records, the replica is idle until {@link #leadFromRemoteEnd}.
 * <li>A higher leader epoch with another leader creates a {@link FollowerReplica}. The log is not truncated yet.
 * <li>A higher leader epoch without a leader, or without this broker among the replicas, creates an
 * {@link IdleReplica}.
 * </ul>
 */
public final class PartitionReplica {
  /** A factory for the roles. Mutation tests replace it to inject bugs. */
  interface Roles {
    LeaderReplica leader(ReplicaContext context, PartitionView view, long nowMs);

    FollowerReplica follower(ReplicaContext context, PartitionView view);

    /** Returns whether a log that reaches the remote end has another record than the bucket before that offset. */
    default boolean contradicts(ReplicaLog log, RemoteLog remote) {
      if (remote.isEmpty() || remote.lastEpoch() < 0 || log.logStartOffset() >= remote.endOffset()) {
        return false;
      }
      EpochEnd local = log.endOffsetForEpoch(remote.lastEpoch());
      return local.epoch() != remote.lastEpoch() || local.endOffset() < remote.endOffset();
    }
  }

  private static final Roles PRODUCTION = new Roles() {
    @Override
    public LeaderReplica leader(ReplicaContext context, PartitionView view, long nowMs) {
      return new LeaderReplica(context, view, nowMs);
    }

    @Override
    public FollowerReplica follower(ReplicaContext context, PartitionView view) {
      return new FollowerReplica(context, view);
    }
  };

  private final ReplicaContext context;
  private final Roles roles;
  private @Nullable ReplicaRole role;

  /**
   * @param highWatermark the checkpointed high watermark, which is capped at the log end offset
   */
  public PartitionReplica(int brokerId, ReplicaLog log, long highWatermark, ReplicationSettings settings,
      ReplicaAlarms alarms) {
    this(brokerId, log, highWatermark, settings, alarms, PRODUCTION);
  }

  PartitionReplica(int brokerId, ReplicaLog log, long highWatermark, ReplicationSettings settings, ReplicaAlarms alarms,
      Roles roles) {
    HighWatermark start = new HighWatermark(Math.max(highWatermark, log.logStartOffset()));
    start.limitTo(log.logEndOffset());
    this.context = new ReplicaContext(brokerId, log, start, settings, alarms, new ReplicaCopy());
    this.roles = roles;
  }

  /** Returns the current role, or null before any metadata has been applied. */
  public @Nullable ReplicaRole role() {
    return role;
  }

  public @Nullable LeaderReplica leader() {
    return role instanceof LeaderReplica leader ? leader : null;
  }

  public @Nullable FollowerReplica follower() {
    return role instanceof FollowerReplica follower ? follower : null;
  }

  public ReplicaLog log() {
    return context.log();
  }

  public ReplicaCopy copy() {
    return context.copy();
  }

  /** Returns the first offset that is not known to be committed. */
  public long highWatermark() {
    return context.highWatermark().value();
  }

  /** Applies committed metadata. On a role change, the caller must complete the old role's delayed operations. */
  public Transition apply(PartitionView view, long nowMs) {
    ReplicaRole current = role;
    if (current == null || view.leaderEpoch() > current.leaderEpoch()) {
      return begin(view, nowMs);
    }
    if (view.leaderEpoch() < current.leaderEpoch() || view.partitionEpoch() < current.view().partitionEpoch()) {
      return Transition.IGNORED;
    }
    if (awaitingProducers() != null && !needsProducers(view)) { // for example, tiering was disabled
      return begin(view, nowMs);
    }
    context.copy().onMetadata(view, context.brokerId());
    switch (current) {
      case LeaderReplica leader -> leader.update(view);
      case FollowerReplica follower -> follower.update(view);
      case IdleReplica _ -> role = new IdleReplica(view);
    }
    return Transition.UPDATED;
  }

  private Transition begin(PartitionView view, long nowMs) {
    context.copy().onMetadata(view, context.brokerId());
    if (view.leader() == context.brokerId()) {
      // Idempotency keys are scoped to the topic id, and a restored topic has a new id.
      boolean restored = context.log().logEndOffset() == 0 && !view.recovering() && !view.quorumRecovered();
      if (needsProducers(view) && !restored) {
        role = new IdleReplica(view);
      } else {
        lead(view, nowMs, end -> context.log().producers().resetWithoutProducers(end, false));
      }
      return Transition.BECAME_LEADER;
    }
    if (!view.state().hasLeader() || !view.isReplica(context.brokerId())) {
      role = new IdleReplica(view);
      return Transition.BECAME_IDLE;
    }
    role = roles.follower(context, view);
    return Transition.BECAME_FOLLOWER;
  }

  /**
   * Returns the metadata if this replica is elected, but needs the producer state at the remote end before it leads.
   * Its log is unchanged until then, so a restart or another election needs no record of the wait.
   */
  public @Nullable PartitionView awaitingProducers() {
    return role instanceof IdleReplica(PartitionView view) && view.leader() == context.brokerId() ? view : null;
  }

  private @Nullable PartitionView stillAwaiting(PartitionView awaited) {
    PartitionView view = awaitingProducers();
    return view != null && view.leaderEpoch() == awaited.leaderEpoch()
        && Objects.equals(view.remote(), awaited.remote()) ? view : null;
  }

  /**
   * Stages a page of the producer state at the remote end, unless the leader epoch or the remote end has changed.
   *
   * @param awaited the earlier result of {@link #awaitingProducers}
   * @return the cursor of the next page
   */
  public ProducerCursor stageRemoteProducers(PartitionView awaited, ProducerCursor cursor, ByteBuffer page) {
    return stillAwaiting(awaited) == null ? cursor : context.log().producers().stageProducers(cursor, page);
  }

  /**
   * Resets the log to the remote end and starts to lead, unless the leader epoch or the remote end has changed.
   *
   * @param awaited the earlier result of {@link #awaitingProducers}
   * @param staged true if all pages of the producer state are staged, and false if the state is lost
   * @return whether this call has made the replica the leader
   */
  public boolean leadFromRemoteEnd(PartitionView awaited, boolean staged, long nowMs) {
    PartitionView view = stillAwaiting(awaited);
    if (view == null) {
      return false;
    }
    ReplicaLog.Producers producers = context.log().producers();
    lead(view, nowMs, staged ? producers::resetWithStagedProducers : end -> producers.resetWithoutProducers(end, true));
    return true;
  }

  /** Only an unclean election, a quorum recovery or a restore can make a leader's log lack uploaded records. */
  private boolean needsReset(PartitionView view, RemoteLog remote) {
    return context.log().logEndOffset() < remote.endOffset()
        || (view.remoteVerified() && roles.contradicts(context.log(), remote));
  }

  private boolean needsProducers(PartitionView view) {
    RemoteLog remote = view.remote();
    return remote != null && !remote.isEmpty() && needsReset(view, remote);
  }

  /**
   * Makes the log a continuation of the remote log, so that no uploaded offset is used twice, and starts to lead.
   *
   * @param reset resets the log to the end of a remote log that has records
   */
  private void lead(PartitionView view, long nowMs, LongConsumer reset) {
    RemoteLog remote = view.remote();
    if (remote != null) {
      if (needsReset(view, remote)) {
        if (remote.isEmpty()) {
          context.log().truncation().resetTo(remote.endOffset());
        } else {
          reset.accept(remote.endOffset());
        }
        context.highWatermark().limitTo(remote.endOffset());
      }
      context.highWatermark()
          .advanceTo(Math.max(context.log().logStartOffset(), Math.max(remote.startOffset(), view.uploadedEnd())));
    }
    // Record the epoch before serving any request, because followers need its start offset.
    context.log().startEpoch(view.leaderEpoch());
    role = roles.leader(context, view, nowMs);
  }

  /**
   * Returns the offset below which this replica may delete its local records, because the bucket has them. A follower
   * first compares its log with the leader's. Otherwise, it could delete the evidence that the two have diverged.
   */
  public long deletableEnd(long nowMs) {
    if (role instanceof LeaderReplica leader) {
      return Math.min(Math.min(highWatermark(), leader.view().uploadedEnd()), leader.leasedOffset(nowMs));
    }
    return role instanceof FollowerReplica follower && follower.matchesLeader()
        ? Math.min(highWatermark(), follower.view().uploadedEnd())
        : 0;
  }

  /** See {@link LeaderReplica#advanceRemovalHorizon} and {@link FollowerReplica#advanceRemovalHorizon}. */
  public boolean advanceRemovalHorizon(long nowMs, long absenceMs) {
    return role instanceof LeaderReplica leader ? leader.advanceRemovalHorizon(nowMs, absenceMs)
        : role instanceof FollowerReplica follower && follower.advanceRemovalHorizon();
  }

  /** Returns the acknowledgement state of an append that was made in the given leader epoch. */
  public AckState ackState(int leaderEpoch, long endOffset, int acks) {
    LeaderReplica leader = leader();
    if (leader == null || leader.leaderEpoch() != leaderEpoch) {
      return AckState.LEADERSHIP_LOST;
    }
    return leader.ackState(endOffset, acks);
  }
}
