package io.ottla.broker.partition;

/** The replicas that may serve a consumer's read. */
public enum ReplicaChoice {
  /** Only the leader, so the consumer sees every acknowledged record. */
  LEADER,
  /** Also this broker's follower, if it is in sync. Its high watermark can be slightly lower than the leader's. */
  NEAREST
}
