package io.ottla.broker.group.core;

import io.ottla.common.metadata.settings.ClusterConfigs;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The timeouts and size limits of consumer groups.
 *
 * @param sessionTimeoutMs after this time without a request, a member is fenced and its partitions are reassigned
 * @param memberTimeoutMs after this time without a request, a member is removed, unless its session is longer
 * @param offsetsRetentionMs how long the offsets of a group without members are kept
 * @param maxMembers the maximum number of members in one group
 * @param maxBytes the memory limit for the offsets of one group, and separately for its members; {@link GroupMemory}
 *     limits all groups together
 */
public record GroupSettings(long sessionTimeoutMs, long memberTimeoutMs, long offsetsRetentionMs, int maxMembers,
    long maxBytes) {
  /** Kafka's timeouts, and memory for about 75,000 offsets and 30,000 assigned partitions in a group. */
  public static final GroupSettings DEFAULT = new GroupSettings(45_000, 300_000, 7 * 24 * 3_600_000L, 1_000, 16 << 20);

  /** Returns a copy with the timeouts that the cluster's settings specify. */
  GroupSettings with(Map<String, String> cluster) {
    return new GroupSettings(millis(cluster.get(ClusterConfigs.GROUP_CONSUMER_SESSION_TIMEOUT_MS), 1, sessionTimeoutMs),
        millis(cluster.get(ClusterConfigs.CONSUMER_INSTANCE_TIMEOUT_MS), 1, memberTimeoutMs),
        millis(cluster.get(ClusterConfigs.OFFSETS_RETENTION_MINUTES), 60_000, offsetsRetentionMs), maxMembers,
        maxBytes);
  }

  private static long millis(@Nullable String value, long unitMs, long unsetMs) {
    return value == null ? unsetMs : Long.parseLong(value) * unitMs;
  }
}
