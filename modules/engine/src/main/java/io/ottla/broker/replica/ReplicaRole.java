package io.ottla.broker.replica;

/**
 * The role of a replica in one leader epoch: leader, follower or idle. Each role holds only the state that is valid for
 * it, and each new epoch creates a new instance.
 */
public sealed interface ReplicaRole permits LeaderReplica, FollowerReplica, ReplicaRole.IdleReplica {
  int leaderEpoch();

  PartitionView view();

  /**
   * The role of a replica whose partition has no leader, or that is elected and cannot lead yet. The replica neither
   * fetches nor serves requests.
   */
  record IdleReplica(PartitionView view) implements ReplicaRole {
    @Override
    public int leaderEpoch() {
      return view.leaderEpoch();
    }
  }
}
