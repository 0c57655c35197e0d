package io.ottla.broker.group;

import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.coordinator.StateStore;
import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.CoordinatorResult.Accepted;
import io.ottla.broker.coordinator.core.CoordinatorResult.Rejected;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.StateLog;
import io.ottla.broker.coordinator.core.Step;
import io.ottla.broker.group.GroupCall.AwaitAssignment;
import io.ottla.broker.group.GroupCall.AwaitChange;
import io.ottla.broker.group.GroupCall.BeginPoll;
import io.ottla.broker.group.core.Assignment;
import io.ottla.broker.group.core.GroupCoordinator;
import io.ottla.broker.group.core.Poll;
import io.ottla.broker.group.core.Progress;
import io.ottla.broker.group.core.VerifiedTransaction;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the requests for one partition of the offsets topic in a {@link StateStore}, and decides when they wait: for
 * the confirmation of a poll, for the verification of a transaction, or for a change of their group. Each response is
 * sent once the records that it depends on are committed, except for {@link BeginPoll}. Thread-safe.
 */
final class GroupDispatcher implements StateStore.Listener<GroupCoordinator> {
  private static final Logger LOG = LoggerFactory.getLogger(GroupDispatcher.class);
  private static final long FAILURE_LOG_INTERVAL_MS = 10_000;

  private final GroupServices services;
  private final StateStore<GroupCoordinator> store;
  private final PollConfirmations confirmations;
  /** Guarded by the store's lock. */
  private long nextFailureLogMs = Long.MIN_VALUE;

  GroupDispatcher(StatePartition partition, GroupServices services, Function<StateLog, GroupCoordinator> machine) {
    this.services = services;
    this.store = new StateStore<>(partition, services.time(), machine, this);
    this.confirmations = new PollConfirmations(store);
  }

  StateStore<GroupCoordinator> store() {
    return store;
  }

  PollConfirmations confirmations() {
    return confirmations;
  }

  CompletableFuture<Object> submit(GroupCall<?> call) {
    return store.submit(new Request(call));
  }

  /** One request, from its arrival until its result is decided. Its attempts run under the store's lock. */
  private final class Request implements StateStore.Request<GroupCoordinator, Object> {
    private final GroupCall<?> call;
    /** The time at which the request stops waiting for a group change. */
    private long deadlineMs;
    /** Whether the request is past the wait for the confirmation of its member's last poll. */
    private boolean admitted;
    private @Nullable StagingVerification verification;
    private @Nullable VerifiedTransaction transaction;
    /** How an operation that returns {@link Progress} continues, or null if it has not waited yet. */
    private Progress.@Nullable Waiting<?> suspended;

    Request(GroupCall<?> call) {
      this.call = call;
      this.deadlineMs = services.time().get().monotonicMs() + call.waitMs();
    }

    @Override
    public Step<Object> attempt(GroupCoordinator groups, Now now, boolean abandoned) {
      if (abandoned && (!admitted || call instanceof GroupCall.Staging)) {
        // The client has disconnected and may have sent newer offsets since. The store drops the request.
        return new Step.Wait<>(Set.of(), Long.MAX_VALUE);
      }
      try {
        Step<Object> wait = admitted ? null : confirmations.waitOf(call, now);
        if (wait != null) {
          return wait;
        }
        admitted = true;
        services.metadata().get().applyTo(groups);
        if (call instanceof GroupCall.Staging<?> staging && !isVerified(staging, groups, now)) {
          return new Step.Wait<>(Set.of(Objects.requireNonNull(verification)), Long.MAX_VALUE);
        }
        Step<Object> step;
        do { // the request is not waiting yet, so a change that it has made itself would not wake it
          step = execute(groups, now, abandoned);
        } while (step instanceof Step.Wait && wakeChanged(groups).contains(call.group()) && !abandoned);
        return step;
      } catch (OttlaException e) {
        throw e;
      } catch (RuntimeException e) {
        logFailure(call.group(), e);
        throw StateStore.internalError();
      }
    }

    /** Starts the verification or takes its result. The wait for a group change starts after the verification. */
    private boolean isVerified(GroupCall.Staging<?> staging, GroupCoordinator groups, Now now) {
      if (verification == null) {
        verification = new StagingVerification(staging, groups, store, services);
      } else if (transaction == null) {
        transaction = verification.result();
        deadlineMs = now.monotonicMs() + call.waitMs();
      }
      return transaction != null;
    }

    /**
     * After its deadline, a request gets a response from the group's current state. An operation that returns {@link
     * Progress} is instead resumed at every tick, and decides itself whether it keeps waiting.
     */
    private Step<Object> execute(GroupCoordinator groups, Now now, boolean abandoned) {
      CoordinatorResult<?> decision = suspended == null
          ? new GroupOperations(groups, store, confirmations).decide(call, transaction, now)
          : suspended.resume().apply(now);
      if (decision.result() instanceof Accepted<?>(Progress.Waiting<?> next)) {
        suspended = next;
        return new Step.Wait<>(Set.of(call.group()), deadlineMs);
      }
      if (mayWait(call, decision) && !abandoned && now.monotonicMs() < deadlineMs) {
        return new Step.Wait<>(call instanceof AwaitChange change
            ? Set.of(call.group(), new GroupOperations.OpenPoll(call.group(), change.poll()))
            : Set.of(call.group()), deadlineMs);
      }
      return new Step.Done<>(decision.map(value -> value instanceof Progress.Done<?> done ? done.value() : value));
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

  @Override
  public void afterOperation(GroupCoordinator groups) {
    wakeChanged(groups);
  }

  /**
   * Wakes the waiting requests of all groups that have changed, and returns these groups. The requests may acquire or
   * release partitions, which changes the group again.
   */
  private Set<String> wakeChanged(GroupCoordinator groups) {
    Set<String> changed = new TreeSet<>(groups.takeChangedGroups());
    services.rebalances().add(changed.size());
    changed.addAll(groups.takeSettledGroups());
    changed.forEach(store::wake);
    return changed;
  }

  @Override
  public void onFailure(RuntimeException failure) {
    logFailure("", failure);
  }

  /** Logs at most one failure per interval, because a failure usually repeats with every tick or poll. */
  void logFailure(String group, RuntimeException failure) {
    long nowMs = services.time().get().monotonicMs();
    if (nowMs >= nextFailureLogMs) {
      nextFailureLogMs = nowMs + FAILURE_LOG_INTERVAL_MS;
      LOG.error("event=group_failed partition={} group={}", store.partition().id(), quoted(group), failure);
    }
  }

  /** Escapes a name as a JSON string, so that it cannot forge a log line. */
  static String quoted(String name) {
    return GroupCallJson.write(name).toString();
  }
}
