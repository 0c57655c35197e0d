package io.ottla.broker.replica.port;

/** Receives reports of replication anomalies that cannot occur in correct operation. */
@FunctionalInterface
public interface ReplicaAlarms {
  enum Kind {
    /** A follower had to truncate below its high watermark, as after an unclean election or a quorum recovery. */
    TRUNCATED_BELOW_HIGH_WATERMARK,
    /** A follower has committed records that its leader lacks, so it keeps its log and stops replicating. */
    REPLICA_DIVERGED,
    /** A leader has lost committed records, as on a restored disk, and transfers the leadership to a follower. */
    LEADER_LOST_RECORDS,
    /** A follower's offsets decreased although its log was not re-created, so the follower has silently lost data. */
    FOLLOWER_WENT_BACK,
    /** The leader reported a divergence, but truncating did not change the follower's log. */
    DIVERGENCE_WITHOUT_PROGRESS
  }

  void raise(Kind kind, String detail);
}
