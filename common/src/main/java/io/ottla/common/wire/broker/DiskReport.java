package io.ottla.common.wire.broker;

import java.util.List;
import java.util.UUID;

/**
 * A broker's disk usage and the sizes of its logs, which it adds to some of its heartbeats. The byte counts are sums
 * over the online log directories.
 *
 * @param capacityBytes the used and the usable space, which excludes reserved blocks as {@code df} does; 0 if the file
 *     system does not report its size
 * @param usedBytes the space that is used by logs and by any other files
 * @param logBytes the size of all logs
 * @param largestLogs the {@link #MAX_LOGS} largest logs that are not empty
 * @param otherLogBytes the mean size of the remaining logs
 * @param disks the usage of each file system, or an empty list if the broker has only one
 */
public record DiskReport(long capacityBytes, long usedBytes, long logBytes, List<LogSize> largestLogs,
    long otherLogBytes, List<Disk> disks) {
  public static final int MAX_LOGS = 2_000;

  public DiskReport {
    largestLogs = List.copyOf(largestLogs);
    disks = List.copyOf(disks);
  }

  /** Creates the report of a broker that has one file system. */
  public DiskReport(long capacityBytes, long usedBytes, long logBytes, List<LogSize> largestLogs, long otherLogBytes) {
    this(capacityBytes, usedBytes, logBytes, largestLogs, otherLogBytes, List.of());
  }

  /**
   * Returns whether a broker places new logs on a disk. The planner relies on this rule to keep each disk below its
   * limit.
   *
   * @param mostFreeBytes the largest free space among the broker's disks
   */
  public static boolean takesNewLogs(long freeBytes, long mostFreeBytes) {
    return freeBytes >= mostFreeBytes / 2;
  }

  /** Returns the bytes that a disk may hold, or {@link Long#MAX_VALUE} if its size is unknown. */
  public static long limit(long capacityBytes, int maxPercent) {
    return capacityBytes <= 0 ? Long.MAX_VALUE : (long) (capacityBytes / 100.0 * maxPercent);
  }

  /** The usage of one file system. */
  public record Disk(long capacityBytes, long usedBytes) {
    public long freeBytes() {
      return capacityBytes - usedBytes;
    }
  }

  /**
   * The size of one replica's log.
   *
   * @param disk the position of the log's file system in {@link DiskReport#disks}, or 0 if that list is empty
   */
  public record LogSize(UUID topicId, int partition, long bytes, int disk) {
    public LogSize(UUID topicId, int partition, long bytes) {
      this(topicId, partition, bytes, 0);
    }
  }
}
