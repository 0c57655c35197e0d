package io.ottla.broker.replica;

import io.ottla.broker.log.ReplicaLog;
import io.ottla.broker.replica.port.ReplicaAlarms;

/** The state and dependencies of a replica that persist across role changes. */
record ReplicaContext(int brokerId, ReplicaLog log, HighWatermark highWatermark, ReplicationSettings settings,
    ReplicaAlarms alarms, ReplicaCopy copy) {
  /** The first offset that is not known to be committed. It only increases, unless the log is truncated below it. */
  static final class HighWatermark {
    private long value;

    HighWatermark(long value) {
      this.value = value;
    }

    long value() {
      return value;
    }

    /** Advances the high watermark if the candidate is higher, and returns whether it changed. */
    boolean advanceTo(long candidate) {
      if (candidate <= value) {
        return false;
      }
      value = candidate;
      return true;
    }

    /** Caps the high watermark at the end of a log that has lost records in a crash or an unclean election. */
    void limitTo(long logEndOffset) {
      value = Math.min(value, logEndOffset);
    }
  }
}
