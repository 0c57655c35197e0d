package io.ottla.broker.replica.port;

/** Told of what must not happen in correct operation. */
@FunctionalInterface
public interface ReplicaAlarms {
  enum Kind {
    /** A follower had to remove records below its high watermark: an unclean election, or a bug. */
    TRUNCATED_BELOW_HIGH_WATERMARK,
    /** A follower's offsets went back within one incarnation: it lost data without saying so. */
    FOLLOWER_WENT_BACK,
    /** A follower was told to truncate, and truncating changed nothing. */
    DIVERGENCE_WITHOUT_PROGRESS
  }

  void raise(Kind kind, String detail);
}
