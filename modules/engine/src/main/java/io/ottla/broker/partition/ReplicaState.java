package io.ottla.broker.partition;

import io.ottla.broker.replica.FollowerReplica;
import io.ottla.broker.replica.LeaderReplica;
import io.ottla.broker.replica.PartitionReplica;
import io.ottla.broker.replica.PartitionView;
import org.jspecify.annotations.Nullable;

/**
 * The state machine that determines whether a {@link LocalReplica} serves requests, and why not. States are immutable,
 * so any thread may read them, but the role that a state holds is guarded by the replica's lock.
 *
 * <pre>
 * event                 Known           RoleUnknown       Offline    Closed
 * metadata applied      the new role    the new role      Offline    Closed
 * metadata ignored      unchanged       the last role     Offline    Closed
 * metadata failed       RoleUnknown     RoleUnknown       Offline    Closed
 * storage failed        Offline         Offline           Offline    Closed
 * closed                Closed          Closed            Closed     Closed
 * </pre>
 */
sealed interface ReplicaState {
  /** Returns the last metadata that was applied, or null if there is none. */
  @Nullable
  PartitionView view();

  /** The states whose role matches the last metadata update. */
  sealed interface Known extends ReplicaState {}

  /** No metadata has been applied yet. */
  record Unassigned() implements Known {
    @Override
    public @Nullable PartitionView view() {
      return null;
    }
  }

  /**
   * The replica serves clients and followers.
   *
   * @param startOffset the log end offset at the start of this leadership
   * @param adopting see {@link LocalReplica#fenceForAdoption}
   */
  record Leading(LeaderReplica role, PartitionView view, long startOffset, boolean adopting) implements Known {}

  /** The replica fetches from its leader. While it is in sync, it may also serve consumers. */
  record Following(FollowerReplica role, PartitionView view) implements Known {}

  /** The replica is elected, but must load the producer state from the bucket before it leads. */
  record AwaitingProducers(PartitionView view) implements Known {}

  /** The partition has no leader, or this broker is not one of its replicas. */
  record Idle(PartitionView view) implements Known {}

  /**
   * The last metadata update failed, for example on a full disk. The replica serves nothing until a retry succeeds.
   *
   * @param last the role that the replica had, which may be outdated
   */
  record RoleUnknown(Known last) implements ReplicaState {
    @Override
    public @Nullable PartitionView view() {
      return last.view();
    }
  }

  /** The final states. A log that becomes usable again gets a new {@link LocalReplica}. */
  sealed interface Stopped extends ReplicaState {}

  /** The log or its directory has failed, or the log awaits its deletion in a hung directory. */
  record Offline(@Nullable PartitionView view) implements Stopped {}

  /** The replica was deleted, or the broker is stopping. */
  record Closed(@Nullable PartitionView view) implements Stopped {}

  /** Returns the state after the core has applied this metadata. The caller must hold the replica's lock. */
  default ReplicaState onMetadataApplied(PartitionReplica core, PartitionView applied) {
    return switch (this) {
      case Known last -> roleOf(core, applied, last);
      case RoleUnknown(Known last) -> roleOf(core, applied, last);
      case Offline _ -> new Offline(applied); // the storage has failed during the update
      case Closed _ -> this;
    };
  }

  private static Known roleOf(PartitionReplica core, PartitionView view, Known last) {
    LeaderReplica leader = core.leader();
    if (leader != null) {
      return last instanceof Leading before && before.role().equals(leader)
          ? new Leading(leader, view, before.startOffset(), before.adopting())
          : new Leading(leader, view, core.log().logEndOffset(), false);
    }
    FollowerReplica follower = core.follower();
    if (follower != null) {
      return new Following(follower, view);
    }
    return core.awaitingProducers() != null ? new AwaitingProducers(view) : new Idle(view);
  }

  default ReplicaState onMetadataIgnored() {
    return this instanceof RoleUnknown(Known last) ? last : this;
  }

  default ReplicaState onMetadataFailed() {
    return this instanceof Known last ? new RoleUnknown(last) : this;
  }

  default ReplicaState onAdoptionStarted() {
    return this instanceof Leading now ? new Leading(now.role(), now.view(), now.startOffset(), true) : this;
  }

  default ReplicaState onStorageFailed() {
    return this instanceof Stopped ? this : new Offline(view());
  }

  default ReplicaState onClosed() {
    return new Closed(view());
  }

  /** Returns whether the producer state must be loaded. After a failed attempt to lead, the load is retried. */
  default boolean awaitsProducers() {
    return this instanceof AwaitingProducers || this instanceof RoleUnknown(AwaitingProducers _);
  }
}
