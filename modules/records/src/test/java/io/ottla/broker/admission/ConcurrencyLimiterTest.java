package io.ottla.broker.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.admission.ConcurrencyLimiter.Permit;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The test runs the limiter's tasks and its timer itself. */
final class ConcurrencyLimiterTest {
  private final Queue<Runnable> started = new ArrayDeque<>();
  private final Queue<Runnable> timers = new ArrayDeque<>();
  private final MemoryBudget budget = new MemoryBudget(100);
  private final HeldMemory percentHeld = budget.open(MemoryUse.PRODUCE);
  private final List<Integer> order = new ArrayList<>();
  private long nowMs;
  private ConcurrencyLimiter limiter = limiter(2);

  private ConcurrencyLimiter limiter(int permits) {
    return new ConcurrencyLimiter(permits, budget, () -> nowMs, started::add, timers::add);
  }

  private void arrive(int requests) {
    for (int i = 0; i < requests; i++) {
      int number = i;
      limiter.execute(new Object(), _ -> order.add(number));
    }
  }

  /** Runs the steps while a request that the memory budget counts is blocked. */
  private void whileARequestBlocks(Runnable steps) {
    limiter.execute(new Object(), permit -> {
      permit.allowExpiry();
      steps.run();
      order.add(-1);
    });
    started.remove().run();
    assertThat(order).contains(-1);
  }

  @Test
  void queuedRequestsStartInTheOrderOfTheirArrival() {
    arrive(5);
    while (!started.isEmpty()) {
      assertThat(started).hasSizeLessThanOrEqualTo(2);
      started.remove().run();
    }

    assertThat(order).containsExactly(0, 1, 2, 3, 4);
    timers.remove().run();
    assertThat(timers).as("an idle limiter has no timer").isEmpty();
  }

  @Test
  void concurrentRequestsNeverExceedThePermits() throws InterruptedException {
    CountDownLatch done = new CountDownLatch(200);
    AtomicInteger running = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    limiter = new ConcurrencyLimiter(2, budget, () -> 0, Thread::startVirtualThread, _ -> {});
    for (int i = 0; i < 200; i++) {
      limiter.execute(new Object(), _ -> {
        most.accumulateAndGet(running.incrementAndGet(), Math::max);
        Thread.yield();
        running.decrementAndGet();
        done.countDown();
      });
    }
    done.await();

    assertThat(most).hasValueBetween(1, 2);
  }

  @Test
  void aFailedRequestReleasesItsPermit() {
    limiter.execute(new Object(), _ -> {
      throw new IllegalStateException("expected by this test");
    });
    arrive(3);

    assertThatThrownBy(started.remove()::run).isInstanceOf(IllegalStateException.class);
    assertThat(started).hasSize(2);
  }

  @Test
  void aSlowRequestLosesItsPermit() {
    whileARequestBlocks(() -> {
      arrive(4);
      nowMs = ConcurrencyLimiter.LEASE_MS - 1;
      timers.remove().run();
      assertThat(started).hasSize(1);

      nowMs++;
      timers.remove().run();
      assertThat(started).hasSize(2);
    });

    assertThat(started).as("its permit is not released twice").hasSize(2);
  }

  /** Otherwise the server's buffers for all connections could fill the heap. */
  @Test
  void aPermitDoesNotExpireBeforeTheBudgetCountsItsRequest() {
    arrive(5);
    nowMs = 60_000;
    timers.remove().run();

    assertThat(started).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({"30, 900, 1399, 1", "30, 900, 1400, 2", "20, 900, 1000, 2", "30, 1999, 1999, 1", "30, 2000, 2000, 2"})
  void leasesLastTwoSecondsWhileMemoryIsScarceAndOtherRequestsComplete(int percent, long respondedMs, long checkedMs,
      int running) {
    percentHeld.holdAnyway(percent);
    whileARequestBlocks(() -> {
      limiter.execute(new Object(), Permit::responded);
      arrive(8);
      nowMs = respondedMs;
      started.remove().run();

      nowMs = checkedMs;
      timers.remove().run();
      assertThat(started).hasSize(running);
    });
  }

  /** Rejects a request on the connections "a" and "b" while so many others wait, and returns their Retry-After. */
  private List<Long> rejectTwo(int waiting) {
    List<Long> seconds = new ArrayList<>();
    for (String connection : List.of("a", "b")) {
      limiter.execute(connection, permit -> seconds.add(permit.reject(false).waitSeconds()));
    }
    arrive(waiting);
    started.remove().run();
    started.remove().run();
    limiter.execute("a", permit -> order.add(permit.timedOut() ? -9 : -1));
    limiter.execute("b", permit -> order.add(permit.timedOut() ? -9 : -2));
    return seconds;
  }

  private void runAll() {
    while (!started.isEmpty()) {
      started.remove().run();
    }
  }

  @ParameterizedTest
  @CsvSource({"100, 1", "9, 2", "3, 5", "0, 5"})
  void mutesGrowWithTheirNumberRelativeToTheQueue(int waiting, long seconds) {
    assertThat(rejectTwo(waiting)).containsExactly(1L, seconds);
  }

  @ParameterizedTest
  @CsvSource({"999, false", "1000, true"})
  void aMuteEndsWhenItsRetryAfterHasPassed(long laterMs, boolean ended) {
    rejectTwo(9);
    nowMs = laterMs;
    timers.remove().run();
    runAll();

    assertThat(order.contains(-1)).isEqualTo(ended);
    assertThat(order).doesNotContain(-2);
  }

  @Test
  void allMutesEndWithTheOverloadAndDoNotCountAsQueueTime() {
    rejectTwo(0);
    assertThat(started).isEmpty();
    nowMs = 2_000;
    timers.remove().run();
    runAll();

    assertThat(order).containsExactlyInAnyOrder(-1, -2);
    assertThat(timers).as("an idle limiter has no timer").isEmpty();
  }

  @Test
  void theLimitDropsWhileMemoryIsFullAndThenGrowsOneByOne() {
    limiter = limiter(100);
    arrive(500);
    percentHeld.holdAnyway(60);
    for (int i = 0; i < 200; i++) {
      started.remove().run();
    }
    assertThat(started).hasSize(ConcurrencyLimiter.MIN_PERMITS);

    percentHeld.holdAnyway(40);
    for (int i = 0; i < 10; i++) {
      started.remove().run();
    }
    assertThat(started).hasSize(ConcurrencyLimiter.MIN_PERMITS + 10);
  }

  @Test
  void otherUsersOvertakeTheQueueWithReservedPermitsWhileOneUserHoldsAllOthers() {
    limiter = limiter(1);
    Object alice = new Object();
    limiter.execute(alice, permit -> permit.chargeTo("User:alice"));
    started.remove().run();

    limiter.execute(new Object(), permit -> {
      permit.chargeTo("User:alice");
      limiter.execute(alice, _ -> order.add(-1));
      arrive(ConcurrencyLimiter.RESERVED_PERMITS + 1);
      timers.remove().run();
      timers.remove().run();
      assertThat(started).hasSize(ConcurrencyLimiter.RESERVED_PERMITS);
      while (!started.isEmpty()) {
        started.remove().run();
      }
    });
    started.remove().run();

    assertThat(order).hasSize(ConcurrencyLimiter.RESERVED_PERMITS).isSorted().doesNotContain(-1);
  }
}
