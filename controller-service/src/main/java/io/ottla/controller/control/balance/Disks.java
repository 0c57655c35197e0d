package io.ottla.controller.control.balance;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.wire.broker.DiskReport;
import io.ottla.common.wire.broker.DiskReport.Disk;
import io.ottla.controller.control.balance.Placement.Partition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The planner's model of the separate disks of one broker. The broker chooses the disk for a new log, so the replicas
 * that it has yet to create must together fit on each disk that it might choose. For a broker with one disk, this model
 * is empty and restricts nothing.
 */
final class Disks {
  private final int brokerId;
  private final List<Usage> disks = new ArrayList<>();
  private final Map<TopicIdPartition, Usage> locations = new HashMap<>();
  /** The size of the added replicas whose disk is not known yet. */
  private long incomingBytes;
  private long initialIncomingBytes;

  private static final class Usage {
    private final long limit;
    private final boolean takesNewLogs;
    private long bytes;
    /** The usage before the plan, including the replicas that are being removed. */
    private long initialBytes;

    Usage(Disk disk, int maxPercent, long mostFreeBytes) {
      this.limit = DiskReport.limit(disk.capacityBytes(), maxPercent);
      this.takesNewLogs = DiskReport.takesNewLogs(disk.freeBytes(), mostFreeBytes);
      this.bytes = disk.usedBytes();
    }
  }

  Disks(int brokerId, @Nullable DiskReport report, int maxPercent) {
    this.brokerId = brokerId;
    if (report == null || report.disks().isEmpty()) {
      return;
    }
    long mostFree = report.disks().stream().mapToLong(Disk::freeBytes).max().orElseThrow();
    report.disks().forEach(disk -> disks.add(new Usage(disk, maxPercent, mostFree)));
    for (DiskReport.LogSize log : report.largestLogs()) {
      Usage disk = disks.get(log.disk());
      locations.put(new TopicIdPartition(log.topicId(), log.partition()), disk);
      disk.bytes = Math.max(0, disk.bytes - log.bytes());
    }
    disks.forEach(disk -> disk.initialBytes = disk.bytes);
  }

  private @Nullable Usage locate(Partition partition) {
    return locations.isEmpty() ? null : locations.get(partition.id());
  }

  /** An unlisted log that the broker already had is part of a disk's reported usage. */
  private boolean isIncoming(Partition partition) {
    return !disks.isEmpty() && (!partition.state.isReplica(brokerId) || partition.state.adding().contains(brokerId));
  }

  /** Counts a replica that the broker has before the plan. */
  void addInitial(Partition partition) {
    Usage disk = locate(partition);
    if (disk != null) {
      disk.initialBytes += partition.bytes;
    } else if (isIncoming(partition)) {
      initialIncomingBytes += partition.bytes;
    }
  }

  /** Adds or removes an assigned replica. */
  void count(Partition partition, int sign) {
    Usage disk = locate(partition);
    if (disk != null) {
      disk.bytes += sign * partition.bytes;
    } else if (isIncoming(partition)) {
      incomingBytes += sign * partition.bytes;
    }
  }

  boolean fits(Partition partition) {
    Usage known = locate(partition);
    for (Usage disk : disks) {
      boolean mayGetIt = known == null ? disk.takesNewLogs : disk == known;
      if (mayGetIt && partition.bytes + (disk.takesNewLogs ? incomingBytes : 0) > disk.limit - disk.bytes) {
        return false;
      }
    }
    return true;
  }

  /** Returns the size of the new replicas that fit before any replica is removed. */
  long initialFreeBytes() {
    return disks.stream().filter(disk -> disk.takesNewLogs)
        .mapToLong(disk -> disk.limit - disk.initialBytes - initialIncomingBytes).min().orElse(Long.MAX_VALUE);
  }

  boolean anyIsFull() {
    return disks.stream().anyMatch(disk -> disk.bytes > disk.limit);
  }

  boolean isOnFullDisk(Partition partition) {
    Usage disk = locate(partition);
    return disk != null && disk.bytes > disk.limit;
  }
}
