package io.ottla.broker.coordinator;

import io.ottla.broker.coordinator.PartitionSlot.State;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a feature's coordinator for each partition of its internal topic that this broker leads. A coordinator is loaded
 * when the leadership begins, is closed when it ends, and is loaded again if it has closed itself.
 *
 * <p>The runtime has no thread and never sleeps. Each {@link #round} starts at most one task per partition, because a
 * hung disk can block that task indefinitely. Thread-safe.
 *
 * @param <C> the coordinator of one partition
 */
public final class CoordinatorRuntime<C extends Coordinator> implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CoordinatorRuntime.class);
  private static final long IDLE_MS = 5_000;
  /** The shortest time between two rounds, so that timers which are due at almost the same time share one tick. */
  private static final long MIN_PAUSE_MS = 25;
  /** Limits memory use, because each load holds one page of the log in memory. */
  private static final int CONCURRENT_LOADS = 8;
  /** An older load does not count, so that a hung disk cannot block loads from other disks. */
  private static final long HUNG_LOAD_MS = 30_000;
  /** The pseudo partition number of the {@link PartitionSwapper}'s task, which spans all partitions. */
  private static final int SWAPPER = -1;
  private static final long NEVER_USED = Long.MIN_VALUE;

  private final StateTopic topic;
  private final Feature<C> feature;
  private final Executor executor;
  private final LongSupplier clock;
  private final PartitionSwapper swapper;
  private final Map<Integer, PartitionSlot<C>> slots = new ConcurrentSkipListMap<>();
  private final Set<Integer> busy = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  /**
   * @param executor runs tasks that may block
   * @param clock monotonic milliseconds
   */
  public CoordinatorRuntime(StateTopic topic, Feature<C> feature, Executor executor, LongSupplier clock) {
    this.topic = topic;
    this.feature = feature;
    this.executor = executor;
    this.clock = clock;
    this.swapper = new PartitionSwapper(feature, slots);
  }

  /** Starts the tasks that load, tick and close coordinators, and returns the time until the next round is due. */
  public long round() {
    int partitions = topic.partitions();
    if (partitions == 0 || closed) {
      return IDLE_MS;
    }
    List<Integer> assigned = IntStream.range(0, partitions).filter(topic::isAssigned).boxed().toList();
    feature.onLeading(assigned.size(), partitions);
    // The former partitions come first, so that their memory is free for the new ones.
    slots.keySet().stream().filter(number -> !assigned.contains(number)).toList().forEach(this::reconcileLater);
    assigned.forEach(this::reconcileLater);
    start(SWAPPER, () -> swapper.swap(clock.getAsLong()).ifPresent(number -> start(number, () -> reload(number))));
    return assigned.isEmpty() && slots.isEmpty() ? IDLE_MS : pauseMs();
  }

  /** A timer that is due already belongs to a tick of this round, or to a blocked partition, and is ignored. */
  private long pauseMs() {
    long nowMs = clock.getAsLong();
    long nextMs = coordinators().stream().mapToLong(Coordinator::nextTickMs).filter(dueMs -> dueMs > nowMs)
        .reduce(nowMs + feature.tickMs(), Math::min);
    return Math.max(MIN_PAUSE_MS, nextMs - nowMs);
  }

  private void reconcileLater(int number) {
    start(number, () -> reconcile(number));
  }

  private void start(int number, Runnable task) {
    if (busy.add(number)) {
      executor.execute(() -> {
        try {
          task.run();
        } finally {
          busy.remove(number);
        }
      });
    }
  }

  private void reconcile(int number) {
    PartitionSlot<C> slot = slots.get(number);
    if (slot != null) {
      StatePartition current = topic.lead(number);
      boolean leads = current != null && current.leadership().epoch() == slot.epoch();
      if (leads && !slot.hasFailed()) {
        tick(slot);
        return;
      }
      slot.close();
      if (leads && clock.getAsLong() < slot.reloadAtMs()) {
        return;
      }
      slots.remove(number);
    }
    if (load(number, NEVER_USED, () -> feature.canKeepLoaded(0))) {
      // A partition that had to wait for this load need not also wait for the next round.
      IntStream.range(0, topic.partitions())
          .filter(other -> !slots.containsKey(other) && !busy.contains(other) && topic.isAssigned(other)).findFirst()
          .ifPresent(this::reconcileLater);
    }
  }

  private void tick(PartitionSlot<C> slot) {
    try {
      if (slot.state() == State.SERVING) {
        slot.coordinator().tick();
      }
    } catch (OttlaException e) {
      LOG.debug("event=coordinator_tick_failed topic={} reason=\"{}\"", topic.name(), e.getMessage());
    }
  }

  /** Loads the partition that the swapper has chosen, whatever its size. */
  private void reload(int number) {
    PartitionSlot<C> before = slots.get(number);
    if (before != null && before.isUnloaded()
        && load(number, before.isRequested() ? Math.max(before.usedMs(), clock.getAsLong()) : NEVER_USED, () -> true)) {
      before.close(); // closed after the load, so that its bytes count toward the limits until then
    }
  }

  /** Loads a partition whose former coordinator no longer appends, and returns false if it cannot start the load. */
  private boolean load(int number, long usedMs, BooleanSupplier fits) {
    // The leadership is read only now, so that its start offset includes every record of the former coordinator.
    StatePartition partition = closed ? null : topic.lead(number);
    PartitionSlot<C> slot = partition == null ? null : admit(partition, usedMs);
    if (slot == null) {
      return false;
    }
    slot.load(() -> !closed && fits.getAsBoolean(), feature, topic.name(), clock);
    if (closed) {
      slot.close();
    } else {
      tick(slot);
    }
    return true;
  }

  private synchronized @Nullable PartitionSlot<C> admit(StatePartition partition, long usedMs) {
    long nowMs = clock.getAsLong();
    if (slots.values().stream().filter(slot -> slot.state() == State.LOADING && nowMs - slot.createdMs() < HUNG_LOAD_MS)
        .count() >= CONCURRENT_LOADS) {
      return null;
    }
    PartitionSlot<C> slot = new PartitionSlot<>(partition, feature.create(partition), nowMs, usedMs);
    slots.put(partition.id().partition(), slot);
    return slot;
  }

  /** Returns the partition that stores the state of a key, or -1 while the topic does not exist. */
  public int partitionOf(String key) {
    int partitions = topic.partitions();
    return partitions == 0 ? -1 : StatePartition.partitionOf(key, partitions);
  }

  /** Like {@link #coordinator}, for a client's request, which also loads the partition and keeps it in memory. */
  public C coordinatorOf(String key) {
    int number = partitionOf(key);
    PartitionSlot<C> slot = slots.get(number);
    if (slot != null) {
      slot.touch(clock.getAsLong());
    }
    return coordinator(number);
  }

  /**
   * Returns the coordinator of a partition.
   *
   * @throws OttlaException NOT_COORDINATOR or COORDINATOR_LOAD_IN_PROGRESS, which are both retriable
   */
  public C coordinator(int partition) {
    PartitionSlot<C> slot = slots.get(partition);
    if (slot == null || (slot.state() == State.LOADING && !topic.isAssigned(partition))) { // a load can hang
      throw StatePartition.notCoordinator();
    }
    return switch (slot.state()) {
      case SERVING -> slot.coordinator();
      case FAILED -> throw StatePartition.notCoordinator();
      case LOADING -> throw ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.exception("The coordinator is loading.");
      case ABORTED, UNLOADING, UNLOADED -> throw ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
          .exception("The coordinator is loading. Its state does not all fit into memory. Retry the request.");
    };
  }

  /** Returns the coordinator of a partition if it was loaded completely and then evicted from memory. */
  public Optional<C> unloaded(int partition) {
    return Optional.ofNullable(slots.get(partition)).filter(slot -> slot.state() == State.UNLOADED)
        .map(PartitionSlot::coordinator);
  }

  /** Returns how many partitions are not in memory because their state does not fit. */
  public int unloadedPartitions() {
    return (int) slots.values().stream().filter(PartitionSlot::isUnloaded).count();
  }

  /** Returns the coordinators that are serving, in the order of their partitions. */
  public List<C> coordinators() {
    return slots.values().stream().filter(slot -> slot.state() == State.SERVING && !slot.hasFailed())
        .map(PartitionSlot::coordinator).toList();
  }

  public boolean isClosed() {
    return closed;
  }

  /** Closes all coordinators. A load that is in progress closes its coordinator when it ends. */
  @Override
  public void close() {
    closed = true;
    slots.values().stream().filter(slot -> slot.state() != State.LOADING).forEach(PartitionSlot::close);
  }
}
