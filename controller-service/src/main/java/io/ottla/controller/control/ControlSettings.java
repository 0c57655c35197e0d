package io.ottla.controller.control;

import io.ottla.common.security.User;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of the controller's metadata state machine.
 *
 * @param clusterId the cluster id, which a registering broker must match
 * @param clusterConfigs the cluster-wide settings that the first active controller writes to the log if they are
 *     missing
 * @param sessionTimeoutMs the time without a heartbeat after which a broker is fenced
 * @param quietMs the silence after which a broker has missed heartbeats; at least two heartbeat intervals
 * @param stallThresholdMs the gap between timer ticks above which this controller assumes that it was paused and
 *     extends all broker sessions
 * @param balanceIntervalMs the interval between preferred leader checks, or 0 to disable them
 * @param imbalancePercent the percentage of a broker's preferred partitions that other brokers may lead before the
 *     leaderships are moved back
 * @param balanceMinUnfencedMs how long a broker must have been unfenced before leaderships are moved back to it
 * @param balanceStableMs how long the brokers in service must be unchanged before replicas move to balance load
 * @param degradedAfterMs how long a broker must be an outlier before it is degraded
 * @param administrator the initial administrator of a new cluster, or null
 */
public record ControlSettings(String clusterId, SortedMap<String, String> clusterConfigs, long sessionTimeoutMs,
    long quietMs, long stallThresholdMs, long balanceIntervalMs, int imbalancePercent, long balanceMinUnfencedMs,
    long balanceStableMs, long degradedAfterMs, @Nullable User administrator) {
  public static final long DEGRADED_AFTER_MS = 3_000;

  public ControlSettings {
    clusterConfigs = Collections.unmodifiableSortedMap(new TreeMap<>(clusterConfigs));
    if (sessionTimeoutMs <= 0 || stallThresholdMs <= 0 || stallThresholdMs >= sessionTimeoutMs) {
      throw new IllegalArgumentException(
          "the stall threshold of " + stallThresholdMs + " ms must be positive and less than the session timeout "
              + "of " + sessionTimeoutMs + " ms");
    }
  }

  /** Returns the default settings for the given session timeout. */
  public static ControlSettings of(String clusterId, SortedMap<String, String> clusterConfigs, long sessionTimeoutMs) {
    return new ControlSettings(clusterId, clusterConfigs, sessionTimeoutMs, sessionTimeoutMs / 5,
        Math.max(1, sessionTimeoutMs / 6), 60_000,
        10, 30_000, 60_000, DEGRADED_AFTER_MS, null);
  }
}
