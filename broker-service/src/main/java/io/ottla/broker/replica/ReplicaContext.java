package io.ottla.broker.replica;

import io.ottla.broker.log.ReplicaLog;
import io.ottla.broker.replica.port.ReplicaAlarms;

/** What a replica keeps while its role changes. */
record ReplicaContext(int brokerId, ReplicaLog log, HighWatermark highWatermark, ReplicationSettings settings,
    ReplicaAlarms alarms) {
  /** First offset not known to be committed. Moves forward only, but for a truncation that cuts into it. */
  static final class HighWatermark {
    private long value;

    HighWatermark(long value) {
      this.value = value;
    }

    long value() {
      return value;
    }

    /** Moves forward; a smaller candidate changes nothing. */
    boolean advanceTo(long candidate) {
      if (candidate <= value) {
        return false;
      }
      value = candidate;
      return true;
    }

    /** Takes it back to the end of a log that lost records: after a crash, or an unclean election. */
    void limitTo(long logEndOffset) {
      value = Math.min(value, logEndOffset);
    }
  }
}
