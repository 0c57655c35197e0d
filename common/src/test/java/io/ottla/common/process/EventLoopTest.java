package io.ottla.common.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.process.EventLoop.Phase;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** An accepted task runs exactly once, and no task keeps the loop from its sockets for long. */
class EventLoopTest implements EventLoop.Driver {
  private final List<String> ran = new ArrayList<>();
  private final Queue<Runnable> timer = new ArrayDeque<>();
  private final List<Runnable> handedOff = new ArrayList<>();
  private long nowMs;
  private int wakeUps;
  private int replacements;
  private final EventLoop loop = new EventLoop(() -> nowMs, this);

  @Override
  public void wakeUp() {
    wakeUps++;
  }

  @Override
  public void replaceThread() {
    replacements++;
  }

  @Override
  public void schedule(Runnable watchdog, long delayMs) {
    timer.add(watchdog);
  }

  @Override
  public void handOff(Runnable task) {
    handedOff.add(task);
  }

  private Runnable task(String name) {
    return () -> ran.add(name);
  }

  private static void fail() {
    throw new IllegalStateException("on purpose");
  }

  /** Followers get the records before the leader waits for its disk. */
  @Test
  void writesRunOnceAfterTheTasksAndBeforeTheFlush() {
    Runnable write = task("write");
    Runnable flush = () -> {
      loop.coalesce(write);
      ran.add("flush");
    };
    Runnable append = () -> {
      loop.defer(Phase.FLUSH, flush);
      loop.coalesce(write);
      ran.add("append");
    };
    loop.offer(() -> List.of(append, task("respond")).forEach(task -> loop.defer(Phase.TASK, task)));
    loop.offer(append);
    assertThat(loop.runIteration()).isTrue();
    assertThat(ran).containsExactly("append", "append", "respond", "write", "flush", "write");
  }

  @Test
  void aTaskThatIsOfferedDuringAnIterationWaitsForTheNextOne() {
    loop.offer(() -> loop.offer(task("later")));
    loop.runIteration();
    assertThat(ran).isEmpty();
    loop.runIteration();
    assertThat(ran).containsExactly("later");
  }

  @Test
  void onlyASleepingLoopIsWokenUpAndOnlyOnce() {
    assertThat(loop.maySleep()).isTrue();
    loop.offer(task("a"));
    loop.offer(task("b"));
    assertThat(wakeUps).isOne();
    assertThat(loop.maySleep()).isFalse();
    loop.runIteration();
    assertThat(loop.maySleep()).isTrue();
    loop.awake();
    loop.offer(task("c"));
    assertThat(wakeUps).isOne();
  }

  @Test
  void aStallReplacesTheThreadAndHandsOffEveryPendingTaskOnce() {
    loop.offer(() -> {
      loop.defer(Phase.WRITE, task("write"));
      loop.defer(Phase.FLUSH, task("flush"));
      loop.offer(task("next"));
      nowMs = 19;
      timer.remove().run();
      assertThat(replacements).isZero();
      nowMs = 39;
      timer.remove().run();
      assertThat(loop.defer(Phase.TASK, task("too late"))).isFalse();
      nowMs = 700;
      assertThat(loop.offer(task("rejected"))).isFalse();
    });
    loop.offer(task("second"));

    assertThat(loop.runIteration()).isFalse();
    handedOff.forEach(Runnable::run);
    assertThat(ran).containsExactlyInAnyOrder("second", "write", "flush", "next");
    assertThat(replacements).isOne();
    nowMs = 7_699;
    assertThat(loop.offer(task("during the back-off"))).isFalse();
    nowMs = 7_700;
    assertThat(loop.offer(task("after the back-off"))).isTrue();
  }

  @Test
  void iterationsShareOneTimerAndAnIdleLoopHasNone() {
    for (int expectedRuns = 2; expectedRuns <= 4; expectedRuns += 2) {
      loop.offer(task("a"));
      loop.runIteration();
      loop.offer(task("b"));
      loop.runIteration();
      nowMs += 1_000;
      timer.remove().run();
      assertThat(timer).isEmpty();
      assertThat(ran).hasSize(expectedRuns);
    }
    assertThat(replacements).isZero();
  }

  @Test
  void aFailingTaskIsNotHiddenAndLosesNoOtherTask() {
    loop.offer(() -> {
      loop.coalesce(task("write"));
      fail();
    });
    loop.offer(task("second"));
    assertThatThrownBy(loop::runIteration).hasMessage("on purpose");
    assertThat(loop.inEventLoop()).isFalse();
    handedOff.forEach(Runnable::run);
    assertThat(ran).containsExactlyInAnyOrder("write", "second");
  }

  @Test
  void aFailingWriteDoesNotEndTheIteration() {
    loop.offer(() -> {
      loop.coalesce(EventLoopTest::fail);
      loop.coalesce(task("write"));
    });
    assertThat(loop.runIteration()).isTrue();
    assertThat(ran).containsExactly("write");
  }

  @Test
  void aFullQueueRejectsTasksAndAcceptedOnesOutliveTheLoop() {
    assertThat(IntStream.range(0, 100).filter(_ -> loop.offer(task("a"))).count()).isEqualTo(EventLoop.MAX_TASKS);
    loop.close();
    assertThat(handedOff).hasSize(EventLoop.MAX_TASKS);
    assertThat(loop.offer(task("b"))).isFalse();
    assertThat(EventLoop.NONE.offer(task("c"))).isFalse();
  }

  @Test
  void otherThreadsCannotDeferTasks() {
    loop.offer(() -> CompletableFuture.runAsync(() -> {
      assertThat(loop.defer(Phase.FLUSH, task("flush"))).isFalse();
      loop.coalesce(task("write"));
      ran.add("returned");
    }).join());
    loop.runIteration();
    assertThat(ran).containsExactly("write", "returned");
  }

  @Test
  void coalescingWorkRunsEachPostponedActionOnceAtItsEndEvenAfterAFailure() {
    Runnable write = task("write");
    Runnable push = () -> {
      loop.coalesce(write);
      ran.add("push");
    };
    assertThatThrownBy(() -> EventLoop.coalescing(() -> {
      loop.coalesce(push);
      loop.coalesce(push);
      ran.add("append");
      fail();
    })).isInstanceOf(IllegalStateException.class);
    assertThat(ran).containsExactly("append", "push", "write");
    assertThat(loop.postpone(write)).isFalse();
  }
}
