package io.ottla.common.metadata.settings;

import java.util.Arrays;
import java.util.function.UnaryOperator;

/**
 * Typed access to a topic's effective settings, which are described in {@link TopicConfigs}. Only this class parses
 * their string values. Parsing cannot fail, because the metadata image never makes an invalid value effective.
 */
public final class TopicSettings {
  private final UnaryOperator<String> values;

  /**
   * @param values returns the effective value of the named setting, in canonical form
   */
  public TopicSettings(UnaryOperator<String> values) {
    this.values = values;
  }

  /** Returns whether old segments are deleted by age and size. */
  public boolean deletes() {
    return hasCleanupPolicy(TopicConfigs.DELETE);
  }

  /** Returns whether the topic is compacted, in which case every record must have a key. */
  public boolean compacts() {
    return hasCleanupPolicy(TopicConfigs.COMPACT);
  }

  private boolean hasCleanupPolicy(String policy) {
    return Arrays.asList(values.apply(TopicConfigs.CLEANUP_POLICY).split(",")).contains(policy);
  }

  /** Returns {@code producer}, {@code none}, {@code uncompressed}, or the name of a compression codec. */
  public String compressionType() {
    return values.apply(TopicConfigs.COMPRESSION_TYPE);
  }

  public long deleteRetentionMs() {
    return number(TopicConfigs.DELETE_RETENTION_MS);
  }

  public long fileDeleteDelayMs() {
    return number(TopicConfigs.FILE_DELETE_DELAY_MS);
  }

  /** Returns the number of unflushed records that triggers a flush, if acknowledgements do not wait for a flush. */
  public long flushMessages() {
    return number(TopicConfigs.FLUSH_MESSAGES);
  }

  /** Returns the maximum time before new records are flushed, if acknowledgements do not wait for a flush. */
  public long flushMs() {
    return number(TopicConfigs.FLUSH_MS);
  }

  /** Returns the maximum number of idempotency keys that one partition stores. */
  public int idempotencyMaxKeys() {
    return (int) number(TopicConfigs.IDEMPOTENCY_MAX_KEYS);
  }

  /** Returns how long after a request a retry with the same idempotency key is recognized. */
  public long idempotencyWindowMs() {
    return number(TopicConfigs.IDEMPOTENCY_WINDOW_MS);
  }

  public int indexIntervalBytes() {
    return (int) number(TopicConfigs.INDEX_INTERVAL_BYTES);
  }

  public KeyFormat keyFormat() {
    return values.apply(TopicConfigs.KEY_FORMAT).equals(KeyFormat.TEXT.value()) ? KeyFormat.TEXT : KeyFormat.JSON;
  }

  public long maxCompactionLagMs() {
    return number(TopicConfigs.MAX_COMPACTION_LAG_MS);
  }

  public int maxMessageBytes() {
    return (int) number(TopicConfigs.MAX_MESSAGE_BYTES);
  }

  /** Returns how far a record's timestamp may be in the future. The value can be {@link Long#MAX_VALUE}. */
  public long timestampAfterMaxMs() {
    return number(TopicConfigs.MESSAGE_TIMESTAMP_AFTER_MAX_MS);
  }

  /** Returns how far a record's timestamp may be in the past. The value can be {@link Long#MAX_VALUE}. */
  public long timestampBeforeMaxMs() {
    return number(TopicConfigs.MESSAGE_TIMESTAMP_BEFORE_MAX_MS);
  }

  /** Returns whether the leader replaces each record's timestamp with the append time. */
  public boolean logAppendTime() {
    return values.apply(TopicConfigs.MESSAGE_TIMESTAMP_TYPE).equals(TopicConfigs.LOG_APPEND_TIME);
  }

  public double minCleanableDirtyRatio() {
    return Double.parseDouble(values.apply(TopicConfigs.MIN_CLEANABLE_DIRTY_RATIO));
  }

  public long minCompactionLagMs() {
    return number(TopicConfigs.MIN_COMPACTION_LAG_MS);
  }

