package io.ottla.common.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A step that is taken is done once, and none keeps the loop from its sockets for long. */
@Timeout(30)
class LoopTurnsTest {

  private final AtomicLong nowMs = new AtomicLong();
  private final AtomicInteger wakeups = new AtomicInteger();
  private final Semaphore reliefs = new Semaphore(0);
  private final Semaphore done = new Semaphore(0);
  private final LoopTurns turns = new LoopTurns(nowMs::get, wakeups::incrementAndGet, reliefs::release);

  /** Followers get records before the leader waits for its disk. The time limit may strike in any one round. */
  @Test
  void whatTheStepsHoldLeavesBeforeTheLastStepsWhichAreDoneOnce() {
    assertThat(IntStream.range(0, 100).mapToObj(_ -> {
      List<String> order = new CopyOnWriteArrayList<>();
      Runnable write = () -> order.add("write");
      Runnable force = () -> {
        Cork.defer(write);
        order.add("force");
      };
      Runnable append = () -> {
        Cork.endTurnWith(force);
        Cork.defer(write);
        order.add("append");
      };
      turns.offer(() -> Cork.each(List.of(append, () -> order.add("answer"))));
      turns.offer(append);
      turns.take();
      return List.copyOf(order);
    })).contains(List.of("append", "append", "answer", "write", "force", "write"));
  }

  @Test
  void onlyALoopThatSleepsIsWokenAndOnce() {
    assertThat(turns.maySleep()).isTrue();
    turns.offer(done::release);
    turns.offer(done::release);
    assertThat(wakeups).hasValue(1);
    assertThat(turns.maySleep()).isFalse();
    turns.take();
    assertThat(turns.maySleep()).isTrue();
    turns.awake();
    turns.offer(done::release);
    assertThat(wakeups).hasValue(1);
  }

  @Test
  void aStepThatHangsHasTheLoopRelievedAndNoStepsTakenForAWhile() throws InterruptedException {
    Semaphore disk = new Semaphore(0);
    Runnable step = done::release;
    turns.offer(() -> {
      Cork.defer(step);
      if (!Cork.endTurnWith(step)) {
        step.run();
      }
      if (!turns.offer(step)) {
        step.run();
      }
      disk.acquireUninterruptibly();
    });
    turns.offer(step);
    CompletableFuture<Boolean> stillTheLoop = CompletableFuture.supplyAsync(turns::take, Thread::startVirtualThread);

    reliefs.acquire();
    done.acquire(4);
    nowMs.set(700);
    assertThat(turns.offer(step)).as("while it hangs").isFalse();
    disk.release();
    assertThat(stillTheLoop.join()).isFalse();
    nowMs.set(7_699);
    assertThat(turns.offer(step)).as("soon after").isFalse();
    assertThat(done.availablePermits() + reliefs.availablePermits()).as("done a second time").isZero();
    nowMs.set(7_700);
    assertThat(turns.offer(step)).isTrue();
  }

  @Test
  void aStepThatFailsIsNotHiddenAndLosesNoOther() throws InterruptedException {
    turns.offer(() -> {
      throw new IllegalStateException("on purpose");
    });
    turns.offer(done::release);
    assertThatThrownBy(turns::take).hasMessage("on purpose");
    done.acquire();
  }

  @Test
  void tooManyAreRefusedAndThoseTakenOutliveTheLoop() throws InterruptedException {
    assertThat(IntStream.range(0, 100).filter(_ -> turns.offer(done::release)).count()).isEqualTo(Turns.MAX_STEPS);
    turns.close();
    done.acquire(Turns.MAX_STEPS);
    assertThat(turns.offer(done::release)).isFalse();
  }

  @Test
  void anOrdinaryCorkIsNoTurn() {
    Cork.around(
        () -> assertThat(Cork.isTurn() || Cork.inThisTurn(done::release) || Cork.endTurnWith(done::release)).isFalse());
  }
}
