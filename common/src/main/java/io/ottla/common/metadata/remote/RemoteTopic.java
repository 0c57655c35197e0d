package io.ottla.common.metadata.remote;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The state of a topic that keeps records in the bucket.
 *
 * @param generation the metadata index at which the use of the bucket was enabled, or of a later quorum recovery
 * @param initialGeneration the generation of the partitions that are missing from {@code logs}. It is lower than
 *     {@code generation} if a quorum recovery may have lost their commits.
 * @param origins the topics from which this topic was restored
 * @param logs the logs that have been committed, by partition
 * @param downloads the copies that restored partitions must still download, by partition
 */
public record RemoteTopic(Kind kind, long generation, long initialGeneration, List<RemoteOrigin> origins,
    TreePMap<Integer, RemoteLog> logs, TreePMap<Integer, RemoteLog> downloads) {
  /** A restore creates a topic and its remote logs in one metadata entry, which holds about this many partitions. */
  public static final int MAX_PARTITIONS = 4_000;

  public enum Kind {
    /** The bucket holds the older part of the log, and serves reads. */
    TIERED,
    /** The bucket holds a copy of a compacted log, which only a restore reads. */
    COPY
  }

  public RemoteTopic {
    origins = List.copyOf(origins);
  }

  public RemoteLog log(int partition) {
    RemoteLog log = logs.get(partition);
    return log == null ? RemoteLog.none(initialGeneration) : log;
  }

  /** Returns false if the bucket may hold a newer manifest than the metadata, because of a quorum recovery. */
  public boolean isVerified(int partition) {
    return log(partition).generation() == generation;
  }

  /** Returns the copy that a restored partition must download before it serves clients, or null. */
  public @Nullable RemoteLog download(int partition) {
    return downloads.get(partition);
  }

  RemoteTopic with(TreePMap<Integer, RemoteLog> newLogs, TreePMap<Integer, RemoteLog> newDownloads) {
    return new RemoteTopic(kind, generation, initialGeneration, origins, newLogs, newDownloads);
  }
}