  /** Returns the configured min ISR, without capping it at the number of replicas. */
  public int minInsyncReplicas() {
    return (int) number(TopicConfigs.MIN_INSYNC_REPLICAS);
  }

  public boolean readOnly() {
    return Boolean.parseBoolean(values.apply(TopicConfigs.READ_ONLY));
  }

  public boolean remoteStorageEnabled() {
    return Boolean.parseBoolean(values.apply(RemoteConfigs.STORAGE_ENABLE));
  }

  /** Returns {@code remote.backup.enable}, which applies only to compacted topics that are not internal. */
  public boolean remoteBackupEnabled() {
    return Boolean.parseBoolean(values.apply(RemoteConfigs.BACKUP_ENABLE));
  }

  public boolean remoteCopyDisabled() {
    return Boolean.parseBoolean(values.apply(RemoteConfigs.COPY_DISABLE));
  }

  public boolean remoteLossAccepted() {
    return Boolean.parseBoolean(values.apply(RemoteConfigs.ACCEPT_LOSS));
  }

  public boolean remoteDeleteOnDisable() {
    return Boolean.parseBoolean(values.apply(RemoteConfigs.DELETE_ON_DISABLE));
  }

  /** Returns how long a stable record may wait for its upload. The value can be {@link Long#MAX_VALUE}. */
  public long remoteFlushMs() {
    return number(RemoteConfigs.FLUSH_MS);
  }

  /** Returns a tiered log's size limit on the local disk, at most {@link #retentionBytes}, or -1 for no limit. */
  public long localRetentionBytes() {
    return localLimit(number(RemoteConfigs.LOCAL_RETENTION_BYTES), retentionBytes());
  }

  /** Returns a tiered log's retention time on the local disk, at most {@link #retentionMs}, or -1 for no limit. */
  public long localRetentionMs() {
    return localLimit(number(RemoteConfigs.LOCAL_RETENTION_MS), retentionMs());
  }

  private static long localLimit(long local, long whole) {
    return local < 0 || (whole >= 0 && whole < local) ? whole : local;
  }

  /** Returns whether the controller may move replicas for another reason than the loss of a broker. */
  public boolean replicaBalanceEnabled() {
    return Boolean.parseBoolean(values.apply(TopicConfigs.REPLICA_BALANCE_ENABLE));
  }

  /** Returns the log size above which old segments are deleted, or -1 for no limit. */
  public long retentionBytes() {
    return number(TopicConfigs.RETENTION_BYTES);
  }

  /** Returns the age at which segments are deleted, or -1 for no limit. */
  public long retentionMs() {
    return number(TopicConfigs.RETENTION_MS);
  }

  /** Returns how much longer unsettled records are kept. */
  public long retentionQueueGraceMs() {
    return number(TopicConfigs.RETENTION_QUEUE_GRACE_MS);
  }

  public int segmentBytes() {
    return (int) number(TopicConfigs.SEGMENT_BYTES);
  }

  public int segmentIndexBytes() {
    return (int) number(TopicConfigs.SEGMENT_INDEX_BYTES);
  }

  public long segmentJitterMs() {
    return number(TopicConfigs.SEGMENT_JITTER_MS);
  }

  public long segmentMs() {
    return number(TopicConfigs.SEGMENT_MS);
  }

  /** Returns whether any replica can be elected leader when no replica is known to hold all committed records. */
  public boolean uncleanLeaderElection() {
    return Boolean.parseBoolean(values.apply(TopicConfigs.UNCLEAN_LEADER_ELECTION_ENABLE));
  }

  /**
   * Returns the policy for electing the last known leader when no replica is known to hold all committed records. An
   * empty string means that the durability mode determines the policy.
   */
  public String uncleanRecovery() {
    return values.apply(TopicConfigs.UNCLEAN_RECOVERY);
  }

  private long number(String name) {
    return Long.parseLong(values.apply(name));
  }
}
