package io.ottla.broker.runtime;

import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.partition.LogDir;
import io.ottla.common.wire.broker.DiskReport;
import io.ottla.common.wire.broker.DiskReport.Disk;
import io.ottla.common.wire.broker.DiskReport.LogSize;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Creates the {@link DiskReport} for a heartbeat from memory. It takes no lock, so a slow disk cannot delay it. */
public final class DiskReporter {
  private DiskReporter() {
  }

  /** Returns null if a disk has not been measured yet. */
  public static @Nullable DiskReport report(ReplicaManager manager) {
    List<LogDir> dirs = manager.onlineDirs();
    if (dirs.stream().anyMatch(dir -> dir.usedBytes() < 0)) {
      return null;
    }
    return report(dirs, manager.hosted());
  }

  /** Directories on one file system all measure the same space, so only the first of them counts. */
  static DiskReport report(List<LogDir> dirs, Iterable<LocalReplica> replicas) {
    List<String> fileSystems = new ArrayList<>();
    List<Disk> disks = new ArrayList<>();
    for (LogDir dir : dirs) {
      if (!fileSystems.contains(dir.fileSystem())) {
        long used = dir.usedBytes();
        fileSystems.add(dir.fileSystem());
        disks.add(new Disk(used + dir.freeBytes(), used));
      }
    }
    List<LogSize> logs = new ArrayList<>();
    for (LocalReplica hosted : replicas) {
      if (dirs.contains(hosted.dir())) {
        logs.add(new LogSize(hosted.id().topicId(), hosted.id().partition(), hosted.log().sizeInBytes(),
            fileSystems.indexOf(hosted.dir().fileSystem())));
      }
    }
    return summarize(disks, logs);
  }

  static DiskReport summarize(List<Disk> disks, List<LogSize> logs) {
    List<LogSize> largest = logs.stream().filter(log -> log.bytes() > 0)
        .sorted(Comparator.comparingLong(LogSize::bytes).reversed()).limit(DiskReport.MAX_LOGS).toList();
    long logBytes = logs.stream().mapToLong(LogSize::bytes).sum();
    long otherBytes = logBytes - largest.stream().mapToLong(LogSize::bytes).sum();
    return new DiskReport(disks.stream().mapToLong(Disk::capacityBytes).sum(),
        disks.stream().mapToLong(Disk::usedBytes).sum(), logBytes, largest,
        otherBytes / Math.max(1, logs.size() - largest.size()), disks.size() > 1 ? disks : List.of());
  }
}
