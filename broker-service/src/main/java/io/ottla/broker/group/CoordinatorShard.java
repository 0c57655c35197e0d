package io.ottla.broker.group;

import io.ottla.broker.coordinator.LeaderStateLog;
import io.ottla.broker.coordinator.TransactionVerifier;
import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.CoordinatorResult.Accepted;
import io.ottla.broker.coordinator.core.CoordinatorResult.Rejected;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.broker.group.GroupCall.AwaitAssignment;
import io.ottla.broker.group.GroupCall.AwaitChange;
import io.ottla.broker.group.GroupCall.BeginPoll;
import io.ottla.broker.group.GroupCall.Commit;
import io.ottla.broker.group.GroupCall.CommitDelivered;
import io.ottla.broker.group.GroupCall.CommitForGroup;
import io.ottla.broker.group.GroupCall.Committed;
import io.ottla.broker.group.GroupCall.Confirm;
import io.ottla.broker.group.GroupCall.CreateMember;
import io.ottla.broker.group.GroupCall.DeleteGroup;
import io.ottla.broker.group.GroupCall.DeleteMember;
import io.ottla.broker.group.GroupCall.DeleteOffsets;
import io.ottla.broker.group.GroupCall.Deliver;
import io.ottla.broker.group.GroupCall.DescribeGroup;
import io.ottla.broker.group.GroupCall.DescribeMember;
import io.ottla.broker.group.GroupCall.ListGroups;
import io.ottla.broker.group.GroupCall.OfMember;
import io.ottla.broker.group.GroupCall.Seek;
import io.ottla.broker.group.GroupCall.StartAt;
import io.ottla.broker.group.GroupCall.Subscribe;
import io.ottla.broker.group.core.Assignment;
import io.ottla.broker.group.core.Assignment.Part;
import io.ottla.broker.group.core.CommittedOffset;
import io.ottla.broker.group.core.EndWatch;
import io.ottla.broker.group.core.GroupCoordinator;
import io.ottla.broker.group.core.GroupDescription;
import io.ottla.broker.group.core.GroupMemory;
import io.ottla.broker.group.core.GroupSettings;
import io.ottla.broker.group.core.MemberPolls.Delivery;
import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.group.core.Poll;
import io.ottla.broker.group.core.Position;
import io.ottla.broker.group.core.Progress;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.group.core.TransactionalOffsets;
import io.ottla.broker.group.core.VerifiedTransaction;
import io.ottla.broker.partition.Leadership;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.record.Record;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the coordinator of one partition of the offsets topic for one leader epoch of this broker. Requests execute one
 * at a time, and each response is sent once the records that it depends on are committed, except in {@link #beginPoll}.
 * A request that waits for a group change does not occupy a thread. Thread-safe.
 */
final class CoordinatorShard {
  private static final Logger LOG = LoggerFactory.getLogger(CoordinatorShard.class);
  /**
   * How long a member's next request waits for the {@link Confirm} which reports that its last poll response was sent.
   * The client already has that response, so either the confirmation is in flight or the broker that served the poll
   * has failed. In the second case, the next poll delivers the same records again.
   */
  private static final long CONFIRMATION_MS = 500;
  /** A {@link Confirm} request for a poll response that has not arrived after this time is considered lost. */
  private static final long CONFIRMATION_EXPIRY_MS = 60_000;
  private static final long FAILURE_LOG_INTERVAL_MS = 10_000;

  private final Leadership leadership;
  private final Supplier<Now> time;
  private final LongAdder rebalances;
  private final GroupCoordinator groups;
  private final TransactionVerifier verifier;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition confirmation = lock.newCondition();
  /** The members whose last poll response has no {@link Confirm} yet, each with the time of the delivery. */
  private final Map<MemberName, Long> unconfirmed = new HashMap<>();
  private final Map<String, List<PendingCall>> waiting = new HashMap<>();
  private List<Runnable> completions = new ArrayList<>();
  private boolean loaded;
  private long nextFailureLogMs = Long.MIN_VALUE;
  private volatile long nextExpiryMs = Long.MAX_VALUE;
  private volatile Set<TransactionalOffsets.Staged> overdue = Set.of();

  private record MemberName(String group, String member) {}

  /**
   * Creates a shard that rejects requests until {@link #load} has completed.
   *
   * @param rebalances counts how often a member joins, leaves, or has its assignment changed
   * @param memory the account that is charged with the state of the groups; the caller must close it
   */
  CoordinatorShard(Leadership leadership, GroupSettings settings, Supplier<Now> time, LongAdder rebalances,
      GroupMemory.Account memory, TransactionVerifier verifier) {
    this.verifier = verifier;
    this.rebalances = rebalances;
    this.leadership = leadership;
    this.time = time;
    this.groups = new GroupCoordinator(leadership.start(),
        new LeaderStateLog(leadership, () -> time.get().epochMs()), settings, memory);
  }

  // ---- lifecycle

  int epoch() {
    return leadership.epoch();
  }

  /**
   * Replays the partition's log, and aborts as soon as the state does not fit into memory. This method blocks and must
   * be called only once.
   *
   * @return false if the load was aborted for lack of memory
   */
  boolean load(BooleanSupplier fits) {
    long beganMs = time.get().monotonicMs();
    int[] records = {0};
    try {
      leadership.replay(record -> {
        if (!fits.getAsBoolean()) {
          throw new CancellationException();
        }
        groups.replay(groupRecord(record));
        records[0]++;
      });
    } catch (CancellationException e) {
      return false;
    } catch (OttlaException e) {
      LOG.warn("event=groups_not_loaded partition={} epoch={} reason=\"{}\"", leadership, epoch(), e.getMessage());
      close();
      return true;
    } catch (RuntimeException e) {
      // Another broker version may be able to read the log. These groups have no coordinator until such a broker leads
      // the partition.
      LOG.error("event=groups_not_loaded partition={} epoch={} reason=\"{}\"", leadership, epoch(), e.getMessage(), e);
      return true;
    }
    groups.unreadableGroups().forEach(group -> LOG.error(
        "event=group_unreadable partition={} group={} remedy=\"upgrade this broker, or delete the group\"", leadership,
        quoted(group)));
    lock.lock();
    try {
      groups.open();
      loaded = true;
    } finally {
      lock.unlock();
    }
    LOG.info("event=groups_loaded partition={} epoch={} records={} ms={}", leadership, epoch(), records[0],
        time.get().monotonicMs() - beganMs);
    return true;
  }

  /** Escapes a name as a JSON string, so that it cannot forge a log line. */
  private static String quoted(String name) {
    return GroupCallJson.write(name).toString();
  }

  /** Closes the shard to free its memory and returns its final group list; if it is not serving, only returns null. */
  @Nullable
  CoordinatorResult<List<GroupDescription.Summary>> closeForUnloading() {
    lock.lock();
    try {
      if (!loaded || !groups.isServing()) {
        return null;
      }
      CoordinatorResult<List<GroupDescription.Summary>> list = groups.groups(time.get());
      groups.close();
      return list;
    } finally {
      unlock();
    }
  }

  private static StateRecord groupRecord(Record record) {
    byte[] key = record.key();
    return new StateRecord(key == null ? new byte[0] : key, record.value());
  }

  /** Returns whether the shard is closed. If this broker still leads the partition, a new shard must replace it. */
  boolean isClosed() {
    lock.lock();
    try {
      return groups.isClosed();
    } finally {
      lock.unlock();
    }
  }

  /** Closes the shard when the leadership ends, and fails all waiting requests. */
  void close() {
    lock.lock();
    try {
      groups.close();
      List<PendingCall> left = waiting.values().stream().flatMap(List::stream).toList();
      waiting.clear();
      left.forEach(this::execute); // the closed coordinator rejects them
    } finally {
      unlock();
    }
  }

  /** Returns when {@link #update} must run so that the next session expires on time. Never blocks. */
  long nextExpiryMs() {
    return nextExpiryMs;
  }

  /** Returns the result of {@link TransactionalOffsets#overdue} at the last tick. Never blocks. */
  Set<TransactionalOffsets.Staged> overdue() {
    return overdue;
  }

  /** Applies the latest metadata, runs the timer if {@code tick} is set or a session is due, and resumes requests. */
  void update(KnownTopics known, boolean tick) {
    lock.lock();
    try {
      if (loaded) {
        applyMetadata(known);
        if (tick || time.get().monotonicMs() >= nextExpiryMs) {
          tick();
          nextExpiryMs = groups.nextExpiryMs();
          overdue = groups.transactions().overdue(time.get());
        }
        completeOverdue();
        resumeChanged();
      }
    } finally {
      unlock();
    }
  }

  private void applyMetadata(KnownTopics known) {
    groups.updateLevel(known.image().level());
    groups.updateTopics(known.topics(), known.image().index());
    groups.updateBrokers(known::isInService);
  }

  private void tick() {
    long longAgoMs = time.get().monotonicMs() - CONFIRMATION_EXPIRY_MS;
    unconfirmed.values().removeIf(sinceMs -> sinceMs < longAgoMs);
    try {
      groups.tick(time.get()).forEach(this::logFailure);
    } catch (OttlaException e) {
      LOG.debug("event=groups_tick_put_off partition={} reason=\"{}\"", leadership, e.getMessage());
    } catch (RuntimeException e) {
      logFailure("", e);
    }
  }

  /** Logs at most one failure per interval, because a failure usually repeats with every tick or poll. */
  private void logFailure(String group, RuntimeException failure) {
    long nowMs = time.get().monotonicMs();
    if (nowMs >= nextFailureLogMs) {
      nextFailureLogMs = nowMs + FAILURE_LOG_INTERVAL_MS;
      LOG.error("event=group_failed partition={} group={}", leadership, quoted(group), failure);
    }
  }

  /**
   * Responds to each request whose wait has timed out, using the group's current state. A {@link GroupCall.Local}
   * operation is always due, and decides itself whether it keeps waiting.
   */
  private void completeOverdue() {
    long nowMs = time.get().monotonicMs();
    List<PendingCall> due = waiting.values().stream().flatMap(List::stream).filter(call -> call.isDue(nowMs)).toList();
    due.forEach(call -> {
      stopWaiting(call);
      execute(call);
    });
  }

  // ---- requests

  /** Executes a request under the lock. A member's request first waits for the {@link Confirm} of its last poll. */
  CompletableFuture<Object> call(GroupCall<?> call, KnownTopics known) throws InterruptedException {
    PendingCall pending = new PendingCall(call, time.get().monotonicMs() + call.waitMs());
    lock.lockInterruptibly();
    try {
      if (loaded) {
        awaitConfirmation(call);
        applyMetadata(known);
        if (call instanceof GroupCall.Staging<?> staging) {
          verify(pending, staging);
        } else {
          execute(pending);
        }
        resumeChanged();
      } else {
        pending.fail(new OttlaException(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, "The group's coordinator is loading."));
      }
    } finally {
      unlock();
    }
    return pending.response();
  }

  /** Verifies the request's transaction without holding the lock or a thread, and then executes the request. */
  private void verify(PendingCall pending, GroupCall.Staging<?> call) {
    switch (groups.transactions().watch(call.group()).result()) {
      case Rejected<EndWatch>(ErrorCode error, String message) -> pending.fail(error.exception(message));
      case Accepted<EndWatch>(EndWatch watch) -> completions.add(() -> {
        TransactionVerifier.Join join = call.verification();
        // The thread that completes the verification may be an event loop, which must not wait for the lock.
        var _ = verifier.join(join).whenCompleteAsync((serial, failure) -> {
          if (failure == null) {
            stage(pending, new VerifiedTransaction(join.producer().id(), serial, watch));
          } else {
            pending.fail(notVerified(failure instanceof CompletionException ? failure.getCause() : failure));
          }
        }, task -> NodeThreads.startVirtual("ottla-groups-stage", task));
      });
    }
  }

  /** Returns a rejection, since nothing was staged. The caller must not mistake it for a change of this coordinator. */
  private static OttlaException notVerified(@Nullable Throwable failure) {
    if (failure instanceof OttlaException e && e.code().outcome() == Outcome.REFUSED
        && (!e.code().retriable() || e.code() == ErrorCode.CONCURRENT_TRANSACTIONS || e.code() == ErrorCode.BUSY)) {
      return e;
    }
    return ErrorCode.LEADER_NOT_AVAILABLE.exception(
        "Cannot verify the transaction, because its coordinator is unavailable. Retry the request.");
  }

  private void stage(PendingCall pending, VerifiedTransaction transaction) {
    lock.lock();
    try {
      pending.verified(transaction, time.get().monotonicMs());
      execute(pending);
      resumeChanged();
    } finally {
      unlock();
    }
  }

  private void awaitConfirmation(GroupCall<?> call) throws InterruptedException {
    String name = switch (call) {
      case OfMember<?> of -> of.member();
      case GroupCall.StageOffsets of -> of.member();
      default -> null;
    };
    if (name != null) {
      MemberName member = new MemberName(call.group(), name);
      long leftNanos = TimeUnit.MILLISECONDS.toNanos(CONFIRMATION_MS);
      while (unconfirmed.containsKey(member) && leftNanos > 0) {
        leftNanos = confirmation.awaitNanos(leftNanos);
      }
      unconfirmed.remove(member);
    }
  }

  private void execute(PendingCall pending) {
    if (pending.call() instanceof GroupCall.Staging && pending.response().isDone()) {
      return; // the client has disconnected, and may have staged newer offsets since
    }
    try {
      Progress.Waiting<?> suspended = pending.suspended();
      CoordinatorResult<?> decision =
          suspended == null ? decide(pending, time.get()) : suspended.resume().apply(time.get());
      if (decision.result() instanceof Accepted<?>(Progress.Waiting<?> next)) {
        pending.suspend(next);
        if (!pending.response().isDone()) {
          waiting.computeIfAbsent(pending.call().group(), _ -> new ArrayList<>()).add(pending);
        }
      } else if (decision.result() instanceof Accepted<?>(Progress.Done<?> done)) {
        completions.add(() -> pending.completeWhenCommitted(decision.map(_ -> done.value()), leadership));
      } else if (mayWait(pending.call(), decision) && !pending.isDue(time.get().monotonicMs())) {
        waiting.computeIfAbsent(pending.call().group(), _ -> new ArrayList<>()).add(pending);
      } else {
        completions.add(() -> pending.completeWhenCommitted(decision, leadership));
      }
    } catch (OttlaException e) {
      completions.add(() -> pending.fail(e));
    } catch (RuntimeException e) {
      logFailure(pending.call().group(), e);
      completions.add(() -> pending.fail(new OttlaException(ErrorCode.INTERNAL,
          "The group's coordinator failed to process the request. Its log has the cause.")));
    }
  }

  /** Returns whether a later change of the group can give the request a better result. */
  private static boolean mayWait(GroupCall<?> call, CoordinatorResult<?> decision) {
    return switch (decision.result()) {
      case Accepted<?>(Object value) -> isUnchanged(call, value);
      case Rejected<?>(ErrorCode error, String _) ->
          error == ErrorCode.CONCURRENT_TRANSACTIONS || error == ErrorCode.UNSTABLE_OFFSET_COMMIT;
    };
  }

  /** Returns whether the request is a long poll whose condition is not met yet. */
  private static boolean isUnchanged(GroupCall<?> call, Object value) {
    return switch (call) {
      case AwaitAssignment _ -> value instanceof Assignment assignment && !assignment.complete();
      case AwaitChange wait -> value instanceof Poll poll && poll.assignment().epoch() == wait.epoch();
      default -> false;
    };
  }

  private void stopWaiting(PendingCall call) {
    waiting.computeIfPresent(call.call().group(), (_, calls) -> {
      calls.remove(call);
      return calls.isEmpty() ? null : calls;
    });
  }

  /**
   * Re-executes the waiting requests of all groups that have changed. These requests may acquire or release partitions,
   * which changes the group again.
   */
  private void resumeChanged() {
    for (Set<String> changed = takeChanged(); !changed.isEmpty(); changed = takeChanged()) {
      for (String group : changed) {
        List<PendingCall> calls = waiting.remove(group);
        if (calls != null) {
          calls.forEach(this::execute);
        }
      }
    }
  }

  private Set<String> takeChanged() {
    Set<String> changed = groups.takeChangedGroups();
    rebalances.add(changed.size());
    return changed.isEmpty() ? groups.takeSettledGroups() : changed;
  }

  /** Releases the lock, and then sends the responses that were prepared under it. */
  private void unlock() {
    List<Runnable> decided = completions;
    completions = new ArrayList<>();
    lock.unlock();
    decided.forEach(Runnable::run);
  }

  private CoordinatorResult<?> decide(PendingCall pending, Now now) {
    return switch (pending.call()) {
      case CreateMember create -> groups.members().create(create.group(), create.member(), create.settings(), now);
      case DeleteMember delete -> groups.members().delete(delete.group(), delete.member(), now);
      case DescribeMember of -> groups.members().describe(of.group(), of.member(), now);
      case Subscribe to -> groups.members().subscribe(to.group(), to.member(), to.subscription(), now);
      case AwaitAssignment of -> groups.members().assignment(of.group(), of.member(), now);
      case BeginPoll poll -> beginPoll(poll, now);
      case AwaitChange of -> groups.polls().resumePoll(of.group(), of.member(), of.poll(), now);
      case Deliver deliver -> deliver(deliver, now);
      case Confirm confirm -> confirm(confirm);
      case Seek seek -> {
        Map<TopicPartition, Position> positions = new HashMap<>();
        seek.targets().forEach(target -> positions.put(target.partition(), target.position()));
        yield groups.polls().seek(seek.group(), seek.member(), positions, now);
      }
      case StartAt start -> {
        Map<Part, Position> positions = new HashMap<>();
        start.starts().forEach(one -> positions.put(one.part(), one.position()));
        yield groups.polls().startAt(start.group(), start.member(), positions, now);
      }
      case Commit of -> groups.offsets().commit(of.group(), of.member(), OptionalLong.empty(), of.offsets(), now);
      case CommitDelivered of -> groups.offsets().commitDelivered(of.group(), of.member(), OptionalLong.empty(), now);
      case CommitForGroup of -> groups.offsets().commitForGroup(of.group(), of.offsets(), of.user(), now);
      case Committed of -> of.withStarts()
          ? groups.offsets().positions(of.group(), now).map(CoordinatorShard::commits)
          : groups.offsets().stable(of.group(), of.waitMs(), now).map(found -> found.map(CoordinatorShard::commits));
      case GroupCall.Rewind of -> groups.polls().rewind(of.group(), of.member(), now);
      case GroupCall.Staging<?> staging -> staging.stage(groups, pending.transaction(), now);
      case GroupCall.EndTransaction end ->
          groups.transactions().end(end.group(), end.producerId(), end.serial(), end.commit(), now);
      case DeleteOffsets of -> groups.offsets().deleteInTopic(of.group(), of.topic());
      case ListGroups _ -> groups.groups(now);
      case DescribeGroup of -> groups.describe(of.group(), now);
      case DeleteGroup delete -> groups.deleteGroup(delete.group());
      case GroupCall.Local<?> local -> local.operation().apply(groups, now);
    };
  }

  /**
   * Starts a poll without waiting until its records, such as an auto commit, are committed. The serving broker reads
   * from the leaders meanwhile. It responds to the client only after {@link Deliver}, which waits for those records.
   */
  private CoordinatorResult<Poll> beginPoll(BeginPoll poll, Now now) {
    CoordinatorResult<Poll> decision = groups.polls().poll(poll.group(), poll.member(), poll.poll(), poll.server(),
        poll.withinMs(), poll.received(), now);
    return decision.result() instanceof Accepted<Poll> ? new CoordinatorResult<>(decision.result(), 0, false)
        : decision;
  }

  private CoordinatorResult<?> deliver(Deliver deliver, Now now) {
    Map<TopicIdPartition, Delivery> read = new HashMap<>();
    deliver.read().forEach(one -> read.put(one.partition(), new Delivery(one.from(), one.next())));
    CoordinatorResult<?> decision =
        groups.polls().deliver(deliver.group(), deliver.member(), deliver.poll(), read, now);
    if (decision.result() instanceof Accepted<?>(Set<?> allowed) && !allowed.isEmpty()) {
      unconfirmed.put(new MemberName(deliver.group(), deliver.member()), now.monotonicMs());
    }
    // The poll has ended, so stop its wait for a new assignment.
    waiting.getOrDefault(deliver.group(), List.of()).stream()
        .filter(call -> call.call() instanceof AwaitChange wait && wait.poll() == deliver.poll()).toList()
        .forEach(call -> {
          stopWaiting(call);
          execute(call);
        });
    return decision;
  }

  private CoordinatorResult<Boolean> confirm(Confirm confirm) {
    if (confirm.received()) {
      groups.polls().confirm(confirm.group(), confirm.member(), confirm.poll());
    }
    unconfirmed.remove(new MemberName(confirm.group(), confirm.member()));
    confirmation.signalAll();
    return new CoordinatorResult<>(new Accepted<>(true), 0, false);
  }

  private static List<OffsetCommit> commits(SortedMap<TopicPartition, CommittedOffset> offsets) {
    return offsets.entrySet().stream().map(one -> new OffsetCommit(one.getKey(), one.getValue().position(),
        one.getValue().metadata(), one.getValue().isStart())).toList();
  }
}
