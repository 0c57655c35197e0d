package io.ottla.common.metadata.settings;

import java.util.Arrays;
import java.util.function.UnaryOperator;

/**
 * The settings in force for a topic, as what they mean: the only place where a setting's text becomes a number. Reading
 * cannot fail, since the metadata image puts no value in force that the catalogue does not accept.
 */
public final class TopicSettings {
  private final UnaryOperator<String> values;

  /** @param values the value in force by name, in its usual spelling */
  public TopicSettings(UnaryOperator<String> values) {
    this.values = values;
  }

  /** Whether old segments are removed by age and size. */
  public boolean deletes() {
    return cleans(TopicConfigs.DELETE);
  }

  /** Whether of each key the newest record stays; then every record needs one. */
  public boolean compacts() {
    return cleans(TopicConfigs.COMPACT);
  }

  private boolean cleans(String how) {
    return Arrays.asList(values.apply(TopicConfigs.CLEANUP_POLICY).split(",")).contains(how);
  }

  /** {@code producer}, {@code none}, {@code uncompressed}, or the name of a compression. */
  public String compressionType() {
    return values.apply(TopicConfigs.COMPRESSION_TYPE);
  }

  /** How long a tombstone stays. */
  public long deleteRetentionMs() {
    return number(TopicConfigs.DELETE_RETENTION_MS);
  }

  /** How long files that left the log stay. */
  public long fileDeleteDelayMs() {
    return number(TopicConfigs.FILE_DELETE_DELAY_MS);
  }

  /** New records after which they are forced, where acks do not wait for it. */
  public long flushMessages() {
    return number(TopicConfigs.FLUSH_MESSAGES);
  }

  /** Time after which new records are forced, where acks do not wait for it. */
  public long flushMs() {
    return number(TopicConfigs.FLUSH_MS);
  }

  /** Bytes between two index entries. */
  public int indexIntervalBytes() {
    return (int) number(TopicConfigs.INDEX_INTERVAL_BYTES);
  }

  /** Age at which a record must be cleaned. */
  public long maxCompactionLagMs() {
    return number(TopicConfigs.MAX_COMPACTION_LAG_MS);
  }

  /** Largest batch. */
  public int maxMessageBytes() {
    return (int) number(TopicConfigs.MAX_MESSAGE_BYTES);
  }

  /** How far a timestamp may lie in the future; up to {@link Long#MAX_VALUE}. */
  public long timestampAfterMaxMs() {
    return number(TopicConfigs.MESSAGE_TIMESTAMP_AFTER_MAX_MS);
  }

  /** How far a timestamp may lie in the past; up to {@link Long#MAX_VALUE}. */
  public long timestampBeforeMaxMs() {
    return number(TopicConfigs.MESSAGE_TIMESTAMP_BEFORE_MAX_MS);
  }

  /** Whether records get the leader's time in place of their own. */
  public boolean logAppendTime() {
    return values.apply(TopicConfigs.MESSAGE_TIMESTAMP_TYPE).equals(TopicConfigs.LOG_APPEND_TIME);
  }

  /** Part of a log that must be new before it is cleaned. */
  public double minCleanableDirtyRatio() {
    return Double.parseDouble(values.apply(TopicConfigs.MIN_CLEANABLE_DIRTY_RATIO));
  }

  /** Age below which a record is not cleaned. */
  public long minCompactionLagMs() {
    return number(TopicConfigs.MIN_COMPACTION_LAG_MS);
  }

  /** Least in-sync replicas, whatever the number of replicas. */
  public int minInsyncReplicas() {
    return (int) number(TopicConfigs.MIN_INSYNC_REPLICAS);
  }

  /** Size beyond which old segments go, -1 for none. */
  public long retentionBytes() {
    return number(TopicConfigs.RETENTION_BYTES);
  }

  /** Age at which segments go, -1 for none. */
  public long retentionMs() {
    return number(TopicConfigs.RETENTION_MS);
  }

  /** Size at which a segment is rolled. */
  public int segmentBytes() {
    return (int) number(TopicConfigs.SEGMENT_BYTES);
  }

  /** Size of an index at which a segment is rolled. */
  public int segmentIndexBytes() {
    return (int) number(TopicConfigs.SEGMENT_INDEX_BYTES);
  }

  /** How much earlier than its age a segment may be rolled. */
  public long segmentJitterMs() {
    return number(TopicConfigs.SEGMENT_JITTER_MS);
  }

  /** Time span at which a segment is rolled. */
  public long segmentMs() {
    return number(TopicConfigs.SEGMENT_MS);
  }

  /** Whether any replica may lead when no safe one is left. */
  public boolean uncleanLeaderElection() {
    return Boolean.parseBoolean(values.apply(TopicConfigs.UNCLEAN_LEADER_ELECTION_ENABLE));
  }

  /** Whether the last known leader may lead when no safe one is left; empty where the durability mode decides. */
  public String uncleanRecovery() {
    return values.apply(TopicConfigs.UNCLEAN_RECOVERY);
  }

  private long number(String name) {
    return Long.parseLong(values.apply(name));
  }
}
