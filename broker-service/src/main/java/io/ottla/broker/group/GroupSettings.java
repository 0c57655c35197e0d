package io.ottla.broker.group;

/**
 * How long things are kept, and how many.
 *
 * @param sessionTimeoutMs after so much silence a member's partitions go to others
 * @param memberTimeoutMs after so much silence a member is removed
 * @param offsetsRetentionMs how long the offsets of a group without members are kept
 * @param maxMembers of one group
 * @param maxBytes memory for the offsets of one group, and as much again for its members; {@link GroupMemory} limits
 *     all groups together
 */
public record GroupSettings(long sessionTimeoutMs, long memberTimeoutMs, long offsetsRetentionMs, int maxMembers,
    long maxBytes) {
  /** Kafka's timeouts, and memory for about 75,000 offsets and 30,000 assigned partitions in a group. */
  public static final GroupSettings DEFAULT = new GroupSettings(45_000, 300_000, 7 * 24 * 3_600_000L, 1_000, 16 << 20);
}
