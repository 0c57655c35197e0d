package io.ottla.broker.replica;

/** The effect of a metadata change on a replica's role. */
public enum Transition {
  /** The metadata was ignored, for example because it is older than the replica's current state. */
  IGNORED,
  /** The leader epoch is unchanged, but the ISR, the replicas or the minimum ISR size may have changed. */
  UPDATED,
  /** A new leader epoch started with this broker as leader. */
  BECAME_LEADER,
  /** A new leader epoch started with another broker as leader. */
  BECAME_FOLLOWER,
  /** The partition has no leader, or this broker is no longer one of its replicas. */
  BECAME_IDLE
}
