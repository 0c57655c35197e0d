package io.ottla.broker.group;

import io.ottla.broker.coordinator.Coordinator;
import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.StateLog;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.broker.group.core.GroupCoordinator;
import io.ottla.broker.group.core.GroupDescription;
import io.ottla.broker.group.core.GroupMemory;
import io.ottla.broker.group.core.TransactionalOffsets;
import io.ottla.common.error.OttlaException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lifecycle of the coordinator of one partition of the offsets topic, for one leader epoch of this broker: loading,
 * timers, eviction from memory and closing. Requests run in its {@link GroupDispatcher}. Thread-safe.
 */
final class GroupShard implements Coordinator {
  private static final Logger LOG = LoggerFactory.getLogger(GroupShard.class);
  private static final long TIMER_MS = 1_000;

  private final StatePartition partition;
  private final GroupServices services;
  private final GroupMemory.Account memory;
  /** Null once the shard is unloaded or closed. The runtime may keep the shard, which must then not keep the groups. */
  private volatile @Nullable GroupDispatcher dispatcher;
  /** The list of groups at the time of unloading; null unless the shard was loaded completely and then unloaded. */
  private volatile @Nullable CoordinatorResult<List<GroupDescription.Summary>> lastList;
  private volatile boolean opened;
  private volatile long nextTimerMs = Long.MIN_VALUE;
  private volatile long nextExpiryMs = Long.MAX_VALUE;
  private volatile Set<TransactionalOffsets.Staged> overdue = Set.of();

  /**
   * @param memory the account that the state machine charges; the shard closes it
   * @param machine creates the state machine, which appends to the given log
   */
  GroupShard(StatePartition partition, GroupServices services, GroupMemory.Account memory,
      Function<StateLog, GroupCoordinator> machine) {
    this.partition = partition;
    this.services = services;
    this.memory = memory;
    this.dispatcher = new GroupDispatcher(partition, services, machine);
  }

  private GroupDispatcher requireLoaded() {
    GroupDispatcher loaded = dispatcher;
    if (loaded == null) {
      throw StatePartition.notCoordinator();
    }
    return loaded;
  }

  @Override
  public void replay(StateRecord record) {
    requireLoaded().store().replay(groups -> groups.replay(record));
  }

  @Override
  public void open() {
    requireLoaded().store().change((groups, _) -> {
      groups.unreadableGroups().forEach(group -> LOG.error(
          "event=group_unreadable partition={} group={} remedy=\"upgrade this broker, or delete the group\"",
          partition.id(), GroupDispatcher.quoted(group)));
      groups.open();
    });
    opened = true;
  }

  @Override
  public void tick() {
    update(services.time().get().monotonicMs() >= nextTimerMs);
  }

  /** Applies the latest metadata, runs the timer if {@code timer} is set or a session is due, and resumes requests. */
  void update(boolean timer) {
    GroupDispatcher loaded = requireLoaded();
    loaded.store().change((groups, now) -> {
      services.metadata().get().applyTo(groups);
      nextTimerMs = timer ? now.monotonicMs() + TIMER_MS : nextTimerMs;
      if (timer || now.monotonicMs() >= nextExpiryMs) {
        runTimer(loaded, groups, now);
        nextExpiryMs = groups.nextExpiryMs();
        overdue = groups.transactions().overdue(now);
      }
      loaded.confirmations().expire(now);
    });
    loaded.store().resumeDue();
  }

  private void runTimer(GroupDispatcher loaded, GroupCoordinator groups, Now now) {
    try {
      groups.tick(now).forEach(loaded::logFailure);
    } catch (OttlaException e) {
      LOG.debug("event=groups_tick_put_off partition={} reason=\"{}\"", partition.id(), e.getMessage());
    } catch (RuntimeException e) {
      loaded.logFailure("", e);
    }
  }

  /** Returns when the next session expires or the next wait for a confirmation ends. Never blocks. */
  @Override
  public long nextTickMs() {
    GroupDispatcher loaded = dispatcher;
    return loaded == null ? Long.MAX_VALUE : Math.min(nextExpiryMs, loaded.confirmations().nextDeadlineMs());
  }

  /** Returns the result of {@link TransactionalOffsets#overdue} at the last run of the timer. Never blocks. */
  Set<TransactionalOffsets.Staged> overdue() {
    return overdue;
  }

  /** Executes a request. An unloaded shard can only list its groups. */
  @SuppressWarnings("unchecked") // each response has the type that its request declares
  <A> CompletableFuture<A> call(GroupCall<A> call) {
    GroupDispatcher loaded = dispatcher;
    CoordinatorResult<?> list = lastList;
    if (list != null && call instanceof GroupCall.ListGroups) {
      return (CompletableFuture<A>) partition.whenCommitted(list);
    }
    return loaded == null ? CompletableFuture.failedFuture(StatePartition.notCoordinator())
        : (CompletableFuture<A>) loaded.submit(call);
  }

  @Override
  public long bytes() {
    return memory.bytes();
  }

  /** Evicts the groups from memory, unless they are loaded but not serving. They still count toward the limits. */
  @Override
  public boolean unload() {
    if (opened && !closeWithList()) {
      return false;
    }
    release();
    memory.unload();
    return true;
  }

  /** Takes the final list of groups and closes the state machine in one operation, provided that it is serving. */
  private boolean closeWithList() {
    try {
      return requireLoaded().store().run((groups, now) -> {
        if (!groups.isServing()) {
          return false;
        }
        lastList = groups.groups(now);
        groups.close();
        return true;
      });
    } catch (OttlaException e) {
      return false; // the store has closed or failed; the runtime replaces a closed shard
    }
  }

  @Override
  public boolean isClosed() {
    GroupDispatcher loaded = dispatcher;
    return loaded == null || loaded.store().isClosed();
  }

  @Override
  public void close() {
    release();
    lastList = null;
    memory.close();
  }

  private void release() {
    GroupDispatcher loaded = dispatcher;
    if (loaded != null) {
      loaded.store().close();
      dispatcher = null;
    }
  }
}
