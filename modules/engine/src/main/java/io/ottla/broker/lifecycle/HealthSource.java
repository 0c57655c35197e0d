package io.ottla.broker.lifecycle;

import io.ottla.common.wire.broker.LatencyReport;
import java.util.List;
import java.util.Optional;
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

  /** Returns the replicas whose leaders lack their committed records, as {@code TOPIC:PARTITION}. */
  default List<String> divergedReplicas() {
    return List.of();
  }

  /** Reads the log directories to update {@link #keptLogs}. */
  default void refreshKeptLogs() {
  }

  /** Returns for how long the metadata image in a log directory has lacked a change, or 0. */
  default long imageOutdatedMs() {
    return 0;
  }

  default List<String> hungLogDirs() {
    return List.of();
  }

  /** Returns the sorted paths of the log directories that are full. */
  default List<String> fullLogDirs() {
    return List.of();
  }

  /** Returns why the controller considers this broker degraded, if it does. */
  default Optional<String> degradedReason() {
    return Optional.empty();
  }

  default Optional<LatencyReport> latency() {
    return Optional.empty();
  }

  /** Returns why the controller cannot reach this broker at its advertised internal address, if it cannot. */
  default Optional<String> addressProblem() {
    return Optional.empty();
  }

  /** See {@link BrokerSession#levelProblem}. */
  default Optional<String> levelProblem() {
    return Optional.empty();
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
