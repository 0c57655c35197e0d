package io.ottla.broker.lifecycle;

import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/** Provides the broker state that health checks and metrics report. Implementations are thread-safe. */
public interface HealthSource {
  BrokerStatus status();

  /** Returns, by topic name, a description of the metadata that this broker cannot apply. The topics keep running. */
  default SortedMap<String, String> topicProblems() {
    return new TreeMap<>();
  }

  /** Returns by topic name the number of logs that a quorum recovery did not account for. Does no file I/O. */
  default SortedMap<String, Long> keptLogs() {
    return new TreeMap<>();
  }

  /** Reads the log directories to update {@link #keptLogs}. */
  default void refreshKeptLogs() {
  }

  /** Returns for how long the metadata image in a log directory has lacked a change, or 0. */
  default long imageOutdatedMs() {
    return 0;
  }

  ProducerCounts producers();

  default DirectoryUse use(String logDir) {
    return DirectoryUse.UNKNOWN;
  }

  /** Returns the maximum follower lag, in records, over all partitions that this broker leads. */
  default long followerLag() {
    return 0;
  }

  /** Returns the age of the oldest open transaction in the partitions that this broker leads, or 0 if none is open. */
  default long oldestTransactionAgeMs() {
    return 0;
  }

  default BrokerActivity activity() {
    return BrokerActivity.NONE;
  }

  /** Returns the time since the last iteration of the heartbeat loop, or empty if the loop has not started. */
  OptionalLong heartbeatAgeMs();
}
