package io.ottla.broker.coordinator;

import io.ottla.broker.coordinator.PartitionSlot.State;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Least-recently-used eviction for the partitions of an internal topic. It acts only when the stored state is far above
 * the broker's limits, for example because an older version or a broker with a larger heap accepted it. The broker then
 * loads one partition at a time, on demand, so it stays up and users can delete state. Calls must not overlap.
 */
final class PartitionSwapper {
  /** How long a partition that is loaded in rotation is unloaded last. It covers the timeout of a webhook attempt. */
  private static final long TIME_SLICE_MS = 30_000;
  /** The time between two time slices is left to the partitions that clients use. */
  private static final long ROTATION_MS = 2 * TIME_SLICE_MS;
  /**
   * How long after an eviction free memory alone causes no load. The free memory varies with the state of other
   * features, so a partition that barely fits would otherwise be loaded and evicted in every other round.
   */
  private static final long REFILL_BACKOFF_MS = 30_000;

  private final Feature<?> feature;
  private final Map<Integer, ? extends PartitionSlot<?>> slots;
  private long nextRotationMs = Long.MAX_VALUE;
  private long refillAtMs = Long.MIN_VALUE;

  PartitionSwapper(Feature<?> feature, Map<Integer, ? extends PartitionSlot<?>> slots) {
    this.feature = feature;
    this.slots = slots;
  }

  /** Unloads partitions until the remaining ones fit into memory, and returns the partition to load next, if any. */
  Optional<Integer> swap(long nowMs) {
    if (slots.values().stream().anyMatch(slot -> slot.state() == State.LOADING)) {
      return Optional.empty();
    }
    if (!feature.canKeepLoaded(0)) {
      List<? extends PartitionSlot<?>> loaded = slots.values().stream()
          .filter(slot -> slot.state() == State.SERVING && slot.coordinator().bytes() > 0)
          .map(slot -> Map.entry(slot.usedMs(), slot)) // the time may change during the sort
          .sorted(Map.Entry.comparingByKey()).map(Map.Entry::getValue).toList();
      // The most recently used partition stays loaded regardless of its size, so that its state can be deleted.
      for (int i = 0; i < loaded.size() - 1 && !feature.canKeepLoaded(0); i++) {
        loaded.get(i).unload();
        refillAtMs = nowMs + REFILL_BACKOFF_MS;
      }
      if (!feature.canKeepLoaded(0) && loaded.stream().filter(slot -> !slot.isUnloaded()).count() > 1) {
        return Optional.empty(); // a coordinator could not be unloaded yet
      }
    }
    return rotate(nowMs).or(() -> unloaded(PartitionSlot::isRequested))
        .or(() -> unloaded(slot -> slot.state() == State.ABORTED))
        .or(() -> unloaded(slot -> nowMs >= refillAtMs && feature.canKeepLoaded(slot.coordinator().bytes())));
  }

  /** Round robin: if a time slice is due, gives it to the unloaded partition whose last load is the oldest. */
  private Optional<Integer> rotate(long nowMs) {
    var next = slots.entrySet().stream().filter(one -> one.getValue().state() == State.UNLOADED)
        .min(Comparator.comparingLong(one -> one.getValue().createdMs()));
    if (next.isEmpty() || !feature.rotatesUnloaded()) {
      nextRotationMs = Long.MAX_VALUE;
      return Optional.empty();
    }
    if (nowMs < nextRotationMs) {
      nextRotationMs = Math.min(nextRotationMs, nowMs + ROTATION_MS);
      return Optional.empty();
    }
    nextRotationMs = nowMs + ROTATION_MS;
    next.get().getValue().touch(nowMs + TIME_SLICE_MS);
    return next.map(Map.Entry::getKey);
  }

  private Optional<Integer> unloaded(Predicate<PartitionSlot<?>> wanted) {
    return slots.entrySet().stream().filter(one -> one.getValue().isUnloaded() && wanted.test(one.getValue()))
        .min(Comparator.comparingLong(one -> one.getValue().usedMs())).map(Map.Entry::getKey);
  }
}
