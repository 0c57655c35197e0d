package io.ottla.broker.coordinator;

import io.ottla.broker.coordinator.PartitionSlot.State;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * Least-recently-used eviction for the partitions of an internal topic. It acts only when the stored state is far above
 * the broker's limits, for example because an older version or a broker with a larger heap accepted it. The broker then
 * loads one partition at a time, on demand, so it stays up and users can delete state.
 *
 * @param canKeepLoaded tests whether the state in memory can grow by a number of bytes
 */
record PartitionSwapper(LongPredicate canKeepLoaded, Map<Integer, ? extends PartitionSlot<?>> slots) {
  /** Unloads partitions until the remaining ones fit into memory, and returns the partition to load next, if any. */
  Optional<Integer> swap() {
    if (slots.values().stream().anyMatch(slot -> slot.state() == State.LOADING)) {
      return Optional.empty();
    }
    if (!canKeepLoaded.test(0)) {
      List<? extends PartitionSlot<?>> loaded = slots.values().stream()
          .filter(slot -> slot.state() == State.SERVING && slot.coordinator().bytes() > 0)
          .map(slot -> Map.entry(slot.usedMs(), slot)) // the time may change during the sort
          .sorted(Map.Entry.comparingByKey()).map(Map.Entry::getValue).toList();
      // The most recently used partition stays loaded regardless of its size, so that its state can be deleted.
      for (int i = 0; i < loaded.size() - 1 && !canKeepLoaded.test(0); i++) {
        loaded.get(i).unload();
      }
      if (!canKeepLoaded.test(0) && loaded.stream().filter(slot -> !slot.isUnloaded()).count() > 1) {
        return Optional.empty(); // a coordinator could not be unloaded yet
      }
    }
    return unloaded(PartitionSlot::isRequested).or(() -> unloaded(slot -> slot.state() == State.ABORTED))
        .or(() -> unloaded(slot -> canKeepLoaded.test(slot.coordinator().bytes())));
  }

  private Optional<Integer> unloaded(Predicate<PartitionSlot<?>> wanted) {
    return slots.entrySet().stream().filter(one -> one.getValue().isUnloaded() && wanted.test(one.getValue()))
        .min(Comparator.comparingLong(one -> one.getValue().usedMs())).map(Map.Entry::getKey);
  }
}
