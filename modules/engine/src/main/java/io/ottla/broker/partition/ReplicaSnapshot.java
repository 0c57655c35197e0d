package io.ottla.broker.partition;

/**
 * A consistent snapshot of a {@link LocalReplica}.
 *
 * @param logStartOffset see {@link LocalReplica#logStart}
 */
public record ReplicaSnapshot(Role role, int leaderEpoch, long logStartOffset, long highWatermark, long durableOffset,
    long logEndOffset) {
  /** The names are part of the status response. */
  public enum Role {
    LEADER,
    FOLLOWER,
    /** The replica neither leads nor follows, for any reason. */
    OFFLINE
  }
}
