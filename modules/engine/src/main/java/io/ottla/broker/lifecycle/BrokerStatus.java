package io.ottla.broker.lifecycle;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A snapshot of the broker's state for health checks and metrics.
 *
 * @param brokerEpoch the epoch of the registration, or -1 before the broker has registered
 * @param fenced whether the controller has fenced this broker or does not know it yet
 * @param leaseValid whether the broker has a lease (M20)
 * @param logsRecovered the number of logs recovered so far, out of the {@code logsFound} at start-up
 * @param metadataCommitIndex the highest metadata commit index known to this broker
 * @param replicasNeverInSync the number of replicas that have not been in their ISR since this process started
 * @param replicasCatchingUp the number of those replicas whose partition has a leader
 * @param leaders the number of partitions that this broker leads
 * @param replicasOffline the number of replicas whose log is unusable
 * @param logDirs whether each log directory is online, by path; empty before the directories are opened
 */
public record BrokerStatus(BrokerState state, long brokerEpoch, boolean fenced, boolean leaseValid, int logsRecovered,
    int logsFound, long appliedMetadataIndex, long metadataCommitIndex, int replicas, int replicasNeverInSync,
    int replicasCatchingUp, int leaders, int replicasOffline, SortedMap<String, Boolean> logDirs) {
  public BrokerStatus {
    logDirs = Collections.unmodifiableSortedMap(new TreeMap<>(logDirs));
  }

  /** Returns whether at least one log directory is online, or the directories have not been opened yet. */
  public boolean anyLogDirOnline() {
    return logDirs.isEmpty() || logDirs.containsValue(true);
  }

  public boolean allLogDirsOnline() {
    return !logDirs.containsValue(false);
  }
}
