package io.ottla.broker.replica;

import io.ottla.broker.log.ReplicaLog;
import io.ottla.broker.log.epoch.EpochEnd;
import io.ottla.broker.replica.ReplicaContext.HighWatermark;
import io.ottla.broker.replica.ReplicaRole.IdleReplica;
import io.ottla.broker.replica.port.ReplicaAlarms;
import io.ottla.common.metadata.remote.RemoteLog;
import org.jspecify.annotations.Nullable;

/**
 * The replication state machine of this broker's replica of one partition. It switches between roles as the metadata
 * changes. Not thread-safe: callers must hold the partition's lock.
 * <ul>
 * <li>Metadata with a lower leader epoch, or with the same leader epoch and a lower partition epoch, is ignored.
 * <li>Other metadata with the same leader epoch keeps the role and updates the ISR, the replicas and the minimum ISR
 * size.
 * <li>A higher leader epoch with this broker as leader creates a new {@link LeaderReplica}, even if this broker was
 * already the leader.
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
      continueRemoteLog(view);
      // Record the epoch before serving any request, because followers need its start offset.
      context.log().startEpoch(view.leaderEpoch());
      role = roles.leader(context, view, nowMs);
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
   * Makes a new leader's log a continuation of the remote log, so that no uploaded offset is used twice. Only an
   * unclean election, a quorum recovery or a restore can make a reset necessary.
   */
  private void continueRemoteLog(PartitionView view) {
    RemoteLog remote = view.remote();
    if (remote == null) {
      return;
    }
    if (context.log().logEndOffset() < remote.endOffset()
        || (view.remoteVerified() && roles.contradicts(context.log(), remote))) {
      if (remote.isEmpty()) {
        context.log().truncation().resetTo(remote.endOffset());
      } else {
        // Idempotency keys are scoped to the topic id, and a restored topic has a new id.
        boolean restored = context.log().logEndOffset() == 0 && !view.recovering() && !view.quorumRecovered();
        context.log().producers().resetWithoutProducers(remote.endOffset(), !restored);
      }
      context.highWatermark().limitTo(remote.endOffset());
    }
    context.highWatermark()
        .advanceTo(Math.max(context.log().logStartOffset(), Math.max(remote.startOffset(), view.uploadedEnd())));
  }

  /**
   * Returns the offset below which this replica may delete its local records, because the bucket has them. A follower
   * first compares its log with the leader's. Otherwise, it could delete the evidence that the two have diverged.
   */
  public long deletableEnd() {
    ReplicaRole current = role;
    return current instanceof LeaderReplica || (current instanceof FollowerReplica follower && follower.matchesLeader())
        ? Math.min(highWatermark(), current.view().uploadedEnd())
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
