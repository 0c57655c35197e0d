package io.ottla.common.metadata.settings;

import java.util.List;
import java.util.stream.Stream;

/** Defines the topic settings of tiered storage. */
public final class RemoteConfigs {
  public static final String STORAGE_ENABLE = "remote.storage.enable";
  public static final String BACKUP_ENABLE = "remote.backup.enable";
  public static final String COPY_DISABLE = "remote.log.copy.disable";
  public static final String DELETE_ON_DISABLE = "remote.log.delete.on.disable";
  public static final String ACCEPT_LOSS = "remote.recovery.accept.loss";
  public static final String FLUSH_MS = "remote.flush.ms";
  public static final String LOCAL_RETENTION_MS = "local.retention.ms";
  public static final String LOCAL_RETENTION_BYTES = "local.retention.bytes";

  /** The cluster setting that the controller copies to each eligible new topic. */
  public static final String DEFAULT_STORAGE_ENABLE = "log.remote.storage.enable";
  public static final String DEFAULT_BACKUP_ENABLE = "log.remote.backup.enable";

  /** The value of a local limit that stands for the limit of the whole log. */
  public static final long SAME_AS_RETENTION = -2;

  private static final long MAX = Long.MAX_VALUE;
  private static final String NO_LAG = "Ottla does not postpone uploads";

  private RemoteConfigs() {
  }

  /** Returns whether a change of the cluster-wide default applies to existing topics. */
  public static boolean isInherited(ConfigKey key) {
    return !key.name().equals(STORAGE_ENABLE);
  }

  static List<ConfigKey> all() {
    return Stream.of(
        ConfigKey.flag(STORAGE_ENABLE, DEFAULT_STORAGE_ENABLE,
            "Whether older records move to the bucket. Not for compacted topics. The cluster default is copied to new "
                + "topics, and does not change existing ones."),
        ConfigKey.flag(BACKUP_ENABLE, DEFAULT_BACKUP_ENABLE,
            "Whether the bucket holds a copy of a compacted topic, for a restore. Disabling deletes the copy."),
        ConfigKey.flag(COPY_DISABLE, COPY_DISABLE,
            "Whether the uploads of a tiered topic are suspended. Remote records stay readable."),
        ConfigKey.flag(DELETE_ON_DISABLE, DELETE_ON_DISABLE,
            "Whether `remote.storage.enable` may be disabled or reset, which deletes the remote records."),
        ConfigKey.flag(ACCEPT_LOSS, ACCEPT_LOSS,
            "Whether writes, unclean elections and the end of a quorum recovery proceed before the topic is compared "
                + "with the bucket, which can lose uploaded records, and whether a new leader starts without its "
                + "producer state if it cannot load that state. Each recovery resets this setting."),
        ConfigKey.number(FLUSH_MS, "log.remote.flush.ms", 3_600_000, 1, MAX, "milliseconds",
            "How long a stable record may wait for its upload or copy. A restore loses about this much."),
        ConfigKey.number(LOCAL_RETENTION_BYTES, "log.local.retention.bytes", SAME_AS_RETENTION, SAME_AS_RETENTION, MAX,
            "bytes; -1 for no limit, -2 for retention.bytes",
            "The size limit of a tiered partition on the local disk. Only uploaded segments are deleted."),
        ConfigKey.number(LOCAL_RETENTION_MS, "log.local.retention.ms", SAME_AS_RETENTION, SAME_AS_RETENTION, MAX,
            "milliseconds; -1 for no limit, -2 for retention.ms",
            "The retention time of a tiered partition on the local disk. Only uploaded segments are deleted."),
        ConfigKey.number("remote.copy.lag.bytes", "log.remote.copy.lag.bytes", -1, -1, MAX, "bytes",
            "The amount of newer data after which Kafka uploads a segment.").withoutEffect(NO_LAG),
        ConfigKey.number("remote.copy.lag.ms", "log.remote.copy.lag.ms", 0, -1, MAX, "milliseconds",
            "The age at which Kafka uploads a segment.").withoutEffect(NO_LAG))
        .toList();
  }
}
