package io.ottla.broker.replica;

/**
 * What a replica is in one leader epoch. Each role holds only what that role may know; a new epoch makes a new role.
 */
public sealed interface ReplicaRole permits LeaderReplica, FollowerReplica, ReplicaRole.IdleReplica {
  int leaderEpoch();

  /** The metadata it goes by. */
  PartitionView view();

  /** A replica of a partition that no broker leads: it neither fetches nor serves. */
  record IdleReplica(PartitionView view) implements ReplicaRole {
    @Override
    public int leaderEpoch() {
      return view.leaderEpoch();
    }
  }
}
