package io.ottla.broker.group;

import io.ottla.broker.group.core.GroupMemory;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Least-recently-used eviction for the partitions of the offsets topic. It acts only when the stored groups are far
 * above the broker's limits, for example because an older version or a broker with a larger heap accepted them. The
 * broker then loads one partition at a time, on demand, so it stays up and users can delete groups.
 */
final class PartitionSwapper {
  private final GroupMemory memory;

  PartitionSwapper(GroupMemory memory) {
    this.memory = memory;
  }

  /** Unloads partitions until the remaining ones fit into memory, and returns the partition to load next, if any. */
  Optional<Integer> swap(Map<Integer, OffsetsPartition> partitions) {
    if (partitions.values().stream().anyMatch(OffsetsPartition::isLoading)) {
      return Optional.empty();
    }
    if (!memory.canKeepLoaded(0)) {
      List<OffsetsPartition> loaded = partitions.values().stream()
          .filter(partition -> !partition.isUnloaded() && partition.bytes() > 0)
          .map(partition -> Map.entry(partition.usedMs(), partition)) // the time may change during the sort
          .sorted(Map.Entry.comparingByKey()).map(Map.Entry::getValue).toList();
      // The most recently used partition stays loaded regardless of its size, so that its groups can be deleted.
      for (int i = 0; i < loaded.size() - 1 && !memory.canKeepLoaded(0); i++) {
        loaded.get(i).unload();
      }
      if (!memory.canKeepLoaded(0) && loaded.stream().filter(partition -> !partition.isUnloaded()).count() > 1) {
        return Optional.empty(); // a partition cannot be unloaded until its coordinator is serving
      }
    }
    return unloaded(partitions, OffsetsPartition::isRequested)
        .or(() -> unloaded(partitions, partition -> !partition.isMeasured()))
        .or(() -> unloaded(partitions, partition -> memory.canKeepLoaded(partition.bytes())));
  }

  private static Optional<Integer> unloaded(Map<Integer, OffsetsPartition> partitions,
      Predicate<OffsetsPartition> wanted) {
    return partitions.entrySet().stream().filter(one -> one.getValue().isUnloaded() && wanted.test(one.getValue()))
        .min(Comparator.comparingLong(one -> one.getValue().usedMs())).map(Map.Entry::getKey);
  }
}
