package io.ottla.controller.control;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.settings.BalanceConfigs;
import io.ottla.common.wire.broker.DiskReport;
import io.ottla.common.wire.broker.DiskReport.Disk;
import io.ottla.controller.control.balance.BalanceSettings;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The disk space that added replicas may use below {@code replica.balance.disk.max.percent}. Unlike the planner's
 * model, it reads only the reported logs, so the Raft thread can use it. An instance serves one decision, and is not
 * thread-safe.
 */
final class DiskBudget {
  /** A smaller replica is placed like that of a new topic, so that a cluster on well-filled disks can still grow. */
  private static final long MIN_BYTES = 1024 * 1024;

  private final MetadataImage image;
  private final Map<Integer, DiskReport> reports;
  private final int maxPercent;
  /** By broker, the bytes of its assigned replicas that its last report does not include. */
  private final Map<Integer, Long> incoming = new HashMap<>();
  private @Nullable Map<TopicIdPartition, Long> sizes;
  private final Map<Integer, String> shortages = new TreeMap<>();

  /** @param reports the latest report of each active broker that has sent one */
  DiskBudget(MetadataImage image, Map<Integer, DiskReport> reports) {
    this.image = image;
    this.reports = reports;
    this.maxPercent = BalanceSettings.of(image).diskMaxPercent();
  }

  /** Returns the size of a partition's largest reported replica. */
  long sizeOf(TopicImage topic, int partition) {
    Long reported = sizes().get(new TopicIdPartition(topic.id(), partition));
    DiskReport leader = reports.get(topic.partitions().get(partition).leader());
    return reported != null ? reported : leader == null ? 0 : leader.otherLogBytes();
  }

  private Map<TopicIdPartition, Long> sizes() {
    if (sizes == null) {
      Map<TopicIdPartition, Map<Integer, Long>> replicas = new HashMap<>();
      reports.forEach((broker, report) -> report.largestLogs().forEach(log -> replicas
          .computeIfAbsent(new TopicIdPartition(log.topicId(), log.partition()), _ -> new HashMap<>())
          .put(broker, log.bytes())));
      Map<TopicIdPartition, Long> largest = new HashMap<>();
      replicas.forEach((id, byBroker) -> {
        long size = byBroker.values().stream().reduce(0L, Math::max);
        largest.put(id, size);
        image.partition(id.topicId(), id.partition()).ifPresent(state -> countIncoming(state, size, byBroker));
      });
      sizes = largest;
    }
    return sizes;
  }

  /** Also counts a copy that has completed since the report. A report omits its empty and its smallest logs. */
  private void countIncoming(PartitionState state, long size, Map<Integer, Long> reported) {
    for (int broker : state.target()) {
      DiskReport report = reports.get(broker);
      boolean mayBeOmitted = report != null && report.largestLogs().size() == DiskReport.MAX_LOGS
          && !state.adding().contains(broker);
      incoming.merge(broker, size - reported.getOrDefault(broker, mayBeOmitted ? size : 0), Long::sum);
    }
  }

  /** Returns whether a copy of this size can start now. A broker that has not reported its disks yet must wait. */
  boolean admits(int brokerId, long bytes) {
    return (bytes < MIN_BYTES || reports.containsKey(brokerId)) && !image.fullDirectories().includesAllOf(brokerId)
        && missingBytes(brokerId, bytes, true) <= 0;
  }

  /** Throws unless a copy of this size can start now. */
  void require(int brokerId, long bytes, ErrorCode code) {
    String shortage = shortage(brokerId, bytes, true);
    if (shortage != null) {
      throw code.exception(shortage);
    }
  }

  /** Counts an added replica. If the replica does not fit, {@link #requireNoShortage} throws. */
  void add(int brokerId, long bytes) {
    recordShortage(brokerId, bytes);
    incoming.merge(brokerId, bytes, Long::sum);
  }

  /** Records the missing bytes if a replica does not fit. */
  void recordShortage(int brokerId, long bytes) {
    String shortage = shortage(brokerId, bytes, false);
    if (shortage != null) {
      shortages.put(brokerId, shortage);
    }
  }

  /** Returns the message for the first broker with a recorded shortage. */
  Optional<String> firstShortage() {
    return shortages.values().stream().findFirst();
  }

  void requireNoShortage(ErrorCode code) {
    firstShortage().ifPresent(shortage -> {
      throw code.exception(shortage);
    });
  }

  /** Returns the error message if a replica does not fit, or else null. */
  private @Nullable String shortage(int brokerId, long bytes, boolean concurrent) {
    if (image.fullDirectories().includesAllOf(brokerId)) {
      return "Broker " + brokerId + " cannot take replicas, because its log directories "
          + image.fullDirectories().pathsOf(brokerId) + " are full. Free or add disk space.";
    }
    long missing = missingBytes(brokerId, bytes, concurrent);
    return missing <= 0 ? null
        : "Broker " + brokerId + " lacks " + missing + " bytes of disk space for the added replicas, with "
            + BalanceConfigs.DISK_MAX_PERCENT.name() + "=" + maxPercent
            + ". Free or add disk space, or raise that setting.";
  }

  /**
   * A broker chooses the disk for a new log, so concurrent copies must together fit on each disk that it might choose.
   */
  private long missingBytes(int brokerId, long bytes, boolean concurrent) {
    DiskReport report = reports.get(brokerId);
    if (bytes < MIN_BYTES || report == null || report.capacityBytes() <= 0) {
      return 0;
    }
    long total = bytes + incoming.getOrDefault(brokerId, 0L);
    long mostFree = report.disks().stream().mapToLong(Disk::freeBytes).max().orElse(0);
    return report.disks().stream().filter(disk -> DiskReport.takesNewLogs(disk.freeBytes(), mostFree))
        .mapToLong(disk -> excess(disk, concurrent ? total : bytes))
        .reduce(excess(new Disk(report.capacityBytes(), report.usedBytes()), total), Math::max);
  }

  private long excess(Disk disk, long addedBytes) {
    return disk.usedBytes() + addedBytes - DiskReport.limit(disk.capacityBytes(), maxPercent);
  }
}
