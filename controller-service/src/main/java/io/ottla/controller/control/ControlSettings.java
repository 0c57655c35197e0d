package io.ottla.controller.control;

import io.ottla.common.security.User;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What the controls need to know from the node's settings.
 *
 * @param clusterId id of the cluster, which registering brokers must name
 * @param clusterConfigs cluster-wide settings the first active controller writes into the log where they are missing
 * @param sessionTimeoutMs a broker without contact for this long is fenced
 * @param stallThresholdMs a longer gap between two looks at the clock counts as a stall of this controller and extends
 *     all sessions
 * @param balanceIntervalMs time between two checks of preferred leaderships; 0 for never
 * @param imbalancePercent share of a broker's preferred leaderships that may be elsewhere before they are moved back
 * @param balanceMinUnfencedMs a broker unfenced for less than this gets no leadership back yet
 * @param administrator the user whom a new cluster begins with, or null
 */
public record ControlSettings(String clusterId, SortedMap<String, String> clusterConfigs, long sessionTimeoutMs,
    long stallThresholdMs, long balanceIntervalMs, int imbalancePercent, long balanceMinUnfencedMs,
    @Nullable User administrator) {
  /** Copies the settings and checks their relations. */
  public ControlSettings {
    clusterConfigs = Collections.unmodifiableSortedMap(new TreeMap<>(clusterConfigs));
    if (sessionTimeoutMs <= 0 || stallThresholdMs <= 0 || stallThresholdMs >= sessionTimeoutMs) {
      throw new IllegalArgumentException(
          "a stall of " + stallThresholdMs + " ms must be shorter than a session of " + sessionTimeoutMs + " ms");
    }
  }

  /** The defaults around a session timeout. */
  public static ControlSettings of(String clusterId, SortedMap<String, String> clusterConfigs, long sessionTimeoutMs) {
    return new ControlSettings(clusterId, clusterConfigs, sessionTimeoutMs, Math.max(1, sessionTimeoutMs / 6), 60_000,
        10, 30_000, null);
  }
}
