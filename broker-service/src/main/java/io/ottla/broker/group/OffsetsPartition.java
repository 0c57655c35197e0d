package io.ottla.broker.group;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.group.core.GroupMemory;
import io.ottla.broker.group.core.TransactionalOffsets;
import io.ottla.broker.partition.Leadership;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A partition of the offsets topic that this broker leads. Each load of the partition's groups creates a new instance.
 * The groups are in memory unless {@link PartitionSwapper} has unloaded them. Thread-safe.
 */
final class OffsetsPartition {
  private final Leadership leadership;
  private final GroupMemory.Account memory;
  private volatile @Nullable CoordinatorShard shard;
  /** The list of groups at the time of unloading; null if the partition was never loaded completely. */
  private volatile @Nullable CoordinatorResult<?> lastList;
  private volatile boolean loading = true;
  private volatile boolean closed;
  private volatile boolean requested;
  private volatile long usedMs;

  /** @param usedMs when a client last sent a request for one of the groups */
  OffsetsPartition(Leadership leadership, CoordinatorShard shard, GroupMemory.Account memory, long usedMs) {
    this.leadership = leadership;
    this.shard = shard;
    this.memory = memory;
    this.usedMs = usedMs;
  }

  int epoch() {
    return leadership.epoch();
  }

  /** Blocks while it loads the groups. If they do not fit into memory, aborts and leaves the partition unloaded. */
  void load(BooleanSupplier fits) {
    CoordinatorShard groups = shard;
    if (groups != null && !groups.load(() -> !closed && fits.getAsBoolean())) {
      shard = null;
      memory.unload();
    }
    loading = false;
  }

  /** Evicts the groups from memory. To their consumers, this looks like a coordinator failover. */
  void unload() {
    CoordinatorShard groups = shard;
    CoordinatorResult<?> list = groups == null ? null : groups.closeForUnloading();
    if (groups != null && list != null) {
      lastList = list;
      requested = false;
      shard = null;
      groups.close();
      memory.unload();
    }
  }

  boolean isLoading() {
    return loading;
  }

  boolean isUnloaded() {
    return shard == null;
  }

  /** Returns whether a client has sent a request while the partition was unloaded. */
  boolean isRequested() {
    return requested;
  }

  /** Returns whether the size and the group list of an unloaded partition are known. */
  boolean isMeasured() {
    return lastList != null;
  }

  long bytes() {
    return memory.bytes();
  }

  long usedMs() {
    return usedMs;
  }

  /** Returns whether the coordinator has failed and must be loaded again. */
  boolean hasFailed() {
    CoordinatorShard groups = shard;
    return groups != null && groups.isClosed();
  }

  long nextExpiryMs() {
    CoordinatorShard groups = shard;
    return groups == null ? Long.MAX_VALUE : groups.nextExpiryMs();
  }

  Set<TransactionalOffsets.Staged> overdue() {
    CoordinatorShard groups = shard;
    return groups == null ? Set.of() : groups.overdue();
  }

  void update(KnownTopics known, boolean tick) {
    CoordinatorShard groups = shard;
    if (groups != null) {
      groups.update(known, tick);
    }
  }

  /** Records a client's request: the partition is loaded soon if it is not in memory, and is unloaded last. */
  void touch(long nowMs) {
    usedMs = nowMs;
    if (shard == null) {
      requested = true;
    }
  }

  CompletableFuture<Object> call(GroupCall<?> call, KnownTopics known) throws InterruptedException {
    CoordinatorShard groups = shard;
    if (groups != null) {
      return groups.call(call, known);
    }
    PendingCall pending = new PendingCall(call, 0);
    CoordinatorResult<?> list = lastList;
    if (call instanceof GroupCall.ListGroups && list != null) {
      pending.completeWhenCommitted(list, leadership);
    } else {
      pending.fail(new OttlaException(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
          "The group's coordinator is loading. Its group state does not all fit into memory. Retry the request."));
    }
    return pending.response();
  }

  void close() {
    closed = true;
    CoordinatorShard groups = shard;
    if (groups != null) {
      groups.close();
    }
    memory.close();
  }
}
