package io.ottla.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.StateLog;
import io.ottla.broker.coordinator.core.StateMachine;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.broker.coordinator.core.Step;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StateStoreTest implements StateStore.Listener<StateStoreTest.Counter> {
  private static final String CHANGED = "changed";

  private final ManualLeadership leadership = new ManualLeadership(1, new ArrayList<>());
  private final List<RuntimeException> failures = new ArrayList<>();
  private long nowMs;
  private boolean survives;
  private final StateStore<Counter> store = new StateStore<>(
      new StatePartition(new TopicIdPartition(new UUID(0, 1), 0), 1, 1, leadership), () -> new Now(nowMs, nowMs),
      Counter::new, this);

  /** The smallest state machine: each increment is one record. */
  final class Counter implements StateMachine {
    private final StateLog log;
    private long value;
    private boolean changed;
    private boolean closed;

    Counter(StateLog log) {
      this.log = log;
    }

    CoordinatorResult<Long> increment() {
      value = log.append(List.of(new StateRecord(new byte[] {1}, new byte[] {1})));
      changed = true;
      return new CoordinatorResult<>(new CoordinatorResult.Accepted<>(value), value, true);
    }

    CoordinatorResult<Long> read() {
      return new CoordinatorResult<>(new CoordinatorResult.Accepted<>(value), value, false);
    }

    @Override
    public boolean isClosed() {
      return closed;
    }

    @Override
    public void close() {
      closed = true;
    }

    @Override
    public boolean survivesFailures() {
      return survives;
    }
  }

  @Override
  public void afterOperation(Counter counter) {
    if (counter.changed) {
      counter.changed = false;
      store.wake(CHANGED);
    }
  }

  @Override
  public void onFailure(RuntimeException failure) {
    failures.add(failure);
  }

  private CompletableFuture<Long> call(BiFunction<Counter, Now, CoordinatorResult<Long>> operation) {
    return store.submit((counter, now, _) -> new Step.Done<>(operation.apply(counter, now)));
  }

  private CompletableFuture<Long> increment() {
    return call((counter, _) -> counter.increment());
  }

  private CompletableFuture<Long> read() {
    return call((counter, _) -> counter.read());
  }

  /** Reads the counter once it has reached a value, or at 1000 ms. */
  private CompletableFuture<Long> awaitValue(long value) {
    return store.submit((counter, now, _) -> counter.value >= value || now.monotonicMs() >= 1_000
        ? new Step.Done<>(counter.read()) : new Step.Wait<>(Set.of(CHANGED, value), 1_000));
  }

  private static ErrorCode errorOf(CompletableFuture<?> response) {
    return ((OttlaException) response.exceptionNow()).code();
  }

  @Test
  void aWriteGetsItsResponseOnlyAfterItsOwnCommit() {
    CompletableFuture<Long> first = increment();
    CompletableFuture<Long> second = increment();
    assertThat(first).isNotDone();

    leadership.commit(1);
    assertThat(first).isCompletedWithValue(1L);
    assertThat(second).isNotDone();
  }

  @Test
  void neitherAReadNorARejectionRevealsUncommittedState() {
    var _ = increment();
    CompletableFuture<Long> read = read();
    CompletableFuture<Long> rejected = call((counter, _) -> new CoordinatorResult<>(
        new CoordinatorResult.Rejected<>(ErrorCode.INVALID_REQUEST, "too large"), counter.value, false));
    assertThat(read).isNotDone();
    assertThat(rejected).isNotDone();

    leadership.commit(1);
    assertThat(read).isCompletedWithValue(1L);
    assertThat(errorOf(rejected)).isEqualTo(ErrorCode.INVALID_REQUEST);
  }

  @Test
  void withoutACommitAWriteIsUnknownAndAReadIsRejected() {
    CompletableFuture<Long> write = increment();
    CompletableFuture<Long> read = read();
    leadership.failWaits();

    assertThat(errorOf(write)).isEqualTo(ErrorCode.INDETERMINATE);
    assertThat(errorOf(read)).isEqualTo(ErrorCode.NOT_COORDINATOR);
  }

  @Test
  void withoutALeaseOnlyACommittedWriteGetsAResponse() {
    leadership.certain = false;
    CompletableFuture<Long> write = increment();
    leadership.commit(1);

    assertThat(write).isCompletedWithValue(1L);
    assertThat(errorOf(read())).isEqualTo(ErrorCode.NOT_COORDINATOR);
  }

  @ParameterizedTest
  @CsvSource({"INDETERMINATE, true", "NOT_LEADER, true", "NOT_ENOUGH_REPLICAS, false"})
  void aFailedAppendClosesTheStoreUnlessTheLeaderHasRejectedIt(ErrorCode failure, boolean closes) {
    leadership.appendFailure = failure;
    assertThat(errorOf(increment())).isEqualTo(failure);
    leadership.appendFailure = null;
    var _ = increment();

    assertThat(store.isClosed()).isEqualTo(closes);
    assertThat(leadership.log).hasSize(closes ? 0 : 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBugClosesTheStoreUnlessTheStateMachineSurvivesIt(boolean survivesFailures) {
    survives = survivesFailures;
    CompletableFuture<Long> response = call((_, _) -> {
      throw new IllegalStateException("bug");
    });

    assertThat(errorOf(response)).isEqualTo(ErrorCode.INTERNAL);
    assertThat(failures).hasSize(1);
    assertThat(store.isClosed()).isEqualTo(!survivesFailures);
  }

  @Test
  void aWaitingRequestResumesAfterAChangeAndRespondsAfterTheCommit() {
    CompletableFuture<Long> waiting = awaitValue(2);
    var _ = increment();
    leadership.commit(1);
    var _ = increment();
    assertThat(waiting).isNotDone();

    leadership.commit(2);
    assertThat(waiting).isCompletedWithValue(2L);
  }

  @Test
  void aWaitingRequestResumesAtItsDeadline() {
    CompletableFuture<Long> waiting = awaitValue(1);
    nowMs = 999;
    store.resumeDue();
    assertThat(waiting).isNotDone();

    nowMs = 1_000;
    store.resumeDue();
    assertThat(waiting).isCompletedWithValue(0L);
  }

  @Test
  void aCancelledRequestGetsOneLastAttempt() {
    List<Boolean> attempts = new ArrayList<>();
    store.submit((_, _, abandoned) -> {
      attempts.add(abandoned);
      return new Step.Wait<>(Set.of(CHANGED), Long.MAX_VALUE);
    }).cancel(false);
    store.resumeDue();
    store.resumeDue();
    var _ = increment();

    assertThat(attempts).containsExactly(false, true);
  }

  @Test
  void closingRejectsWaitingAndLaterRequests() {
    CompletableFuture<Long> waiting = awaitValue(1);
    store.close();

    assertThat(errorOf(waiting)).isEqualTo(ErrorCode.NOT_COORDINATOR);
    assertThat(errorOf(increment())).isEqualTo(ErrorCode.NOT_COORDINATOR);
    assertThat(leadership.log).isEmpty();
  }

  @Test
  void anEffectRunsOutsideTheLock() {
    List<String> steps = new ArrayList<>();
    store.change((_, _) -> {
      store.afterUnlock(() -> {
        assertThatIllegalStateException().isThrownBy(() -> store.wake(CHANGED));
        steps.add("effect");
      });
      steps.add("operation");
    });

    assertThat(steps).containsExactly("operation", "effect");
  }

  @Test
  void aFailingEffectDoesNotDropTheResponsesOfOtherRequests() {
    CompletableFuture<Long> waiting = awaitValue(1);
    assertThatIllegalStateException().isThrownBy(() -> store.change((counter, _) -> {
      counter.increment();
      store.afterUnlock(() -> {
        throw new IllegalStateException("bug");
      });
    }));

    leadership.commit(1);
    assertThat(waiting).isCompletedWithValue(1L);
  }

  @Test
  void aFollowUpWaitsForTheCommitBeyondATimeoutButNotBeyondTheClose() {
    List<Runnable> tasks = new ArrayList<>();
    List<Long> ran = new ArrayList<>();
    for (long offset : List.of(1L, 2L)) {
      var _ = increment();
      store.onceCommitted(offset, (_, task) -> tasks.add(task), () -> ran.add(offset));
    }
    leadership.failWaits();
    tasks.removeFirst().run();
    assertThat(ran).isEmpty();

    leadership.commit(1);
    store.close();
    leadership.commit(2);
    while (!tasks.isEmpty()) {
      tasks.removeFirst().run();
    }
    assertThat(ran).containsExactly(1L);
  }
}
